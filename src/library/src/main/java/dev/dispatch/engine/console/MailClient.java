package dev.dispatch.engine.console;

import dev.dispatch.engine.client.KindClient;
import dev.dispatch.engine.cluster.protocol.MailCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.console.MailQueries.Head;
import dev.dispatch.engine.console.MailQueries.Latest;
import dev.dispatch.engine.console.MailQueries.Recipient;
import dev.dispatch.engine.console.MailQueries.Recipients;
import dev.dispatch.engine.console.MailQueries.SortKey;
import dev.dispatch.engine.shard.MailOperations;
import dev.dispatch.engine.shard.common.ArrayBytes;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.query.MessageSelection;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.SearchText;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.Assert;

/**
 * Reads and changes the messages of a kind across its shards.
 *
 * @param storedBodies finds the bodies that shards have left to the store
 * @param batchSize how many messages one command may carry
 * @param only by shard, the ids of the messages that this client sees; null if it sees all
 */
record MailClient(
        ShardClient shards,
        Function<List<UUID>, Map<UUID, byte[]>> storedBodies,
        int batchSize,
        @Nullable Map<Integer, Set<UUID>> only) {
    private static final long BATCH_BYTES = 4 << 20;
    private static final int MAX_BATCH_SIZE = 500;
    private static final Logger log = LoggerFactory.getLogger(MailClient.class);

    MailClient(KindClient<?> kind) {
        this(
                kind,
                kind.store()::findBodies,
                (int) Math.min(
                        MAX_BATCH_SIZE,
                        1 + BATCH_BYTES / kind.kind().settings().maxState().toBytes()),
                null);
    }

    /**
     * Returns a client that sees only the dead letters whose JSON contains a text, or all if the text is null. A
     * command cannot carry the text instead, because a shard lacks the JSON that has moved to the store.
     */
    static MailClient searching(KindClient<?> kind, MessageSelection selection, @Nullable String text) {
        MailClient all = new MailClient(kind);
        if (text == null) {
            return all;
        }
        Assert.isTrue(!text.isEmpty(), "body must not be empty");
        SearchText search = QueryParameters.jsonText("body", text);
        Map<Integer, Set<UUID>> matches = new HashMap<>();
        BiConsumer<Integer, Set<UUID>> add =
                (key, ids) -> matches.computeIfAbsent(key, _ -> new HashSet<>()).addAll(ids);
        // The shards first, because a body can move from there to the store meanwhile
        kind.query(kind.keys(), new MailQueries.SearchBodies(selection, search))
                .forEach((key, ids) -> add.accept(key, ids.all()));
        kind.store().searchDeadLetters(search).forEach(add);
        matches.values().removeIf(Set::isEmpty); // a selection without ids has all messages
        return new MailClient(all.shards, all.storedBodies, all.batchSize, matches);
    }

    /** {@code latestAt} is when the latest of all selected dead letters became one. */
    record DeadLetters(List<Envelope> page, long total, long latestAt) {}

    /** How many of the selected messages were changed, and how many are still there unchanged. */
    record Outcome(int messages, int skipped) {}

    /** The latest come first. Only the bodies of this page are fetched. */
    DeadLetters deadLetters(MessageSelection selection, int offset, int limit) {
        Collection<Latest> parts = queryVisible(selection, part -> new MailQueries.FindLatest(part, offset + limit))
                .values();
        List<SortKey> keys = parts.stream()
                .flatMap(part -> part.keys().stream())
                .sorted(SortKey.LATEST_FIRST)
                .toList();
        Set<UUID> ids = keys.stream().skip(offset).limit(limit).map(SortKey::id).collect(Collectors.toSet());
        return new DeadLetters(
                ids.isEmpty() ? List.of() : fetch(selection.withIds(ids)),
                parts.stream().mapToLong(Latest::total).sum(),
                keys.isEmpty() ? 0 : keys.getFirst().deadSince());
    }

    private List<Envelope> fetch(MessageSelection selection) {
        List<Envelope> page = query(selection, new MailQueries.FindMessages(selection)).values().stream()
                .flatMap(part -> part.all().stream())
                .sorted(Comparator.comparing(SortKey::of, SortKey.LATEST_FIRST))
                .toList();
        try {
            return withBodies(page);
        } catch (WorkersUnavailableException e) {
            log.debug("Listing dead letters without their bodies, because the store is away", e);
            return page;
        }
    }

    private List<Envelope> withBodies(List<Envelope> letters) {
        Map<UUID, byte[]> bodies = storedBodies.apply(letters.stream()
                .filter(each -> !each.message().hasBody())
                .map(Envelope::id)
                .toList());
        return letters.stream()
                .map(each -> each.withBody(
                        bodies.getOrDefault(each.id(), each.message().body())))
                .toList();
    }

    /** Leaves out the workers without messages. */
    Map<String, Head> heads(List<String> names) {
        return query(MessageSelection.waiting(names), new MailQueries.FindHeads(names)).values().stream()
                .flatMap(part -> part.all().stream())
                .collect(Collectors.toMap(head -> head.first().name(), head -> head));
    }

    /**
     * Lists the messages first, so one that fails again is not retried twice.
     *
     * @param initial gives the worker to create for a name that has none
     * @param limit the size of a mailbox
     */
    Outcome retry(MessageSelection selection, Function<String, Optional<NewWorker>> initial, int limit) {
        int selected = 0;
        int retried = 0;
        for (Map.Entry<Integer, Latest> shard : queryVisible(
                        selection, part -> new MailQueries.FindRetriable(part, limit))
                .entrySet()) {
            List<UUID> ids = shard.getValue().keys().stream().map(SortKey::id).toList();
            selected += shard.getValue().total();
            for (int from = 0; from < ids.size(); from += batchSize) {
                Set<UUID> batch = Set.copyOf(ids.subList(from, Math.min(ids.size(), from + batchSize)));
                retried += retryBatch(shard.getKey(), selection.withIds(batch), initial, limit);
            }
        }
        return outcome(selection, selected, retried);
    }

    private int retryBatch(int key, MessageSelection batch, Function<String, Optional<NewWorker>> initial, int limit) {
        List<Envelope> letters = shards.query(Set.of(key), new MailQueries.FindMessages(batch)).values().stream()
                .flatMap(part -> part.all().stream())
                .sorted(MailOperations.BY_ARRIVAL)
                .toList();
        List<Message> messages = withBodies(letters).stream()
                .map(Envelope::message)
                .filter(Message::hasBody)
                .toList();
        shards.reserve(Math.max(
                0,
                messages.stream()
                                .mapToLong(each -> ArrayBytes.of(each.body().length))
                                .sum()
                        - letters.stream()
                                .mapToLong(each -> ArrayBytes.of(each.message().body().length))
                                .sum()));
        List<NewWorker> created = shards.query(Set.of(key), new MailQueries.FindRecipients(batch)).values().stream()
                .flatMap(part -> part.all().stream())
                .filter(each -> !each.hasWorker())
                .flatMap(each -> initial.apply(each.name()).stream())
                .toList();
        created.forEach(worker -> shards.reserve(worker.heapBytes()));
        return shards.change(Map.of(key, new MailCommand.Retry(UUID.randomUUID(), messages, created, limit)));
    }

    Outcome discard(MessageSelection selection) {
        Map<Integer, MailCommand> commands = new HashMap<>();
        int selected = 0;
        for (Map.Entry<Integer, Recipients> shard : recipients(selection).entrySet()) {
            List<Recipient> all = shard.getValue().all();
            if (!all.isEmpty()) {
                MessageSelection part = visiblePart(selection, shard.getKey())
                        .withNames(all.stream().map(Recipient::name).toList());
                commands.put(shard.getKey(), new MailCommand.Discard(UUID.randomUUID(), part));
                selected += all.stream().mapToInt(Recipient::messages).sum();
            }
        }
        int discarded = commands.isEmpty() ? 0 : shards.change(commands);
        return outcome(selection, selected, discarded);
    }

    /** A message that has gone meanwhile, for example by the action of another operator, does not count as skipped. */
    private Outcome outcome(MessageSelection selection, int selected, int changed) {
        if (changed >= selected) {
            return new Outcome(changed, 0);
        }
        int remaining = recipients(selection).values().stream()
                .flatMap(part -> part.all().stream())
                .mapToInt(Recipient::messages)
                .sum();
        return new Outcome(changed, Math.min(selected - changed, remaining));
    }

    private Map<Integer, Recipients> recipients(MessageSelection selection) {
        return queryVisible(selection, MailQueries.FindRecipients::new);
    }

    /** Each shard gets only its own ids, so that the requests grow no faster than the matches. */
    private <R> Map<Integer, R> queryVisible(
            MessageSelection selection, Function<MessageSelection, ShardQuery<R>> query) {
        if (only == null) {
            return query(selection, query.apply(selection));
        }
        Map<Integer, R> answers = new HashMap<>();
        only.keySet()
                .forEach(key -> answers.putAll(shards.query(Set.of(key), query.apply(visiblePart(selection, key)))));
        return answers;
    }

    private MessageSelection visiblePart(MessageSelection selection, int key) {
        return only == null ? selection : selection.withIds(Objects.requireNonNull(only.get(key)));
    }

    private <R> Map<Integer, R> query(MessageSelection selection, ShardQuery<R> query) {
        NameFilter workers = selection.workers();
        Set<Integer> keys = !workers.isListed()
                ? shards.keys()
                : workers.list().stream().map(shards::key).collect(Collectors.toSet());
        return keys.isEmpty() ? Map.of() : shards.query(keys, query);
    }
}
