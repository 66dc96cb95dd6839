package dev.dispatch.engine.shard.mailbox;

import java.util.UUID;

/**
 * A message in a shard, with the state of its delivery. Times are in epoch milliseconds.
 *
 * @param position orders the messages of a shard by their arrival
 * @param dueAt when the next attempt may begin; for a dead letter, when it became one
 * @param attempts how many have failed
 * @param failingSince when the first attempt failed; 0 if none has
 * @param failure why the message waits for a retry, or is a dead letter; else empty
 */
public record Envelope(
        Message message, long position, Status status, long dueAt, int attempts, long failingSince, String failure)
        implements MailChange {

    /** The names are stored. */
    public enum Status {
        WAITING,
        /**
         * Waits, and has created its worker, or will do so after the check of its key. That worker takes no scheduled
         * turn yet, because it is removed if the message is a repeat.
         */
        CREATING,
        /**
         * Has created its worker, and waits for another attempt. That worker is removed if the message never succeeds,
         * unless something else has changed it.
         */
        CREATED,
        /**
         * Has no worker, and its key is not checked yet. It is dropped if the store has the key, and else becomes a
         * dead letter.
         */
        UNCHECKED,
        /** Is a dead letter. */
        DEAD
    }

    /** A message that has just arrived. */
    public Envelope(Message message, long position, Status status, long now) {
        this(message, position, status, now, 0, 0, "");
    }

    public UUID id() {
        return message.id();
    }

    @Override
    public String name() {
        return message.name();
    }

    @Override
    public Object identity() {
        return id();
    }

    /** Whether the message has left its mailbox for the dead letters, where it may still be hidden. */
    public boolean isDead() {
        return status == Status.DEAD || status == Status.UNCHECKED;
    }

    /** Whether the message waits for something, such as another version, although no attempt has failed. */
    public boolean isPostponed() {
        return attempts == 0 && !failure.isEmpty();
    }

    /** Whether the worker exists only for this message. */
    public boolean hasCreatedWorker() {
        return status == Status.CREATING || status == Status.CREATED;
    }

    /** The status after an attempt that has called the worker. The key is checked by then, so it is no repeat. */
    private Status afterAttempt() {
        return hasCreatedWorker() ? Status.CREATED : Status.WAITING;
    }

    public Envelope with(Status other) {
        return new Envelope(message, position, other, dueAt, attempts, failingSince, failure);
    }

    public Envelope withBody(byte[] body) {
        return new Envelope(message.withBody(body), position, status, dueAt, attempts, failingSince, failure);
    }

    /** Counts a failed attempt. */
    public Envelope failed(String reason, long retryAt, long now) {
        return new Envelope(
                message,
                position,
                afterAttempt(),
                retryAt,
                Math.max(attempts, attempts + 1),
                attempts == 0 ? now : failingSince,
                reason);
    }

    /** Moves the next attempt without counting a failure. */
    public Envelope postponed(String reason, long retryAt) {
        return new Envelope(message, position, status, retryAt, attempts, failingSince, reason);
    }

    /** Moves the next attempt at the wish of the worker. */
    public Envelope snoozed(long until) {
        return postponed(attempts == 0 ? "The worker has snoozed the message" : failure, until)
                .with(afterAttempt());
    }

    public Envelope dead(String reason, long now) {
        return new Envelope(message.withoutCaller(), position, Status.DEAD, now, attempts, failingSince, reason);
    }

    /** Like {@link #dead}, but keeps the caller, whose reply depends on the check. */
    public Envelope unchecked(String reason, long now) {
        return new Envelope(message, position, Status.UNCHECKED, now, attempts, failingSince, reason);
    }

    long heapBytes() {
        return message.heapBytes() + failure.length();
    }
}
