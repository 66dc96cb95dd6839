package dev.dispatch.engine.console;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A waiting message or a dead letter.
 *
 * @param name of the worker
 * @param bodyText the JSON as a string, in which no parser rounds a number. Empty if the store is away, or has lost the
 *     body
 * @param failures how many attempts have failed
 * @param reason why the message has failed, was postponed or is a dead letter
 * @param nextAttemptAt null unless the message waits for this time
 */
record MessageResource(
        UUID id,
        String name,
        String type,
        String bodyText,
        @Nullable String idempotencyKey,
        Instant sentAt,
        Status status,
        int failures,
        @Nullable String reason,
        @Nullable Instant nextAttemptAt,
        @Nullable Instant deadSince) {

    /** What a message waits for. */
    enum Status {
        /** The worker is handling the message. */
        RUNNING,
        /** An earlier message comes first. */
        QUEUED,
        PAUSED,
        /** The worker is taking a scheduled turn. */
        BUSY,
        /** The worker's instance lacks the kind. */
        STRANDED,
        RETRYING,
        /** The instance could not handle the message, and no attempt has failed. */
        POSTPONED,
        /** The worker waits for an update or the outbox, or after a crash. */
        HELD,
        /** The message waits only for a thread or the store. */
        DUE,
        DEAD;

        @JsonValue
        String text() {
            return Http.text(this);
        }

        static Status ofFirst(Envelope first, WorkerEntry worker, boolean isStranded, long now) {
            if (worker.isReceiving()) {
                return RUNNING;
            }
            if (worker.paused()) {
                return PAUSED;
            }
            if (worker.attempt() != null) {
                return BUSY;
            }
            if (isStranded) {
                return STRANDED;
            }
            if (first.dueAt() > now && !first.failure().isEmpty()) {
                return first.attempts() > 0 ? RETRYING : POSTPONED;
            }
            return worker.heldUntil() > now ? HELD : DUE;
        }
    }

    static MessageResource of(Envelope envelope, Status status) {
        Message message = envelope.message();
        Instant dueAt = Instant.ofEpochMilli(envelope.dueAt());
        return new MessageResource(
                message.id(),
                message.name(),
                message.type(),
                new String(message.body(), StandardCharsets.UTF_8),
                message.key(),
                Instant.ofEpochMilli(message.sentAt()),
                status,
                envelope.attempts(),
                envelope.failure().isEmpty() ? null : envelope.failure(),
                status == Status.RETRYING || status == Status.POSTPONED ? dueAt : null,
                status == Status.DEAD ? dueAt : null);
    }
}
