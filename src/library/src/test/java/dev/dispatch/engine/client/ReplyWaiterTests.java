package dev.dispatch.engine.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.protocol.MessageCommand.CallProgress;
import dev.dispatch.engine.cluster.shards.FakeCluster;
import dev.dispatch.engine.cluster.shards.ReplicatingClient;
import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.save.Acknowledgment;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.testing.TestSettings;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * When a caller trusts a reply, and when it gives up. The tests play the part of the shard, and waits take no real
 * time.
 */
class ReplyWaiterTests {
    private final FakeCluster cluster = new FakeCluster();
    private final ShardClient shards = mock();
    private final Message.Caller caller = new Message.Caller(FakeCluster.PROCESS, 1);
    private final Message message = new Message(UUID.randomUUID(), "Ada", "Note", new byte[0], null, 0, null, caller);
    private final Reply success = new Reply(message.id(), "Ada", caller, 1, new byte[0], "", 0);
    private final Reply failure = new Reply(message.id(), "Ada", caller, 2, null, "No ink", 0);

    private Reply call(Acknowledgment... pushed) {
        ReplicatingClient client = new ReplicatingClient(
                FakeCluster.SHARD.kind(),
                cluster.shards,
                cluster.instances,
                TestSettings.of(),
                null,
                cluster::nanos,
                cluster::park);
        return new ReplyWaiter(shards, client, cluster.acknowledgments, cluster::newFuture)
                .await(
                        given -> {
                            cluster.acknowledgments.receive(List.of(pushed));
                            return message;
                        },
                        Duration.ofSeconds(3),
                        CallerLimit.Wait.NONE);
    }

    private void pollFinds(@Nullable Reply reply, boolean isWaiting) {
        when(shards.query(any(), any())).thenReturn(Map.of(0, new CallProgress(reply, isWaiting, false)));
    }

    private void assertGivesUp(String reason, Acknowledgment... pushed) {
        assertThatThrownBy(() -> call(pushed))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining(reason)
                .hasMessageEndingWith("the message may still be handled");
    }

    @Test
    void storedSuccessNeedsNoFurtherRequest() {
        assertThat(call(Acknowledgment.of(success, true))).isSameAs(success);
        verifyNoInteractions(shards);
    }

    @Test
    void replyThatAFailoverHasUndoneGivesWayToTheNextOne() {
        pollFinds(failure, false);
        when(shards.change(any(String.class), any())).thenReturn(false, true);
        assertThat(call(Acknowledgment.of(success, false))).isSameAs(failure);
    }

    @Test
    void repliesWhoseClaimsFailAreNoOutcomes() {
        when(shards.change(any(String.class), any()))
                .thenThrow(new WorkersUnavailableException("The store is away", null));
        assertGivesUp("cannot confirm the failure (No ink)", Acknowledgment.of(failure, true));
        pollFinds(success, false);
        assertGivesUp("cannot confirm the success");
    }

    @Test
    void callTimesOut() {
        pollFinds(null, true);
        assertGivesUp("timed out after 3 s");
        assertThat(cluster.millis).isEqualTo(3_000);
    }

    @Test
    void callEndsWhenItsShardHasForgottenIt() {
        pollFinds(null, false);
        assertGivesUp("lost track");
    }

    @Test
    void callEndsWhenItsInstanceStops() {
        when(shards.query(any(), any())).thenThrow(new WorkersUnavailableException("Stopping", null));
        assertGivesUp("this instance is stopping");
    }

    @Test
    void interruptEndsTheCallAndStaysSet() {
        cluster.duringWait = Thread.currentThread()::interrupt;
        try {
            assertGivesUp("interrupted");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
