package dev.dispatch.engine.turn;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.save.OutboxReceipt;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.worker.Schedule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The turn of {@code Schedule.at} follows the messages that were sent by its deadline. */
class CutoffTests {
    private static final CompletableFuture<Long> NO_ROW = completedFuture(Long.MAX_VALUE);

    private final LoopFixture loop = new LoopFixture();
    private final Committer committer = mock();
    private final long deadline = loop.now + 5_000;
    private final List<String> turns = new ArrayList<>();

    /** What the outbox says about Ada. */
    private CompletableFuture<Long> oldestRow = completedFuture(deadline);

    private void passDeadline() {
        loop.shard = Shard.stored(ShardVersion.NONE, 1);
        loop.committer = committer;
        loop.outbox = (kind, name) -> name.equals("Ada") ? oldestRow : NO_ROW;
        loop.schedule = state -> Schedule.at(Instant.ofEpochMilli(deadline));
        loop.onTurn = turn -> turns.add(turn.name());
        save();
        loop.enlist("Ada");
        save();
        loop.start();
        pass(10_000);
    }

    private void save() {
        ShardCheckpoint checkpoint = loop.shard.checkpoint();
        if (checkpoint != null) {
            loop.shard.compare(checkpoint.from(), checkpoint.to(), loop.permit.since());
        }
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            loop.pass(100);
            save();
        }
    }

    private void relay(String text, long sentAt) {
        relay(loop.kind().newMessage("Ada", new LoopFixture.Note(text, null), sentAt, null));
    }

    private void relay(Message message) {
        loop.shard
                .outbox()
                .apply(
                        new OutboxReceipt("Ada", message.id().hashCode(), message.sentAt()),
                        loop.shard.saveLog().storedVersion(),
                        () -> loop.shard.mail().forward(message, null, KeyCheck.NONE, 1_000, loop.now),
                        false,
                        false,
                        loop.now);
    }

    @Test
    void turnWaitsForEachPunctualRowWhileOtherWorkersAndMessagesGoOn() {
        passDeadline();
        loop.now -= 6_000; // so that Bob's deadline is set in advance
        loop.enlist("Bob");
        loop.now += 6_000;
        relay("a", deadline - 1);
        loop.send("b");
        pass(3_000);
        assertThat(turns).containsExactly("Bob");
        assertThat(loop.state()).isEqualTo("ab");

        relay("c", deadline);
        oldestRow = NO_ROW;
        pass(3_000);

        assertThat(loop.state()).isEqualTo("abcT");
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "1, T"})
    void turnWaitsForAPunctualMessageThatOnlyAnotherVersionCanRead(int late, String state) {
        passDeadline();

        relay(new Message(UUID.randomUUID(), "Ada", "Unknown", new byte[] {'0'}, null, deadline + late, null, null));
        oldestRow = NO_ROW;
        pass(30_000);

        assertThat(loop.state()).isEqualTo(state);
    }

    @Test
    void laterRowsDoNotDelayTheTurn() {
        oldestRow = completedFuture(deadline + 1);

        passDeadline();

        assertThat(loop.state()).isEqualTo("T");
    }

    @ParameterizedTest
    @CsvSource({"0, abT", "1, Tab"})
    void rowThatLeavesTheOutboxDuringTheLookupGoesFirstIfItIsPunctual(int late, String state) {
        oldestRow = new CompletableFuture<>();
        passDeadline();

        loop.send("a");
        relay("b", deadline + late);
        oldestRow.complete(Long.MAX_VALUE);
        pass(3_000);

        assertThat(loop.state()).isEqualTo(state);
    }

    @ParameterizedTest
    @CsvSource({"true, ''", "false, T"})
    void turnWaitsForAStoreThatFailsUnlessItsKindOptsOut(String awaitStore, String state) {
        loop.settings.put("await-store", awaitStore);
        oldestRow = failedFuture(new IllegalStateException());
        passDeadline();
        assertThat(loop.state()).isEqualTo(state);

        oldestRow = NO_ROW;
        pass(3_000);

        assertThat(loop.state()).isEqualTo("T");
    }

    @Test
    void outageEndsTheWaitForAStoreThatHangs() {
        loop.settings.put("await-store", "false");
        oldestRow = new CompletableFuture<>();
        passDeadline();
        assertThat(turns).isEmpty();

        when(committer.outage()).thenReturn("The store is away");
        pass(1_000);

        assertThat(turns).containsExactly("Ada");
    }
}
