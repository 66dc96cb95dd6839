package dev.dispatch.engine.roster;

import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * What came of an attempt, how a new worker begins, or its new deadline.
 *
 * @param state the next state; null unless the attempt was completed
 * @param next when the next turn or attempt is due
 * @param failure why the attempt failed; empty if it did not
 * @param tookMillis the duration of the attempt
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record Result(
        String name,
        long token,
        byte @Nullable [] state,
        Deadline next,
        String failure,
        Outcome outcome,
        int tookMillis,
        @Nullable String trace) {
    /** A result without a trace. */
    public Result(
            String name,
            long token,
            byte @Nullable [] state,
            Deadline next,
            String failure,
            Outcome outcome,
            int tookMillis) {
        this(name, token, state, next, failure, outcome, tookMillis, null);
    }

    public static Result ofNew(String name, byte[] state, Deadline first) {
        return ofNew(name, state, first, null);
    }

    /** {@code trace} is the trace context of the caller, which the first turn continues. */
    public static Result ofNew(String name, byte[] state, Deadline first, @Nullable String trace) {
        return new Result(name, 0, state, first, "", Outcome.COMPLETED, 0, trace);
    }

    /** For {@link WorkerRoster#reschedule}. */
    public static Result ofDeadline(String name, long revision, Deadline next) {
        return new Result(name, revision, new byte[0], next, "", Outcome.COMPLETED, 0);
    }

    public boolean isFailure() {
        return outcome == Outcome.FAILED || outcome == Outcome.OUT_OF_MEMORY;
    }

    /** How an attempt has ended. */
    public enum Outcome {
        COMPLETED,
        /** The worker ends. */
        FINISHED,
        FAILED,
        /** Counts like a lost process, because the next attempt may end one. */
        OUT_OF_MEMORY
    }
}
