package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The tables of messages and of idempotency keys in a simulated database. */
public final class SimulatedMail {

    private record Row(ShardId shard, Envelope envelope) {}

    private final Map<UUID, Row> messages = new LinkedHashMap<>();
    private final Map<Object, UsedKey> keys = new HashMap<>();

    SimulatedMail() {}

    void addAll(SimulatedMail other) {
        messages.putAll(other.messages);
        keys.putAll(other.keys);
    }

    void write(ShardId shard, ShardCheckpoint.Mail mail, boolean isFull) {
        if (isFull) {
            messages.values().removeIf(row -> row.shard().equals(shard));
        }
        mail.removed().forEach(removed -> messages.remove(removed.id()));
        mail.messages().forEach(envelope -> messages.put(envelope.id(), new Row(shard, stored(envelope))));
        mail.keys().forEach(key -> keys.put(key.identity(), key));
    }

    /** The table does not store the caller. */
    private static Envelope stored(Envelope envelope) {
        Message sent = envelope.message();
        return new Envelope(
                new Message(
                        sent.id(),
                        sent.name(),
                        sent.type(),
                        sent.body(),
                        sent.key(),
                        sent.sentAt(),
                        sent.trace(),
                        null),
                envelope.position(),
                envelope.status(),
                envelope.dueAt(),
                envelope.attempts(),
                envelope.failingSince(),
                envelope.failure());
    }

    public Stream<Envelope> messages() {
        return messages.values().stream().map(Row::envelope);
    }

    List<Envelope> messagesOf(ShardId shard) {
        return messages.values().stream()
                .filter(row -> row.shard().equals(shard))
                .map(Row::envelope)
                .sorted(Comparator.comparingLong(Envelope::position))
                .toList();
    }

    public Stream<UsedKey> keys() {
        return keys.values().stream();
    }

    /** Returns whether the worker had any. */
    public boolean deleteKeys(String name) {
        return keys.values().removeIf(key -> key.name().equals(name));
    }

    public Optional<UsedKey> findKey(String name, String key, long now) {
        return Optional.ofNullable(keys.get(UsedKey.identity(name, key))).filter(used -> used.expiresAt() > now);
    }

    public boolean hasKey(String name, String key, long now) {
        return findKey(name, key, now).isPresent();
    }
}
