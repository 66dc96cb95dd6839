package dev.dispatch.engine.cluster.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.protocol.UpdateCommand;
import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.query.Order;
import dev.dispatch.engine.shard.query.Search;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.save.Acknowledgment;
import dev.dispatch.engine.shard.save.RejectedWorker;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.StateChange;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.testing.TestSettings;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a call returns or fails, and what it says then. The tests play the part of the commit loop. */
class ReplicatingClientTests {

    private final FakeCluster cluster = new FakeCluster();
    private @Nullable String outage;

    ReplicatingClientTests() {
        Committer committer = mock();
        when(committer.instances()).thenReturn(cluster.instances);
        when(committer.outage()).then(call -> outage);
        cluster.setCommitter(committer);
        load(1);
    }

    @Test
    void callReturnsOnlyAfterItsSaveAndRunsOnceAlthoughItIsRepeated() {
        at(3_000, this::save);

        assertThat(enlist("stored")).isOne();

        assertThat(cluster.millis).isEqualTo(3_000);
        assertThat(cluster.received).hasSizeGreaterThan(2);
    }

    @Test
    void changeOfSeveralShardsOutlastsTheTimeoutWhileTheirSavesMakeProgress() {
        Map<Integer, ShardCommand<Integer>> commands =
                Map.of(0, FakeCluster.enlistCommand("Ada"), 1, FakeCluster.enlistCommand("Bob"));
        List<Object> receivedInTime = new ArrayList<>();
        cluster.duringWait = () -> {
            List<Acknowledgment> waiting =
                    Objects.requireNonNull(cluster.shard().checkpoint()).acknowledgments();
            if (cluster.millis >= 16_000) {
                cluster.acknowledgments.receive(waiting);
            } else if (cluster.millis >= 11_000 && receivedInTime.isEmpty()) {
                receivedInTime.addAll(cluster.received);
            } else if (cluster.millis >= 8_000) {
                cluster.acknowledgments.receive(waiting.subList(0, 1));
            }
        };

        assertThat(client("stored", cluster.acknowledgments).change(commands)).isEqualTo(2);

        assertThat(cluster.millis).isGreaterThanOrEqualTo(16_000);
        assertThat(cluster.received).as("no copy follows after the timeout").hasSameSizeAs(receivedInTime);
    }

    @Test
    void lateScanIsSentAgainOnlyIfItsShardHasMoved() {
        when(cluster.shards.ownerName(anyInt())).then(_ -> cluster.millis < 5_000 ? "first" : "second");
        cluster.delayAnswersTo(ShardQuery.FindHits.class);
        List<Integer> copies = new ArrayList<>();
        cluster.duringWait = () -> {
            copies.add(cluster.received.size());
            if (cluster.millis >= 8_000) {
                cluster.deliverAnswers();
            }
        };

        client("stored", cluster.acknowledgments)
                .query(Set.of(0), new ShardQuery.FindHits(new Search(Selection.ALL, Order.BY_NAME)));

        assertThat(copies).as("after 2, 4, 6 and 8 s").containsExactly(1, 1, 1, 2);
    }

    @Test
    void callWithMemoryWaitsForNoSave() {
        assertThat(enlist("memory")).isOne();
        assertThat(cluster.millis).isZero();
    }

    @Test
    void storedRefusesACallInAKnownOutage() {
        outage = "The store is away";

        assertFails("stored", "The store is away; the call is refused");
        assertThat(cluster.shard().size()).isZero();
    }

    @Test
    void callThatDiscoversAnOutageSaysThatItHasRun() {
        at(100, () -> outage = "The store is away");

        assertFails(
                "stored",
                "The store is away; this call has already run in memory and may still be saved, so the change may or may not have been made");
        assertThat(cluster.shard().size()).isOne();
    }

    @Test
    void preferStoredReturnsInAnOutageOnlyOnceAllInstancesAnswer() {
        outage = "The store is away";
        cluster.othersAnswerPings = false;
        at(1_000, () -> cluster.othersAnswerPings = true);

        assertThat(enlist("prefer-stored")).isOne();
        assertThat(cluster.millis).isGreaterThanOrEqualTo(1_000);
    }

    @Test
    void callDoesNotRunAgainOnAReloadedShard() {
        at(100, () -> load(2));

        assertFails("stored", "The workers were loaded again from the store; the change may or may not have been made");
        assertThat(cluster.shard().size()).isZero();
    }

    @Test
    void callGivesUpIfNoSaveFollows() {
        assertFails("stored", "The store has not confirmed the change in time; this call has already run");
    }

    @Test
    void waitingCallFailsWhenThePermitIsDenied() {
        at(100, () -> cluster.permit = Permit.denied("Evicted"));

        assertFails("stored", "Evicted; ");
        assertThat(cluster.millis).isEqualTo(100);
    }

    @Test
    void callFailsIfTheStoreRejectsItsWorker() {
        at(100, () -> save(new RejectedWorker("Ada", "too long")));

        assertFails("prefer-stored", "The store rejects Ada (too long); the change is made, but only in memory");
    }

    @Test
    void queryThatFailsAtOnceAgainAndAgainTimesOut() {
        doReturn(CompletableFuture.failedFuture(new IndeterminateOperationStateException("Gone")))
                .when(cluster.shards)
                .submit(anyInt(), any());

        assertThatThrownBy(() -> client("memory", null).lookUp("Ada"))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("did not answer in time");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void staleBackupDoesNotMakeAnUpdateThatTheOwnerHasRefused(boolean hasStore) {
        enlist("memory");
        Shard backup = cluster.shard();
        load(1);
        enlist("memory");
        WorkerSnapshot read = Objects.requireNonNull(backup.find("Ada"));
        var _ = update(read).run(cluster.shard(), 2); // the backup misses this change

        CommandHandler.UpdateResult answer = hasStore
                ? call("stored", update(read))
                : client("memory", null)
                        .execute(Map.of(FakeCluster.SHARD.key(), update(read)))
                        .getFirst();

        assertThat(answer).isEqualTo(CommandHandler.UpdateResult.OUTDATED);
        @SuppressWarnings("unchecked") // all operations are on shards
        var sent = (EntryProcessor<Integer, Shard, ?>) cluster.received.get(cluster.received.size() - 1);
        Objects.requireNonNull(sent.getBackupProcessor()).process(Map.entry(0, backup));

        assertThat(backup.find("Ada")).isEqualTo(read);
    }

    private static UpdateCommand update(WorkerSnapshot read) {
        return new UpdateCommand.UpdateWorker(
                UUID.randomUUID(),
                read.name(),
                read.enlistedAt(),
                read.entry().revision(),
                new byte[] {'2'},
                StateChange.OTHER_TURN,
                new Deadline(5, 1, 5));
    }

    private int enlist(String acknowledge) {
        return call(acknowledge, FakeCluster.enlistCommand("Ada"));
    }

    @Test
    void readOfAWatchFailsInsteadOfTakingAWorkerForAbsent() {
        when(cluster.shards.areStored()).thenReturn(true);
        assertThat(findOnce()).isCompletedWithValue(Search.Result.NONE);

        cluster.permit = Permit.PENDING;
        assertThat(findOnce()).as("without a permit").isCompletedExceptionally();
        cluster.permit = Permit.granted(2, 2);
        assertThat(findOnce()).as("before the shard is compared").isCompletedExceptionally();
        cluster.permit = Permit.ALWAYS;
        cluster.entry.setValue(null);
        assertThat(findOnce()).as("before the shard is loaded").isCompletedExceptionally();
    }

    @Test
    void readOfAWatchFailsIfItsAnswerIsLost() {
        cluster.delayAnswersTo(ShardQuery.FindWorkers.class);

        assertThat(findOnce()).isCompletedExceptionally();
    }

    private CompletableFuture<Search.Result> findOnce() {
        return client("memory", null).queryOnce(FakeCluster.SHARD.key(), new ShardQuery.FindWorkers(List.of("Ada")));
    }

    private <A> A call(String acknowledge, ShardCommand<A> command) {
        return client(acknowledge, cluster.acknowledgments)
                .execute(Map.of(FakeCluster.SHARD.key(), command))
                .getFirst();
    }

    private ReplicatingClient client(String acknowledge, @Nullable Acknowledgments saves) {
        DispatchProperties properties =
                TestSettings.of("dispatch.store.acknowledge=" + acknowledge, "dispatch.store.file=unused");
        return new ReplicatingClient(
                FakeCluster.SHARD.kind(),
                cluster.shards,
                cluster.instances,
                properties,
                saves,
                cluster::nanos,
                cluster::park);
    }

    private void assertFails(String acknowledge, String message) {
        assertThatThrownBy(() -> enlist(acknowledge))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageStartingWith(message);
    }

    private void at(long millis, Runnable event) {
        cluster.duringWait = () -> {
            if (cluster.millis >= millis) {
                cluster.duringWait = () -> {};
                event.run();
            }
        };
    }

    private void load(long id) {
        cluster.entry.setValue(Shard.stored(ShardVersion.NONE, id));
        save();
    }

    private void save(RejectedWorker... rejections) {
        ShardCheckpoint saved =
                Objects.requireNonNull(new SaveCommand.TakeCheckpoint(List.of(rejections)).run(cluster.shard()));
        cluster.shard().compare(saved.from(), saved.to(), 0);
        cluster.acknowledgments.receive(saved.acknowledgments());
    }
}
