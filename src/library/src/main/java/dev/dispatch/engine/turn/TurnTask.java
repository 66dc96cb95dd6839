package dev.dispatch.engine.turn;

import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.TurnResult.Outcome;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.turn.observation.CauseChain;
import dev.dispatch.worker.Turn;
import org.jspecify.annotations.Nullable;

/**
 * What an attempt does: a scheduled turn or a message. {@link RunningTurn} has all that the two share. Times are in
 * epoch milliseconds.
 */
sealed interface TurnTask<S> permits ScheduledTask, MessageTask {

    /** How an attempt ends. For the components, see {@code TurnResult}. */
    record Ending(Outcome outcome, Deadline next, String failure) {
        /** An ending that leaves the worker's schedule as it is. */
        Ending(Outcome outcome, WorkerEntry entry, long nextAttemptAt, String failure) {
            this(outcome, new Deadline(nextAttemptAt, entry.schedule(), entry.plannedAt()), failure);
        }
    }

    /**
     * Why an attempt has failed.
     *
     * @param isAborted whether this instance has interrupted the attempt for a reason of its own, so that the worker is
     *     not to blame
     * @param retryAt the time that the worker has chosen; null for the backoff
     */
    record Failure(
            CauseChain causes,
            String text,
            boolean isAborted,
            @Nullable Long retryAt) {}

    /** Identifies the task among all tasks of all kinds. It is the same in each attempt. */
    String identity();

    /** The text from which {@link Turn#id} derives. */
    default String idSource() {
        return identity();
    }

    /** The time that the worker sees as {@link Turn#dueAt}. */
    long dueAt();

    /** The time from which this attempt counts as late. */
    long dueSince();

    int failedAttempts();

    /** When the first attempt failed, if one has. */
    long failingSince();

    /** Runs before {@link #call}. Returns null if the worker must be called, and otherwise how the attempt ends. */
    @Nullable
    Ending prepare(long now);

    @Nullable
    S call(S state, RunningTurn<S> turn) throws Exception;

    /** Returns the deadline of the next scheduled turn after a success. */
    Deadline nextDeadline(S after, long now);

    /** Returns the idempotency key that a success records; null if there is none. */
    default @Nullable UsedKey usedKey(long now) {
        return null;
    }

    /** The failure that {@link #call} has passed to a {@code GiveUpHandler}; null if it has called another method. */
    default @Nullable String handledFailure() {
        return null;
    }

    /** Decides between a retry and giving up. */
    Ending afterFailure(Failure failure, long now);
}
