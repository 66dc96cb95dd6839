package dev.dispatch.worker;

import java.time.Duration;
import java.time.Instant;

/**
 * The turn that a worker takes, by its schedule or for a message. Valid until {@link Worker#turn} or
 * {@link Receiver#receive} returns.
 */
public interface Turn {
    /** The name of the worker. */
    String name();

    /**
     * A UUID for this turn, for example for the header {@code Idempotency-Key}. It is the same in every attempt.
     *
     * <p>A scheduled turn keeps its id until it succeeds, even if an update or a message changes the state or the
     * schedule between two attempts. It gets a new id only if {@link Workers#put} sets another state. The run after a
     * skipped run of a {@link Recurring} job has a new id too.
     *
     * <p>The id for a message never changes. It derives from the idempotency key, if there is one.
     */
    String id();

    /** The time for which this turn was scheduled, or at which its message was sent; the same in every attempt. */
    Instant dueAt();

    /**
     * The time since this turn first failed; zero until then. It begins again whenever {@link Workers#update} resets
     * the backoff of a scheduled turn.
     *
     * <p>The time includes pauses and downtime. So to stop retrying, do the work first, and check this time only if the
     * work has failed again.
     */
    Duration failingFor();

    /**
     * Sets when the next scheduled turn is due, instead of the schedule. Applies once, and only if this attempt
     * succeeds. An update that changes the schedule replaces it, as does any update with {@link Schedule#once}.
     */
    void next(Duration delay);

    /**
     * Removes the worker when this attempt succeeds. Its waiting messages go to a new worker with the state from
     * {@link Receiver#initial}. If that state is null, they become dead letters. In both cases, repeats are dropped.
     */
    void finish();

    /**
     * Puts this turn or message off, and runs it again after the delay. That is no failure: it uses up no attempt, and
     * {@link #id} and {@link #dueAt} stay the same. A snoozed message stays first in its mailbox, so later messages
     * wait behind it. The delay survives a restart, unless all instances crash right after this attempt.
     *
     * <p>Return the state unchanged after this call. The attempt fails if it also changes the state, or uses
     * {@link #next}, {@link #finish} or {@link Workers#afterTurn}. If it throws, it is an ordinary failure.
     *
     * <p>A snoozed turn blocks no message. {@link Workers#run}, {@link Workers#put} and a change of the schedule end
     * its delay, but other updates do not. If the schedule is due several times during the delay, only one turn runs
     * afterwards.
     *
     * <p>A snoozed message blocks no turn of {@code every} or {@code cron}. But a turn of {@link Schedule#at} or
     * {@link #next} follows the messages that were sent by its time, so such a message must not snooze to wait for it.
     *
     * <p>{@link Workers#call} waits for a snoozed message only until its timeout, but the message is still handled
     * later.
     *
     * @param delay counts as at least a millisecond
     */
    void snooze(Duration delay);

    /** The number of this attempt: 1 at first, and one more after each failure. */
    int attempt();

    /**
     * Sets the delay of the retry if this attempt fails, instead of the backoff. The delay may pass the next scheduled
     * turn and {@code max-retry-after}. The attempt still counts towards {@code max-attempts}. To wait without a
     * failure, use {@link #snooze}.
     *
     * <p>An update keeps this delay, like that of {@link #snooze}. Such a failure counts even while the instance stops.
     */
    void retryAfter(Duration delay);
}
