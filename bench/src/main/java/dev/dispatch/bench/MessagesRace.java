package dev.dispatch.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/** Measures the contestants of one shape by turns, so that a drift in the speed of the machine affects all alike. */
final class MessagesRace {

    static final String RATE = "messages";

    /** A single window is too noisy to choose between the best two. */
    private static final int MIN_ALTERNATIVES = 2;

    /** For each row of the table, its remaining alternatives. */
    private final List<List<Contestant>> entries = new ArrayList<>();

    private int rounds;

    /** Adds a row, which shows the fastest of some alternatives, such as sizes of a pool. */
    void add(List<Contestant> alternatives) {
        entries.add(alternatives);
    }

    /** Measures each contestant once, and then drops the slower half of the alternatives of each row. */
    void runRound() {
        List<List<Contestant>> order = new ArrayList<>(entries);
        Collections.rotate(order, -rounds++);
        order.forEach(alternatives -> alternatives.forEach(Contestant::measure));
        entries.replaceAll(alternatives -> alternatives.stream()
                .sorted(Comparator.comparingDouble(Contestant::rate).reversed())
                .limit(Math.max(MIN_ALTERNATIVES, alternatives.size() / 2))
                .toList());
    }

    List<Row> rows() {
        return entries.stream().map(fastestFirst -> fastestFirst.get(0).row()).toList();
    }

    /** The result of one contestant in one round. */
    record Window(Measurements measurements, List<Long> waitMicros) {}

    /** A system with certain settings, and what it has achieved so far. */
    static final class Contestant {
        private final Map<String, String> labels;
        private final WarmUp warmUp;
        private final Supplier<Window> measurement;
        private final List<Measurements> rounds = new ArrayList<>();
        private final Histogram waitMicros = new Histogram(3);

        Contestant(Map<String, String> labels, WarmUp warmUp, Supplier<Window> measurement) {
            this.labels = labels;
            this.warmUp = warmUp;
            this.measurement = measurement;
        }

        private void measure() {
            Window window = measurement.get();
            rounds.add(window.measurements());
            window.waitMicros().forEach(waitMicros::recordValue);
        }

        private double rate() {
            return Measurements.medians(rounds).values().getOrDefault(RATE, 0.0);
        }

        /** The percentiles are those of all rounds together, because one round has too few waits for a p99. */
        private Row row() {
            Row medians = Row.ofRuns(labels, rounds);
            return warmUp.addTo(medians.with(new Measurements()
                    .with("slowest", medians.values(RATE).min().orElseThrow())
                    .with("fastest", medians.values(RATE).max().orElseThrow())
                    .with("p50", WorkersCluster.millis(waitMicros, 50))
                    .with("p99", WorkersCluster.millis(waitMicros, 99))
                    .with("waits", waitMicros.getTotalCount())));
        }
    }
}
