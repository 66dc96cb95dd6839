package dev.dispatch.engine.model.value;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.roster.WorkerSelection;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The waiting messages or the dead letters that an operator lists, retries or discards.
 *
 * @param workers only their names count, because a dead letter can outlive its worker. Only dead letters can be
 *     searched
 * @param ids empty for all messages
 * @param until the latest {@linkplain #timeOf time} that is included
 */
public record MessageSelection(boolean isDead, WorkerSelection workers, Set<UUID> ids, long until) {

    public static MessageSelection waiting(List<String> names) {
        return new MessageSelection(false, WorkerSelection.named(names), Set.of(), Long.MAX_VALUE);
    }

    public static MessageSelection deadLetters(WorkerSelection workers) {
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
        return new MessageSelection(isDead, WorkerSelection.named(names), ids, until);
    }

    public MessageSelection withIds(Set<UUID> others) {
        return new MessageSelection(isDead, workers, others, until);
    }
}
