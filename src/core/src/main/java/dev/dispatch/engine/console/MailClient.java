package dev.dispatch.engine.console;

import dev.dispatch.engine.console.MailQueries.Latest;
import dev.dispatch.engine.console.MailQueries.Recipient;
import dev.dispatch.engine.console.MailQueries.Recipients;
import dev.dispatch.engine.console.MailQueries.SortKey;
import dev.dispatch.engine.mailbox.Envelope;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.application.MessageSelection;
import dev.dispatch.engine.roster.application.NewWorker;
import dev.dispatch.engine.roster.application.WorkerRoster;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads and changes the messages of a kind across its rosters. */
record MailClient(RosterAccess rosters) {
    /** Bounds the size of a command, which may carry an initial state for each name. */
    static final int NAMES_PER_COMMAND = 100;

    /** {@code latestAt} is when the latest of all selected dead letters became one. */
    record DeadLetters(List<Envelope> page, long total, long latestAt) {}

    /** How many of the selected messages were changed, and how many were not. */
    record Outcome(int messages, int skipped) {}

    /** The latest come first. Only the bodies of this page are fetched. */
    DeadLetters deadLetters(MessageSelection selection, int offset, int limit) {
        Collection<Latest> parts = query(selection, new MailQueries.FindLatest(selection, offset + limit))
                .values();
        List<SortKey> keys = parts.stream()
                .flatMap(part -> part.keys().stream())
                .sorted(SortKey.LATEST_FIRST)
                .toList();
        Set<UUID> ids = keys.stream().skip(offset).limit(limit).map(SortKey::id).collect(Collectors.toSet());
        return new DeadLetters(
                ids.isEmpty() ? List.of() : fetch(selection.withIds(ids)),
                parts.stream().mapToLong(Latest::total).sum(),
                keys.isEmpty() ? 0 : keys.get(0).deadSince());
    }

    private List<Envelope> fetch(MessageSelection selection) {
        return query(selection, new MailQueries.FindMessages(selection)).values().stream()
                .flatMap(part -> part.all().stream())
                .sorted(Comparator.comparing(SortKey::of, SortKey.LATEST_FIRST))
                .toList();
    }

    /** Leaves out the workers without messages. */
    Map<String, Integer> mailboxSizes(List<String> names) {
        return recipients(MessageSelection.waiting(names)).values().stream()
                .flatMap(part -> part.all().stream())
                .collect(Collectors.toMap(Recipient::name, Recipient::messages));
    }

    /** {@code initial} gives the worker to create for a name that has none, and {@code limit} is the size of a mailbox. */
    Outcome retry(MessageSelection selection, Function<String, Optional<NewWorker>> initial, int limit) {
        return change(selection, (part, recipients) -> {
            List<NewWorker> created = recipients.stream()
                    .filter(each -> !each.hasWorker())
                    .flatMap(each -> initial.apply(each.name()).stream())
                    .toList();
            created.forEach(worker -> rosters.reserve(WorkerRoster.heapBytes(worker.name(), worker.state())));
            return new MailCommand.Retry(UUID.randomUUID(), part, created, limit, System.currentTimeMillis());
        });
    }

    Outcome discard(MessageSelection selection) {
        return change(
                selection,
                (part, recipients) -> new MailCommand.Discard(UUID.randomUUID(), part, System.currentTimeMillis()));
    }

    /**
     * Sends each name in exactly one command. So the messages of a worker keep their order, and a retried message that fails again is not
     * retried twice.
     */
    private Outcome change(
            MessageSelection selection, BiFunction<MessageSelection, List<Recipient>, MailCommand> command) {
        Map<Integer, Recipients> byRoster = recipients(selection);
        int mostNames = byRoster.values().stream()
                .mapToInt(part -> part.all().size())
                .max()
                .orElse(0);
        int selected = 0;
        int changed = 0;
        for (int from = 0; from < mostNames; from += NAMES_PER_COMMAND) {
            Map<Integer, MailCommand> commands = new HashMap<>();
            for (Map.Entry<Integer, Recipients> roster : byRoster.entrySet()) {
                List<Recipient> batch = roster.getValue().all().stream()
                        .skip(from)
                        .limit(NAMES_PER_COMMAND)
                        .toList();
                if (!batch.isEmpty()) {
                    List<String> names = batch.stream().map(Recipient::name).toList();
                    commands.put(roster.getKey(), command.apply(selection.withNames(names), batch));
                    selected += batch.stream().mapToInt(Recipient::messages).sum();
                }
            }
            changed += rosters.sum(commands);
        }
        return new Outcome(changed, Math.max(0, selected - changed));
    }

    private Map<Integer, Recipients> recipients(MessageSelection selection) {
        return query(selection, new MailQueries.FindRecipients(selection));
    }

    private <R> Map<Integer, R> query(MessageSelection selection, RosterQuery<R> query) {
        WorkerSelection workers = selection.workers();
        Set<Integer> keys = workers.search() != null
                ? rosters.keys()
                : workers.names().stream().map(rosters::key).collect(Collectors.toSet());
        return keys.isEmpty() ? Map.of() : rosters.query(keys, query);
    }
}
