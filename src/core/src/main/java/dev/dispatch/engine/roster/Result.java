package dev.dispatch.engine.roster;

import dev.dispatch.engine.history.FailureGroup;
import dev.dispatch.engine.history.History;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What came of an attempt, how a new worker begins, or its new deadline.
 *
 * @param state the next or last state; null after a failure, and if a worker finishes without one
 * @param next when the next turn or attempt is due
 * @param failure why the attempt failed; empty if it did not
 * @param tookMillis the duration of the attempt
 * @param trace the id of the trace of an attempt; for a new worker, see {@link #ofNew}
 * @param cause of a failure; see {@link FailureGroup}
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record Result(
        String name,
        long token,
        long turnKey,
        byte @Nullable [] state,
        Deadline next,
        String failure,
        Outcome outcome,
        int tookMillis,
        @Nullable String trace,
        long cause) {
    public Result(
            String name,
            long token,
            byte @Nullable [] state,
            Deadline next,
            String failure,
            Outcome outcome,
            int tookMillis,
            @Nullable String trace,
            long cause) {
        this(name, token, 0, state, next, failure, outcome, tookMillis, trace, cause);
    }

    /** A result without a trace and a cause. */
    public Result(
            String name,
            long token,
            byte @Nullable [] state,
            Deadline next,
            String failure,
            Outcome outcome,
            int tookMillis) {
        this(name, token, state, next, failure, outcome, tookMillis, null, 0);
    }

    public static Result ofNew(String name, byte[] state, Deadline first) {
        return ofNew(name, state, first, null);
    }

    /** {@code trace} is the trace context of the caller, which the first turn continues. */
    public static Result ofNew(String name, byte[] state, Deadline first, @Nullable String trace) {
        return new Result(name, 0, state, first, "", Outcome.COMPLETED, 0, trace, 0);
    }

    /** For {@link WorkerRoster#reschedule}. */
    public static Result ofDeadline(String name, long revision, Deadline next) {
        return new Result(name, revision, new byte[0], next, "", Outcome.COMPLETED, 0);
    }

    public boolean isFailure() {
        return outcome == Outcome.FAILED || outcome == Outcome.OUT_OF_MEMORY;
    }

    boolean belongsTo(WorkerEntry.@Nullable Attempt attempt) {
        return attempt != null && attempt.token() == token;
    }

    History historyLine(WorkerEntry.Attempt attempt) {
        History.Outcome ended = switch (outcome) {
            case COMPLETED -> History.Outcome.COMPLETED;
            case FINISHED -> History.Outcome.FINISHED;
            case FAILED, OUT_OF_MEMORY -> History.Outcome.FAILED;
        };
        return History.of(attempt.since(), tookMillis, ended, attempt.host(), isFailure() ? failure : null, trace);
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

    public static Result ofNew(NewWorker worker) {
        return ofNew(worker.name(), worker.state(), worker.next(), worker.trace());
    }

    public NewWorker asNewWorker() {
        return new NewWorker(name, Objects.requireNonNull(state), next, trace);
    }
}
