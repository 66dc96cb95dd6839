package dev.dispatch.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** The samples of one resource during a {@link Soak}. It compares medians, because each fault causes a peak. */
final class Gauge {
    static final String HEADER =
            "| median | 1st quarter | 2nd | 3rd | 4th | limit of the 4th | level |\n|---|---|---|---|---|---|---|";

    private final String name;
    private final int percent;
    private final long slack;
    private final ToLongFunction<AccountCluster> reader;
    private final List<Long> samples = new ArrayList<>();

    /**
     * From the third to the last quarter of the samples, a level resource grows at most by {@code percent} plus
     * {@code slack}.
     */
    Gauge(String name, int percent, long slack, ToLongFunction<AccountCluster> reader) {
        this.name = name;
        this.percent = percent;
        this.slack = slack;
        this.reader = reader;
    }

    /** Takes a sample, and describes it. */
    String sample(AccountCluster cluster) {
        long value = reader.applyAsLong(cluster);
        samples.add(value);
        return name + " " + value;
    }

    String name() {
        return name;
    }

    long latest() {
        return samples.getLast();
    }

    boolean isLevel() {
        return median(4) <= limit();
    }

    private long limit() {
        return median(3) * (100 + percent) / 100 + slack;
    }

    private long median(int quarter) {
        return median(samples, quarter);
    }

    static long median(List<Long> samples, int quarter) {
        int from = samples.size() * (quarter - 1) / 4;
        int to = Math.max(from + 1, samples.size() * quarter / 4);
        return samples.subList(from, to).stream().sorted().toList().get((to - from) / 2);
    }

    String row() {
        return "| %s | %d | %d | %d | %d | %d | %s |"
                .formatted(name, median(1), median(2), median(3), median(4), limit(), isLevel() ? "yes" : "no");
    }
}
