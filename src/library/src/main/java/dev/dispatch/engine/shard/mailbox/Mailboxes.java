package dev.dispatch.engine.shard.mailbox;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The waiting messages and the dead letters of a shard. A worker without messages has no mailbox, and so costs nothing
 * here. Not thread-safe.
 */
public final class Mailboxes {

    private final Map<String, Deque<Envelope>> byName = new LinkedHashMap<>();
    private final Map<UUID, Envelope> deadLetters = new LinkedHashMap<>();
    private final Set<UUID> waiting = new HashSet<>();
    private final Map<UUID, Envelope> unchecked = new LinkedHashMap<>();

    /** For each name, the number of waiting messages that expect a reply. */
    private final Map<String, Integer> calls = new LinkedHashMap<>();

    /** For each name, the number of waiting messages with failed attempts. */
    private final Map<String, Integer> failures = new LinkedHashMap<>();

    /** For each time of sending, the number of mailboxes whose first message has that time. */
    private final NavigableMap<Long, Integer> firstsBySentAt = new TreeMap<>();

    private long lastPosition;

    private long waitingBytes;
    private long deadBytes;

    /**
     * Adds a dead letter, or adds a message to the end of its mailbox. Its id must not be {@linkplain #contains
     * present}.
     */
    public void add(Envelope envelope) {
        if (envelope.isDead()) {
            deadLetters.put(envelope.id(), envelope);
            if (envelope.status() == Envelope.Status.UNCHECKED) {
                unchecked.put(envelope.id(), envelope);
            }
        } else {
            Deque<Envelope> mailbox = byName.computeIfAbsent(envelope.name(), name -> new ArrayDeque<>(2));
            if (mailbox.isEmpty()) {
                countFirst(envelope, 1);
            }
            mailbox.add(envelope);
            waiting.add(envelope.id());
        }
        skipPositions(envelope.position());
        count(envelope, 1);
    }

    /**
     * Removes an envelope that is present. This takes constant time for a dead letter, and for the first message of a
     * mailbox.
     */
    public void remove(Envelope envelope) {
        if (envelope.isDead()) {
            deadLetters.remove(envelope.id());
            unchecked.remove(envelope.id());
        } else {
            Deque<Envelope> mailbox = Objects.requireNonNull(byName.get(envelope.name()));
            countFirst(mailbox.getFirst(), -1);
            mailbox.removeFirstOccurrence(envelope);
            if (mailbox.isEmpty()) {
                byName.remove(envelope.name());
            } else {
                countFirst(mailbox.getFirst(), 1);
            }
            waiting.remove(envelope.id());
        }
        count(envelope, -1);
    }

    private void count(Envelope envelope, int change) {
        if (envelope.isDead()) {
            deadBytes += change * envelope.heapBytes();
        } else {
            waitingBytes += change * envelope.heapBytes();
            if (envelope.message().caller() != null) {
                calls.merge(envelope.name(), change, Mailboxes::sumUnlessZero);
            }
            if (envelope.attempts() > 0) {
                failures.merge(envelope.name(), change, Mailboxes::sumUnlessZero);
            }
        }
    }

    private void countFirst(Envelope first, int change) {
        firstsBySentAt.merge(first.message().sentAt(), change, Mailboxes::sumUnlessZero);
    }

    private static @Nullable Integer sumUnlessZero(int count, int change) {
        return count + change == 0 ? null : count + change;
    }

    /** Replaces the first envelope of a mailbox by another one of the same message. */
    public void replaceFirst(Envelope envelope) {
        Deque<Envelope> mailbox = Objects.requireNonNull(byName.get(envelope.name()));
        count(mailbox.removeFirst(), -1);
        count(envelope, 1);
        mailbox.addFirst(envelope);
    }

    /** Gives each message of a mailbox another {@link Envelope#dueAt}. */
    public void reschedule(String name, ToLongFunction<Envelope> dueAt) {
        Deque<Envelope> mailbox = Objects.requireNonNull(byName.get(name));
        for (int left = mailbox.size(); left > 0; left--) {
            Envelope envelope = mailbox.removeFirst();
            mailbox.add(envelope.postponed(envelope.failure(), dueAt.applyAsLong(envelope)));
        }
    }

    /** A view of the names that have a mailbox. */
    public Set<String> names() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    /** A view of the names whose mailboxes have a message that expects a reply. Replicas can differ in the order. */
    public Set<String> calledNames() {
        return Collections.unmodifiableSet(calls.keySet());
    }

    /** A view of the names whose mailboxes have a message with failed attempts. */
    public Set<String> namesWithFailures() {
        return Collections.unmodifiableSet(failures.keySet());
    }

    /** The message that a worker handles now or next; null if it has none. */
    public @Nullable Envelope first(String name) {
        Deque<Envelope> mailbox = byName.get(name);
        return mailbox == null ? null : mailbox.getFirst();
    }

    /** A view of a mailbox, in its order. */
    public Collection<Envelope> of(String name) {
        Deque<Envelope> mailbox = byName.get(name);
        return mailbox == null ? List.of() : Collections.unmodifiableCollection(mailbox);
    }

    /** The earliest time at which the first message of a mailbox was sent; {@link Long#MAX_VALUE} without messages. */
    public long oldestSentAt() {
        return firstsBySentAt.isEmpty() ? Long.MAX_VALUE : firstsBySentAt.firstKey();
    }

    /** Whether a message waits, or is a dead letter. */
    public boolean contains(UUID id) {
        return waiting.contains(id) || deadLetters.containsKey(id);
    }

    public @Nullable Envelope findDeadLetter(UUID id) {
        return deadLetters.get(id);
    }

    /** Forgets the body of a dead letter, because the store has that body. Does nothing for any other message. */
    public void dropBody(UUID id) {
        Envelope letter = deadLetters.get(id);
        if (letter != null) {
            remove(letter);
            add(letter.withBody(new byte[0]));
        }
    }

    public Collection<Envelope> deadLetters() {
        return Collections.unmodifiableCollection(deadLetters.values());
    }

    /** The dead letters that wait for the check of their keys. */
    public Collection<Envelope> unchecked() {
        return Collections.unmodifiableCollection(unchecked.values());
    }

    /** All waiting messages and dead letters. */
    public Stream<Envelope> all() {
        return Stream.concat(byName.values().stream().flatMap(Deque::stream), deadLetters.values().stream());
    }

    public long lastPosition() {
        return lastPosition;
    }

    /** Makes {@link #lastPosition} at least this high. */
    public void skipPositions(long position) {
        lastPosition = Math.max(lastPosition, position);
    }

    public int waiting() {
        return waiting.size();
    }

    public long heapBytes() {
        return waitingBytes + deadBytes;
    }

    /** The part of {@link #heapBytes} that dead letters use. */
    public long deadLetterBytes() {
        return deadBytes;
    }
}
