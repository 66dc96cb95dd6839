package dev.dispatch.engine.console;

import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.model.MailOperations;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.query.MessageSelection;
import dev.dispatch.engine.model.query.SearchText;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the console asks rosters about their messages. */
final class MailQueries {
    private MailQueries() {}

    private static MailOperations mailOf(WorkerRoster roster) {
        return roster.mailOperations();
    }

    /** A part of a mailbox, with its worker at the same moment. {@code lastSentAt} covers the whole mailbox. */
    record Mailbox(@Nullable WorkerSnapshot worker, int total, long lastSentAt, List<Envelope> messages) {}

    record FindMailbox(String name, int offset, int limit) implements RosterQuery<Mailbox> {
        @Override
        public Mailbox run(WorkerRoster roster) {
            Collection<Envelope> all = mailOf(roster).mailbox(name);
            return new Mailbox(
                    roster.find(name),
                    all.size(),
                    all.stream().mapToLong(MessageSelection::timeOf).max().orElse(0),
                    all.stream().skip(offset).limit(limit).toList());
        }
    }

    /** The size of a mailbox, and its first message without the body. */
    record Head(int messages, Envelope first) {}

    record Heads(List<Head> all) {}

    /** Leaves out the names without messages. */
    record FindHeads(List<String> names) implements RosterQuery<Heads> {
        @Override
        public Heads run(WorkerRoster roster) {
            return new Heads(names.stream()
                    .map(mailOf(roster)::mailbox)
                    .filter(mailbox -> !mailbox.isEmpty())
                    .map(mailbox ->
                            new Head(mailbox.size(), mailbox.iterator().next().withBody(new byte[0])))
                    .toList());
        }
    }

    /** The place of a dead letter in a list. */
    record SortKey(long deadSince, long position, UUID id) {
        static final Comparator<SortKey> LATEST_FIRST = Comparator.comparingLong(SortKey::deadSince)
                .thenComparingLong(SortKey::position)
                .thenComparing(SortKey::id)
                .reversed();

        static SortKey of(Envelope deadLetter) {
            return new SortKey(deadLetter.dueAt(), deadLetter.position(), deadLetter.id());
        }
    }

    record Latest(int total, List<SortKey> keys) {}

    /** Counts dead letters, and lists the latest ones without their bodies. */
    record FindLatest(MessageSelection selection, int limit) implements RosterQuery<Latest> {
        @Override
        public Latest run(WorkerRoster roster) {
            List<SortKey> all =
                    mailOf(roster).select(selection).map(SortKey::of).toList();
            return new Latest(
                    all.size(),
                    all.stream().sorted(SortKey.LATEST_FIRST).limit(limit).toList());
        }
    }

    record Ids(Set<UUID> all) {}

    /** Searches those bodies that the roster has not left to the store. */
    record SearchBodies(MessageSelection selection, SearchText text) implements RosterQuery<Ids> {
        @Override
        public Ids run(WorkerRoster roster) {
            Predicate<byte[]> matches = text.jsonMatcher();
            return new Ids(mailOf(roster)
                    .select(selection)
                    .filter(each -> matches.test(each.message().body()))
                    .map(Envelope::id)
                    .collect(Collectors.toSet()));
        }
    }

    record Messages(List<Envelope> all) {}

    record FindMessages(MessageSelection selection) implements RosterQuery<Messages> {
        @Override
        public Messages run(WorkerRoster roster) {
            return new Messages(mailOf(roster).select(selection).toList());
        }
    }

    /**
     * Lists the selected messages in the order of their arrival, without their bodies. Leaves out the dead letters that
     * exceed a mailbox.
     */
    record FindRetriable(MessageSelection selection, int limit) implements RosterQuery<Latest> {
        @Override
        public Latest run(WorkerRoster roster) {
            List<Envelope> all = mailOf(roster)
                    .select(selection)
                    .sorted(MailOperations.BY_ARRIVAL)
                    .toList();
            Map<String, Integer> added = new HashMap<>();
            List<SortKey> fitting = new ArrayList<>();
            for (Envelope each : all) {
                if (!each.isDead()
                        || mailOf(roster).mailbox(each.name()).size() + added.merge(each.name(), 1, Integer::sum)
                                <= limit) {
                    fitting.add(SortKey.of(each));
                }
            }
            return new Latest(all.size(), fitting);
        }
    }

    /** A name with the number of its selected messages. */
    record Recipient(String name, int messages, boolean hasWorker) {}

    record Recipients(List<Recipient> all) {}

    record FindRecipients(MessageSelection selection) implements RosterQuery<Recipients> {
        @Override
        public Recipients run(WorkerRoster roster) {
            return new Recipients(mailOf(roster)
                    .select(selection)
                    .collect(Collectors.toMap(Envelope::name, each -> 1, Integer::sum))
                    .entrySet()
                    .stream()
                    .map(each -> new Recipient(each.getKey(), each.getValue(), roster.find(each.getKey()) != null))
                    .toList());
        }
    }
}
