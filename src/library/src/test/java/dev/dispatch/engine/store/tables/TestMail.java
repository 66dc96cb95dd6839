package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.RemovedMessage;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.FollowUp;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes and commits mail without a shard. */
final class TestMail {

    private TestMail() {}

    static Message message(String name, int number) {
        return new Message(
                UUID.randomUUID(),
                name,
                "Add",
                String.valueOf(number).getBytes(StandardCharsets.UTF_8),
                null,
                number,
                null,
                null);
    }

    static List<Envelope> waiting(String name, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(number -> new Envelope(message(name, number), number, Envelope.Status.WAITING, 1))
                .toList();
    }

    static OutboxRow send(ShardId shard, Message message) {
        NewWorker initial = new NewWorker(message.name(), new byte[] {'0'}, Deadline.planned(Deadline.NEVER, 1));
        return new OutboxRow(0, shard, OutboxRow.Operation.SEND, 1, message.name(), initial, message);
    }

    static ShardCheckpoint.Mail messages(List<Envelope> messages) {
        return new ShardCheckpoint.Mail(messages, List.of(), List.of(), List.of(), List.of());
    }

    static ShardCheckpoint.Mail removals(List<Envelope> messages) {
        return new ShardCheckpoint.Mail(
                List.of(),
                messages.stream()
                        .map(each -> new RemovedMessage(each.name(), each.id()))
                        .toList(),
                List.of(),
                List.of(),
                List.of());
    }

    static ShardCheckpoint.Mail keys(List<UsedKey> keys) {
        return new ShardCheckpoint.Mail(List.of(), List.of(), keys, List.of(), List.of());
    }

    static ShardCheckpoint.Mail followUps(List<OutboxRow> rows) {
        return new ShardCheckpoint.Mail(
                List.of(),
                List.of(),
                List.of(),
                rows.stream()
                        .map(row -> new FollowUp(UUID.randomUUID(), "Sender", row))
                        .toList(),
                List.of());
    }

    static ShardCheckpoint checkpoint(ShardVersion from, ShardCheckpoint.Mail mail, String... workers) {
        return new ShardCheckpoint(
                from,
                Checkpoints.version(from.number() + 1),
                Checkpoints.workers(workers),
                false,
                List.of(),
                List.of(),
                mail,
                List.of());
    }

    /** Looks up keys of a worker in one query. */
    static Map<KeyTable.Id, Long> expiries(WorkerTable table, ShardId shard, String name, String... keys) {
        List<KeyTable.Id> ids = Stream.of(keys)
                .map(key -> KeyTable.Id.of(shard.kind(), name, key))
                .toList();
        return table.database().query(jdbc -> KeyTable.find(table.database(), jdbc, ids)).entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, found -> found.getValue().expiresAt()));
    }

    /** Commits from the stored version. */
    static FencedTable.Outcome commit(WorkerTable table, ShardId shard, ShardCheckpoint.Mail mail, String... workers) {
        ShardVersion from = Objects.requireNonNull(table.versions(Set.of(shard)).get(shard));
        return table.commit(0, Map.of(shard, checkpoint(from, mail, workers)), 0);
    }
}
