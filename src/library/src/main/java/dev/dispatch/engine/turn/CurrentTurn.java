package dev.dispatch.engine.turn;

import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.worker.Turn;
import org.jspecify.annotations.Nullable;

/** Gives code outside this package access to the turn that has called it. */
public final class CurrentTurn {
    private static final ThreadLocal<@Nullable RunningTurn<?>> TURN = new ThreadLocal<>();

    private CurrentTurn() {}

    /** Whether the calling thread is taking a turn. */
    public static boolean isPresent() {
        return TURN.get() != null;
    }

    /**
     * Adds a change that takes effect if and only if the attempt commits. A thread that the turn waits for may call
     * this method too.
     *
     * @throws IllegalArgumentException if Dispatch has not created the turn, or if the calling thread is taking another
     *     turn
     * @throws IllegalStateException if the turn has ended, or has too many changes
     */
    @SuppressWarnings("ReferenceEquality") // an attempt has no value
    public static void addFollowUp(Turn turn, OutboxRow row) {
        RunningTurn<?> own = TURN.get();
        if (!(turn instanceof RunningTurn<?> running) || (own != null && own != running)) {
            throw new IllegalArgumentException(
                    "afterTurn needs the Turn that Dispatch has passed to the running method");
        }
        running.requests.addFollowUp(row);
    }

    /** The heap for the changes that the running turns of this process have requested. */
    public static long bytesOfAllFollowUps() {
        return TurnRequests.BYTES_IN_PROCESS.sum();
    }

    /**
     * Notes that advice tries a method of a worker or a job with these arguments, and may replace some of them. Returns
     * a task that undoes the try; null if the call is no turn of Dispatch.
     */
    public static @Nullable Runnable beginTry(@Nullable Object[] arguments) {
        if (arguments.length == 0) {
            return isPresent() ? () -> {} : null; // a job without a parameter can request nothing
        }
        return arguments[arguments.length - 1] instanceof RunningTurn<?> turn
                ? turn.requests.beginTry(arguments)
                : null;
    }

    static void enter(RunningTurn<?> turn) {
        TURN.set(turn);
    }

    static void exit() {
        TURN.set(null); // remove() would cost a weak reference for each turn
    }
}
