package dev.dispatch.bench;

import dev.dispatch.bench.cluster.CompilerUsage;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * The result of waiting until the JIT compilers of a cluster rest.
 *
 * @param hasRested false if the limit ended the wait
 */
record WarmUp(Duration length, boolean hasRested) {

    static final Column COLUMN = new Column("warmUp", "warm-up s", 0);
    static final Duration DEFAULT_LIMIT = Duration.ofMinutes(6);
    static final String NO_REST = "not warm: the compilers did not rest";
    static final String RULE = "Warm: the compilers of all JVMs together have taken under 0.1 cores for 10 s, and"
            + " not because they had to wait for a core. As root, they have priority during the warm-up, which shortens it.";

    private static final Duration PROBE = Duration.ofSeconds(10);
    private static final double MAX_RUNNING = 0.1;

    /** On busy cores, a compiler with a backlog gets little time. But it always runs or waits, which counts as 1. */
    private static final double MAX_RUNNABLE = 0.9;

    /** {@code probe} watches the compilers for a time, and returns their usage in an average second. */
    static WarmUp await(Duration limit, Function<Duration, CompilerUsage> probe) {
        Duration length = Duration.ZERO;
        while (length.compareTo(limit) < 0) {
            Duration step = Collections.min(List.of(PROBE, limit.minus(length)));
            CompilerUsage usage = probe.apply(step);
            length = length.plus(step);
            if (step.equals(PROBE)
                    && usage.running() < MAX_RUNNING
                    && usage.running() + usage.waiting() < MAX_RUNNABLE) {
                return new WarmUp(length, true);
            }
        }
        return new WarmUp(length, false);
    }

    /** A later rest does not make up for a missed one, because a light load leaves the compilers idle anyway. */
    WarmUp plus(WarmUp next) {
        return new WarmUp(length.plus(next.length), hasRested && next.hasRested);
    }

    Row addTo(Row row) {
        Row timed = row.with(new Measurements().with(COLUMN.key(), length.toSeconds()));
        return hasRested ? timed : timed.withNote(NO_REST);
    }
}
