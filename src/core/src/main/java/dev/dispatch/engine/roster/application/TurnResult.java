package dev.dispatch.engine.roster.application;

import dev.dispatch.engine.history.FailureGroup;
import dev.dispatch.engine.history.History;
import dev.dispatch.engine.roster.application.WorkerEntry.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one attempt of a turn, which the next {@link Exchange} delivers to the roster.
 *
 * @param token copied from the {@link WorkerEntry.Attempt}
 * @param turnKey copied from the attempt too
 * @param state the next or last state; null after a failure, and if a worker finishes without one
 * @param next when the next turn is due or, after a failure, the retry
 * @param failure why the attempt failed; empty if it did not
 * @param tookMillis the duration of the attempt
 * @param trace the id of the attempt's trace; null if there is none
 * @param cause groups similar failures; see {@link FailureGroup}
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
public record TurnResult(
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

    public boolean isFailure() {
        return outcome == Outcome.FAILED || outcome == Outcome.OUT_OF_MEMORY;
    }

    boolean belongsTo(WorkerEntry.@Nullable Attempt attempt) {
        // A backup that has missed a change hands out the same token for an older turn. It must not combine this
        // result with that turn, so the token alone is not enough
        return attempt != null && attempt.token() == token && attempt.turnKey() == turnKey;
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
        /** Counts as a crash, because the next attempt may end the process. */
        OUT_OF_MEMORY
    }
}
