package dev.dispatch.engine.cluster.member.transport;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets a thread submit several processors as one batch. Without a scope, the first one would wake the partition thread,
 * and often travel alone.
 */
public final class BatchScope {
    private static final ScopedValue<Set<Lane>> WAITING = ScopedValue.newInstance();

    private BatchScope() {}

    /**
     * Runs code that submits processors, and then sends them. The code must not wait for their answers. Scopes can be
     * nested.
     */
    public static void run(Runnable submissions) {
        var _ = call(() -> {
            submissions.run();
            return true;
        });
    }

    /** Like {@link #run}, for code with a result. */
    public static <T> T call(Supplier<T> submissions) {
        if (WAITING.isBound()) {
            return submissions.get();
        }
        Set<Lane> lanes = new HashSet<>();
        try {
            return ScopedValue.where(WAITING, lanes).call(submissions::get);
        } finally {
            lanes.forEach(Lane::schedule);
        }
    }

    /** Schedules a lane at the end of this thread's scope, or at once without a scope. */
    static void scheduleAtEnd(Lane lane) {
        if (WAITING.isBound()) {
            WAITING.get().add(lane);
        } else {
            lane.schedule();
        }
    }
}
