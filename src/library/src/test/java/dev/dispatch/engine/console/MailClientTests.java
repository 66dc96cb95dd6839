package dev.dispatch.engine.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.query.MessageSelection;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MailClientTests {
    private static final int LIMIT = 10;

    private final Shard shard = new Shard();
    private final MailClient client = new MailClient(new RepeatingClient(), ids -> Map.of(), 3, null);
    private Runnable beforeCommand = () -> {};
    private Runnable betweenCopies = () -> {};

    @Test
    void lettersThatDieAgainDuringABulkRetryAreRetriedOnce() {
        int names = 7;
        for (int number = 0; number < 2 * names; number++) {
            shard.mail().forward(message("W" + number % names), null, KeyCheck.NONE, LIMIT, 1);
        }
        betweenCopies = () -> shard.terminate(UUID.randomUUID(), Selection.ALL, System.currentTimeMillis());

        MailClient.Outcome outcome =
                client.retry(MessageSelection.deadLetters(NameFilter.ALL), name -> Optional.of(worker(name)), LIMIT);

        assertThat(outcome).isEqualTo(new MailClient.Outcome(2 * names, 0));
        assertThat(shard.mailOperations().deadLetters()).hasSize(2 * names);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void letterThatAnotherOperatorRetriesFirstIsNotSkipped(boolean retries) {
        Message letter = message("Ada");
        MessageSelection all = MessageSelection.deadLetters(NameFilter.ALL);
        shard.mail().forward(letter, null, KeyCheck.NONE, LIMIT, 1);
        shard.mail().send(message("Ada"), worker("Ada"), KeyCheck.NONE, LIMIT, 1);
        beforeCommand = () -> assertThat(shard.mailOperations().retry(letter, worker("Ada"), LIMIT, 2))
                .isTrue();

        MailClient.Outcome outcome =
                retries ? client.retry(all, name -> Optional.of(worker(name)), LIMIT) : client.discard(all);

        assertThat(outcome).isEqualTo(new MailClient.Outcome(0, 0));
    }

    @Test
    void workerThatAMessageHasCreatedEndsWhenAllItsMessagesAreDiscarded() {
        Message first = message("Ada");
        shard.mail().send(first, worker("Ada"), KeyCheck.NONE, LIMIT, 1);
        shard.mail().send(message("Ada"), worker("Ada"), KeyCheck.NONE, LIMIT, 1);
        MessageSelection mailbox = MessageSelection.waiting(List.of("Ada"));

        assertThat(client.discard(mailbox.withIds(Set.of(first.id()))).messages())
                .isOne();
        assertThat(shard.size()).isOne();

        assertThat(client.discard(mailbox).messages()).isOne();
        assertThat(shard.size()).isZero();
    }

    private static Message message(String name) {
        return new Message(UUID.randomUUID(), name, "Deposit", new byte[1], null, 1, null, null);
    }

    private static NewWorker worker(String name) {
        return new NewWorker(name, new byte[0], Deadline.planned(1, 1));
    }

    /** Delivers each command twice, as after a lost answer. */
    private final class RepeatingClient implements ShardClient {
        @Override
        public Set<Integer> keys() {
            return Set.of(0);
        }

        @Override
        public int key(String name) {
            return 0;
        }

        @Override
        public <A> List<A> execute(Map<Integer, ? extends ShardCommand<A>> commands) {
            ShardCommand<A> command = Objects.requireNonNull(commands.get(0));
            beforeCommand.run();
            command.run(shard, System.currentTimeMillis());
            betweenCopies.run();
            return List.of(command.run(shard, System.currentTimeMillis()));
        }

        @Override
        public <R> Map<Integer, R> query(Set<Integer> keys, ShardQuery<R> query) {
            return Map.of(0, query.run(shard));
        }

        @Override
        public String ownerName(int key) {
            return "";
        }
    }
}
