package dev.dispatch.engine.client;

import dev.dispatch.engine.background.Ticker;
import dev.dispatch.engine.cluster.protocol.FollowUpCommand;
import dev.dispatch.engine.cluster.protocol.FollowUpCommand.Batch;
import dev.dispatch.engine.cluster.protocol.FollowUpCommand.Batches;
import dev.dispatch.engine.cluster.protocol.MessageCommand;
import dev.dispatch.engine.cluster.protocol.UpdateCommand;
import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.worker.FollowUp;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the follow-ups of a shard without a store to their targets, and then removes them from that shard. Each
 * target gets its follow-ups in order, and deduplicates them by their receipts. So a new owner can repeat a delivery,
 * even while the former owner still runs it. Thread-safe.
 *
 * <p>With a store, a round instead checks the keys of the messages that ended workers have left.
 *
 * @param kinds returns null for a kind that this instance does not know yet
 */
public record FollowUpDelivery(
        Function<String, @Nullable KindConnection<?>> kinds, InstantSource clock, Ticker ticker) {

    /** A long round confirms in between, so that a failover repeats little work. */
    private static final long CONFIRM_MILLIS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** The result of a round. */
    public enum Progress {
        /** The shard has no follow-ups. */
        DONE,
        /** Some follow-ups were applied, and the shard may have more. */
        ADVANCED,
        /** All follow-ups must wait, such as for a full mailbox or a running turn. */
        BLOCKED
    }

    /**
     * Runs one round, which offers each target its next follow-ups.
     *
     * @throws WorkersUnavailableException if the source does not answer
     */
    public Progress deliver(ShardId source) {
        KindConnection<?> client = Objects.requireNonNull(kinds.apply(source.kind()));
        int key = source.key();
        Batches batches = client.query(Set.of(key), new FollowUpCommand.Find()).get(key);
        if (batches != null && !batches.unchecked().isEmpty()) {
            List<UUID> ids = batches.unchecked().stream().map(Message::id).toList();
            List<KeyCheck> checks = batches.unchecked().stream()
                    .map(each -> client.store().checkKey(each, 0))
                    .toList();
            client.execute(Map.of(key, new MessageCommand.Settle(ids, checks)));
            return Progress.ADVANCED;
        }
        if (batches != null && !batches.awaitingSuccessor().isEmpty()) {
            return passOn(client, batches.awaitingSuccessor());
        }
        if (batches == null || batches.all().isEmpty()) {
            return Progress.DONE;
        }
        if (client.change(Map.of(key, FollowUpCommand.Verify.of(batches))) > 0) {
            return Progress.BLOCKED;
        }
        Progress progress = Progress.BLOCKED;
        for (Iterator<Batch> rest = batches.all().iterator(); rest.hasNext(); ) {
            List<FollowUp> applied = applySome(rest);
            if (!applied.isEmpty()) {
                client.change(Map.of(
                        key,
                        new FollowUpCommand.Confirm(
                                applied.stream().map(FollowUp::id).toList())));
                forgetReceipts(applied);
                progress = Progress.ADVANCED;
            }
        }
        return progress;
    }

    /** The names of a kind for which any shard of these sources has follow-ups. */
    public static Set<String> targets(Collection<? extends ShardClient> sources, String kind, NameFilter names) {
        return sources.stream()
                .flatMap(source ->
                        source.query(source.keys(), new FollowUpCommand.FindFor(kind, names)).values().stream())
                .flatMap(found -> found.names().stream())
                .collect(Collectors.toSet());
    }

    /** Removes the follow-ups for some names of a kind from all shards of these sources, and returns their ids. */
    public static Map<String, List<UUID>> withdraw(
            Collection<? extends ShardClient> sources, String kind, List<String> names) {
        Map<String, List<UUID>> ids = new HashMap<>();
        for (ShardClient source : sources) {
            source.query(source.keys(), new FollowUpCommand.FindFor(kind, NameFilter.of(names)))
                    .forEach((key, found) -> {
                        if (!found.ids().isEmpty()) {
                            source.change(Map.of(key, new FollowUpCommand.Confirm(found.ids())));
                        }
                        for (int i = 0; i < found.ids().size(); i++) {
                            ids.computeIfAbsent(found.names().get(i), _ -> new ArrayList<>())
                                    .add(found.ids().get(i));
                        }
                    });
        }
        return ids;
    }

    private Progress passOn(KindConnection<?> client, List<Message> firstMessages) {
        if (client.kind().messages() == null) {
            return Progress.DONE; // only an instance with the Receiver knows the initial state
        }
        for (Message first : firstMessages) {
            KeyCheck key = first.key() == null ? KeyCheck.NONE : client.store().checkKey(first, 0);
            NewWorker successor = client.kind().successor(first.name(), clock.millis());
            client.change(first.name(), new MessageCommand.PassOn(first, key, successor));
        }
        return Progress.ADVANCED;
    }

    private List<FollowUp> applySome(Iterator<Batch> batches) {
        List<FollowUp> applied = new ArrayList<>();
        long start = ticker.millis();
        do {
            Batch batch = batches.next();
            applied.addAll(batch.followUps().subList(0, apply(batch)));
        } while (batches.hasNext() && ticker.millis() - start < CONFIRM_MILLIS);
        return applied;
    }

    private void forgetReceipts(List<FollowUp> confirmed) {
        confirmed.stream()
                .collect(Collectors.groupingBy(each -> each.row().shard()))
                .forEach((target, its) -> Objects.requireNonNull(kinds.apply(target.kind()))
                        .change(Map.of(target.key(), FollowUpCommand.Forget.of(its))));
    }

    /** Returns how many follow-ups the target has confirmed. */
    private int apply(Batch batch) {
        OutboxRow first = batch.followUps().getFirst().row();
        KindConnection<?> client = kinds.apply(first.shard().kind());
        if (client == null) {
            return 0;
        }
        int limit = batch.ignoresLimit()
                ? Integer.MAX_VALUE
                : client.kind().settings().maxMessages();
        try {
            return client.change(
                    first.name(), new FollowUpCommand.Apply(batch.followUps(), replacement(client, first), limit));
        } catch (WorkersUnavailableException e) {
            log.debug(
                    "Could not apply the changes of afterTurn to {} ({}); retrying",
                    first.name(),
                    first.shard().kind(),
                    e);
            return 0;
        }
    }

    private UpdateCommand.@Nullable UpdateWorker replacement(KindConnection<?> client, OutboxRow row) {
        WorkerSnapshot worker = row.operation() == OutboxRow.Operation.PUT
                ? client.lookUp(row.name()).worker()
                : null;
        return worker == null
                ? null
                : new UpdateCommands<>(client.kind(), clock).forOutboxRow(worker, Objects.requireNonNull(row.worker()));
    }
}
