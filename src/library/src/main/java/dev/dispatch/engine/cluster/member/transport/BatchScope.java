package dev.dispatch.engine.cluster.member.transport;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a thread submit several processors as one batch. Without a scope, the first one would wake the partition thread,
 * and often travel alone.
 */
public final class BatchScope {
    private static final ThreadLocal<@Nullable Set<Lane>> WAITING = new ThreadLocal<>();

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
        if (WAITING.get() != null) {
            return submissions.get();
        }
        Set<Lane> lanes = new HashSet<>();
        WAITING.set(lanes);
        try {
            return submissions.get();
        } finally {
            WAITING.set(null);
            lanes.forEach(Lane::schedule);
        }
    }

    /** Schedules a lane at the end of this thread's scope, or at once without a scope. */
    static void scheduleAtEnd(Lane lane) {
        Set<Lane> lanes = WAITING.get();
        if (lanes == null) {
            lane.schedule();
        } else {
            lanes.add(lane);
        }
    }
}
