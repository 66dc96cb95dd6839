package dev.dispatch.bench.peer;

import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts the turns in this process by their lateness, with the buckets and metric names of a center. Thread-safe. */
public final class TurnMetrics {

    private static final String LATENESS = "dispatch_turn_lateness_seconds";

    /** Inclusive upper bounds. The last bucket has none. */
    private static final int[] BOUNDS_MILLIS = {
        5, 10, 25, 50, 75, 100, 110, 125, 150, 200, 300, 400, 500, 600, 800, 1_000, 1_500, 2_000, 5_000, 10_000, 30_000
    };

    private final LongAdder[] buckets =
            Stream.generate(LongAdder::new).limit(BOUNDS_MILLIS.length + 1).toArray(LongAdder[]::new);
    private final LongAccumulator maxMillis = new LongAccumulator(Math::max, 0);

    /** Records a turn. An early turn counts as on time. */
    public void record(long lateMillis) {
        int bucket = 0;
        while (bucket < BOUNDS_MILLIS.length && lateMillis > BOUNDS_MILLIS[bucket]) {
            bucket++;
        }
        buckets[bucket].increment();
        maxMillis.accumulate(lateMillis);
    }

    String prometheusText() {
        StringBuilder text = new StringBuilder();
        long turns = 0;
        for (int bucket = 0; bucket < buckets.length; bucket++) {
            turns += buckets[bucket].sum();
            String bound = bucket < BOUNDS_MILLIS.length ? String.valueOf(BOUNDS_MILLIS[bucket] / 1e3) : "+Inf";
            text.append("%s_bucket{le=\"%s\"} %s\n".formatted(LATENESS, bound, turns));
        }
        return text + "%s_max %s\ndispatch_turns_total %s\n".formatted(LATENESS, maxMillis.get() / 1e3, turns);
    }
}
