package dev.dispatch.bench.peer;

import java.util.concurrent.atomic.LongAdder;

/** Counts the turns in this process, with the metric name of a center. Thread-safe. */
public final class TurnMetrics {

    private final LongAdder turns = new LongAdder();

    public void countTurn() {
        turns.increment();
    }

    String prometheusText() {
        return "dispatch_turns_total " + turns.sum() + "\n";
    }
}
