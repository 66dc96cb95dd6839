package dev.dispatch.faults;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What the runs of one scenario have shown: a row of the table. Confined to one thread. */
final class Row {
    enum Count {
        RUNS,
        ACKNOWLEDGED,
        FAILED,
        LOST,
        DOUBLED,
        TURNS_TAKEN_BACK,
        BOTH_SIDES,
        OVERLAPS,
        FAILED_STARTS
    }

    enum Time {
        GOES_ON,
        AFTER_ENGINE_START,
        SILENCE_OF_TURNS,
        SILENCE_OF_CALLS,
        MOVED,
        WHOLE
    }

    private final Setup setup;
    private final Scenario scenario;
    private final Map<Count, Integer> counts = new EnumMap<>(Count.class);
    private final Map<Time, List<Long>> times = new EnumMap<>(Time.class);
    private final Set<String> violations = new LinkedHashSet<>();
    private final Set<String> delays = new LinkedHashSet<>();
    private Set<String> expected = Set.of();
    private String remark = "";

    Row(Setup setup, Scenario scenario) {
        this.setup = setup;
        this.scenario = scenario;
    }

    Scenario scenario() {
        return scenario;
    }

    static String header() {
        List<String> titles = Stream.of(
                        List.of("setup", "fault"),
                        List.of(Count.values()),
                        List.of(Time.values()),
                        List.of("remark", "missed"))
                .flatMap(List::stream)
                .map(Row::title)
                .toList();
        return line(titles) + "\n" + "|---".repeat(titles.size()) + "|";
    }

    void add(Count count, int amount) {
        counts.merge(count, amount, Integer::sum);
    }

    int get(Count count) {
        return counts.getOrDefault(count, 0);
    }

    void add(Time time, long millis) {
        times.computeIfAbsent(time, any -> new ArrayList<>()).add(millis);
    }

    /** Adds a time that must not exceed a limit. */
    void add(Time time, long millis, int limitSeconds) {
        add(time, millis);
        requireInTime(millis <= limitSeconds * 1_000L, "%s: over %d s".formatted(title(time), limitSeconds));
    }

    /** For a condition that a busy machine can break. */
    void requireInTime(boolean holds, String delay) {
        if (!holds) {
            delays.add(delay);
        }
    }

    /** For a control: it is a miss if the checks do not find these violations. */
    void expect(Set<String> planted) {
        expected = planted;
    }

    void require(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    void remark(String text) {
        remark = text;
    }

    /** The misses that busy processors do not excuse. */
    List<String> violations() {
        return Stream.concat(
                        violations.stream().filter(found -> !expected.contains(found)),
                        expected.stream()
                                .filter(planted -> !violations.contains(planted))
                                .map(planted -> "overlooked: " + planted))
                .toList();
    }

    boolean hasMisses() {
        return !violations().isEmpty() || !delays.isEmpty();
    }

    @Override
    public String toString() {
        List<String> cells = new ArrayList<>(List.of(setup.title(), scenario.title()));
        Stream.of(Count.values()).forEach(count -> cells.add("" + get(count)));
        Stream.of(Time.values()).forEach(time -> cells.add(medianAndWorst(time)));
        cells.add(remark);
        cells.add(Stream.concat(violations().stream(), delays.stream()).collect(joining("; ")));
        return line(cells);
    }

    private String medianAndWorst(Time time) {
        List<Long> sorted =
                times.getOrDefault(time, List.of()).stream().sorted().toList();
        int size = sorted.size();
        if (size == 1) {
            return String.format(Locale.ROOT, "%.1f", sorted.get(0) / 1e3);
        }
        return size == 0
                ? "–"
                : String.format(
                        Locale.ROOT,
                        "%.1f / %.1f",
                        (sorted.get((size - 1) / 2) + sorted.get(size / 2)) / 2e3,
                        sorted.get(size - 1) / 1e3);
    }

    private static String title(Object column) {
        return column.toString().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String line(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.replace("|", "\\|").replace('\n', ' '))
                .collect(joining(" | ", "| ", " |"));
    }
}
