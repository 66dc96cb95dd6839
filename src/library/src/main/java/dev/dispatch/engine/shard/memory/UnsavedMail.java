package dev.dispatch.engine.shard.memory;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.MailChange;
import dev.dispatch.engine.shard.mailbox.Mailboxes;
import dev.dispatch.engine.shard.mailbox.RemovedMessage;
import dev.dispatch.engine.shard.worker.FollowUp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain MailChange changes of mail} that the store lacks. Part of the {@code SaveLog}. Numbers are those of
 * shard versions.
 */
public final class UnsavedMail {
    /** With more unsaved follow-ups than this, the saves are behind. */
    private static final long MAX_FOLLOW_UP_BYTES = 1 << 20;

    /**
     * The last change of one identity.
     *
     * @param arrival the number at which the message arrived; 0 if the store has the message already, and for other
     *     changes
     * @param isAwaited whether the sender waits until the store has the message
     */
    public record Change(MailChange item, long number, long arrival, boolean isAwaited) {}

    private Map<Object, Change> changes = new LinkedHashMap<>();

    /** The workers with unsaved follow-ups. */
    private final Set<String> senders = new HashSet<>();

    private long followUpBytes;

    public void addArrival(Envelope envelope, long number, boolean isAwaited) {
        // If the message has been here before, the store may still have its row, which a removal must delete
        long arrival = changes.containsKey(envelope.identity()) ? 0 : number;
        changes.put(envelope.identity(), new Change(envelope, number, arrival, isAwaited));
    }

    public void add(MailChange item, long number, long lastCheckpoint) {
        Change before = changes.get(item.identity());
        if (before == null) {
            changes.put(item.identity(), new Change(item, number, 0, false));
            count(item);
        } else if (item instanceof RemovedMessage && before.arrival() > lastCheckpoint) {
            changes.remove(item.identity()); // no save has seen this message
        } else {
            changes.put(item.identity(), new Change(item, number, before.arrival(), before.isAwaited()));
        }
    }

    private void count(MailChange item) {
        if (item instanceof FollowUp followUp) {
            senders.add(followUp.name());
            followUpBytes += followUp.row().heapBytes();
        }
    }

    /** Whether a worker has unsaved follow-ups while the saves are behind. Its next turn would only add to them. */
    public boolean isBehindWith(String name) {
        return followUpBytes > MAX_FOLLOW_UP_BYTES && senders.contains(name);
    }

    public @Nullable Change find(Object identity) {
        return changes.get(identity);
    }

    public void forget(MailChange item) {
        changes.remove(item.identity());
    }

    public void forgetIf(Predicate<MailChange> isDropped) {
        changes.values().removeIf(change -> isDropped.test(change.item()));
    }

    /** The changes of one type, in their order. */
    public <T extends MailChange> List<T> select(Class<T> type, Set<String> omitted) {
        if (changes.isEmpty()) {
            return List.of();
        }
        List<T> selected = new ArrayList<>();
        for (Change change : changes.values()) {
            if (type.isInstance(change.item())
                    && !omitted.contains(change.item().name())) {
                selected.add(type.cast(change.item()));
            }
        }
        return Collections.unmodifiableList(selected);
    }

    /** Removes the changes that this checkpoint has had. The bodies of its dead letters leave the heap. */
    public void removeSaved(long checkpoint, Set<String> omitted, Mailboxes mailboxes) {
        Collection<Change> all = changes.values();
        changes = new LinkedHashMap<>(); // a map keeps its capacity
        senders.clear();
        followUpBytes = 0;
        for (Change change : all) {
            if (change.number() > checkpoint || omitted.contains(change.item().name())) {
                changes.put(change.item().identity(), change);
                count(change.item());
            } else if (change.item() instanceof Envelope saved && saved.isDead()) {
                mailboxes.dropBody(saved.id());
            }
        }
    }

    public Collection<Change> changes() {
        return changes.values();
    }

    public void restore(List<Change> unsaved) {
        unsaved.forEach(change -> changes.put(change.item().identity(), change));
        unsaved.forEach(change -> count(change.item()));
    }
}
