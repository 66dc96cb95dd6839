package dev.dispatch.engine.shard.query;

import dev.dispatch.engine.shard.mailbox.Envelope;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The waiting messages or the dead letters that an operator lists, retries or discards.
 *
 * @param workers must be a list, except for dead letters
 * @param ids empty for all messages
 * @param until the latest {@linkplain #timeOf time} that is included
 */
public record MessageSelection(boolean isDead, NameFilter workers, Set<UUID> ids, long until) {

    public static MessageSelection waiting(List<String> names) {
        return new MessageSelection(false, NameFilter.of(names), Set.of(), Long.MAX_VALUE);
    }

    public static MessageSelection deadLetters(NameFilter workers) {
        return new MessageSelection(true, workers, Set.of(), Long.MAX_VALUE);
    }

    /**
     * When a dead letter became one, or when a waiting message arrived, in epoch milliseconds. A failure overwrites the
     * time of arrival, so the time of sending counts then.
     */
    public static long timeOf(Envelope envelope) {
        return envelope.isDead() || envelope.failure().isEmpty()
                ? envelope.dueAt()
                : envelope.message().sentAt();
    }

    public MessageSelection withNames(List<String> names) {
        return new MessageSelection(isDead, NameFilter.of(names), ids, until);
    }

    public MessageSelection withIds(Set<UUID> others) {
        return new MessageSelection(isDead, workers, others, until);
    }
}
