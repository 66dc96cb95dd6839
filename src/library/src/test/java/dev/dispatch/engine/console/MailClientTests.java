package dev.dispatch.engine.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.cluster.RosterClient;
import dev.dispatch.engine.cluster.protocol.RosterCommand;
import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.query.MessageSelection;
import dev.dispatch.engine.model.query.NameFilter;
import dev.dispatch.engine.model.query.Selection;
import dev.dispatch.engine.model.value.Deadline;
import dev.dispatch.engine.model.value.NewWorker;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MailClientTests {
    private static final int LIMIT = 10;

    private final WorkerRoster roster = new WorkerRoster();
    private final MailClient client = new MailClient(new RepeatingClient(), ids -> Map.of(), 3, null);
    private Runnable betweenCopies = () -> {};

    @Test
    void lettersThatDieAgainDuringABulkRetryAreRetriedOnce() {
        int names = 7;
        for (int number = 0; number < 2 * names; number++) {
            roster.mail().forward(message("W" + number % names), null, KeyCheck.NONE, LIMIT, 1);
        }
        betweenCopies = () -> roster.terminate(UUID.randomUUID(), Selection.ALL, System.currentTimeMillis());

        MailClient.Outcome outcome =
                client.retry(MessageSelection.deadLetters(NameFilter.ALL), name -> Optional.of(worker(name)), LIMIT);

        assertThat(outcome).isEqualTo(new MailClient.Outcome(2 * names, 0));
        assertThat(roster.mailOperations().deadLetters()).hasSize(2 * names);
    }

    @Test
    void workerThatAMessageHasCreatedEndsWhenAllItsMessagesAreDiscarded() {
        Message first = message("Ada");
        roster.mail().send(first, worker("Ada"), KeyCheck.NONE, LIMIT, 1);
        roster.mail().send(message("Ada"), worker("Ada"), KeyCheck.NONE, LIMIT, 1);
        MessageSelection mailbox = MessageSelection.waiting(List.of("Ada"));

        assertThat(client.discard(mailbox.withIds(Set.of(first.id()))).messages())
                .isOne();
        assertThat(roster.size()).isOne();

        assertThat(client.discard(mailbox).messages()).isOne();
        assertThat(roster.size()).isZero();
    }

    private static Message message(String name) {
        return new Message(UUID.randomUUID(), name, "Deposit", new byte[1], null, 1, null, null);
    }

    private static NewWorker worker(String name) {
        return new NewWorker(name, new byte[0], Deadline.planned(1, 1));
    }

    /** Delivers each command twice, as after a lost answer. */
    private final class RepeatingClient implements RosterClient {
        @Override
        public Set<Integer> keys() {
            return Set.of(0);
        }

        @Override
        public int key(String name) {
            return 0;
        }

        @Override
        public <A> List<A> execute(Map<Integer, ? extends RosterCommand<A>> commands) {
            RosterCommand<A> command = Objects.requireNonNull(commands.get(0));
            command.run(roster);
            betweenCopies.run();
            return List.of(command.run(roster));
        }

        @Override
        public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
            return Map.of(0, query.run(roster));
        }

        @Override
        public String ownerName(int key) {
            return "";
        }
    }
}
