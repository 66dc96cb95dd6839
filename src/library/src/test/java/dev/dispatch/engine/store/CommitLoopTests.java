package dev.dispatch.engine.store;

import static dev.dispatch.engine.cluster.shards.FakeCluster.PROCESS;
import static dev.dispatch.engine.cluster.shards.FakeCluster.SHARD;
import static dev.dispatch.engine.shard.worker.TurnResult.Outcome.COMPLETED;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.background.Meters;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.heap.HeapUsage;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.shards.FakeCluster;
import dev.dispatch.engine.shard.TestPolls;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.TurnResult;
import dev.dispatch.engine.shard.worker.TurnResults;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.store.outbox.ApplyOutbox;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.tables.SimulatedRows;
import dev.dispatch.engine.store.tables.SimulatedTable;
import dev.dispatch.settings.DispatchProperties;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.ArgumentCaptor;
import org.mockito.InOrder;
import org.springframework.util.ReflectionUtils;

/** Single steps of the loop, with one shard and a model of the database. */
class CommitLoopTests {

    private final FakeCluster cluster = new FakeCluster();
    private final SimulatedRows rows = new SimulatedRows();
    private final StoreStatus status =
            new StoreStatus(Meters.NONE, DispatchProperties.Acknowledge.PREFER_STORED, cluster::nanos);
    private final OutboxRelay relay = mock();
    private final InstantSource clock = () -> Instant.ofEpochMilli(cluster.millis);
    private CommitLoop loop = loop(relay);

    private int replicas = 1;
    private boolean readsFail;
    private boolean writesFail;

    @BeforeEach
    void load() {
        when(relay.untilPass()).thenReturn(1_000L);
        review();
        clearInvocations(relay);
    }

    @Test
    void idleShardIsNotPolledAndItsNextChangeIsSavedInTheNextReview() {
        review();
        review();
        cluster.received.clear();

        review();
        assertThat(cluster.received).doesNotHaveAnyElementsOfTypes(SaveCommand.Summarize.class);

        enlist("Ada");
        review();
        assertThat(rows.workers).containsOnlyKeys("Ada");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void idleShardThatHasVanishedIsLoadedAgainAndItsTurnLoopIsTold(boolean isNoticed) {
        enlist("Ada");
        review();
        review();
        clearInvocations(cluster.shards);
        cluster.entry.setValue(null);

        if (isNoticed) {
            loop.requestReview();
        } else {
            cluster.millis += 5_000;
        }
        review();

        assertThat(cluster.shard().size()).isOne();
        verify(cluster.shards).announceLoad();
    }

    @ParameterizedTest
    @CsvSource({"1, 590, true", "1, 610, true", "2, 590, true", "2, 610, false"})
    void attemptsWaitForTheStoreAfterALossWithoutBackupsOrSoonAfterAnother(int replicas, int seconds, boolean waits) {
        this.replicas = replicas;
        enlistDue("Ada");
        review();
        loseShard();
        assertThat(poll(TurnResults.of(List.of())).recordedAt() != 0).isEqualTo(replicas == 1);

        cluster.millis += seconds * 1_000L;
        loseShard();
        enlistDue("Bob");
        review();

        assertThat(poll(TurnResults.of(List.of())).recordedAt() != 0).isEqualTo(waits);
    }

    @Test
    void frequentTurnCountsAsUnsavedDuringAnOutage() {
        enlistDue("Ada");
        review();
        WorkerEntry.Attempt attempt =
                poll(TurnResults.of(List.of())).due().getFirst().entry().runningAttempt();
        readsFail = true;
        writesFail = true;
        review();
        assertThat(status.unsaved()).isZero();

        Deadline soon = Deadline.planned(cluster.millis + 4_000, 1);
        poll(TurnResults.of(List.of(new TurnResult(
                "Ada", attempt.token(), attempt.turnKey(), new byte[] {'2'}, soon, "", COMPLETED, 1, null, 0, null))));
        review();
        review();

        assertThat(status.unsaved()).isOne();
    }

    @Test
    void idleShardIsComparedInANewEpochAtOnce() {
        review();
        review();
        cluster.permit = Permit.granted(2, 2);

        review();

        assertThat(cluster.shard().summary().comparedIn()).isEqualTo(2);
    }

    @Test
    void lateVersionOfAnIdleShardIsDroppedByTheNextReview() {
        cluster.delayAnswersTo(SaveCommand.Summarize.class);
        loop.requestReview();
        loop.step(false); // drops the version
        cluster.deliverAnswers();
        cluster.delayAnswersTo(ShardQuery.IfCompared.class);
        assertThat(marksForWakeUpCall()).isEmpty();
        cluster.deliverAnswers();
        enlist("Ada");
        ShardCheckpoint saved = Objects.requireNonNull(cluster.shard().checkpoint());
        rows.commit(0, Map.of(SHARD, saved), 0);
        cluster.shard().compare(saved.from(), saved.to(), 0);
        for (int reviews = 0; reviews < 3; reviews++) {
            loop.requestReview();
            loop.step(false);
        }
        assertThat(marksForWakeUpCall()).containsEntry(SHARD, saved.from());

        review();

        assertThat(marksForWakeUpCall()).containsEntry(SHARD, saved.to());
    }

    @Test
    void lateShardDoesNotHideAnOutage() {
        enlist("Ada");
        writesFail = true;
        review();
        review();

        cluster.delayAnswersTo(SaveCommand.TakeCheckpoint.class);
        review();
        assertThat(status.outage()).isNotNull();

        writesFail = false;
        cluster.deliverAnswers();
        review();
        assertThat(status.outage()).isNull();
        assertThat(rows.workers).containsOnlyKeys("Ada");
    }

    @Test
    void nextStepSavesALateCheckpointWithoutAReview() {
        cluster.delayAnswersTo(SaveCommand.TakeCheckpoint.class);
        review();
        enlist("Ada");
        loop.requestSave(SHARD.kind(), SHARD.key());
        loop.step(false);

        cluster.deliverAnswers();
        loop.step(false);

        assertThat(rows.workers).containsOnlyKeys("Ada");
    }

    @Test
    void rowWithALateAnswerIsSentOnceAndDelaysNoOtherRow() {
        useRealRelay();
        cluster.delayAnswersTo(ApplyOutbox.class);
        commitRow("Ada");
        cluster.delayAnswersTo(SaveCommand.TakeCheckpoint.class);
        review();

        commitRow("Bob");
        assertThat(cluster.shard().find("Bob")).isNotNull();
        cluster.deliverOldestAnswer();
        review();
        cluster.deliverAnswers();
        review();
        review();

        assertThat(sentNames()).containsOnlyOnce("Ada");
        assertThat(rows.outbox).isEmpty();
    }

    @Test
    void laterRowsOfAWorkerFollowAfterASaveEvenIfAnAnswerNeverComes() {
        useRealRelay();
        cluster.delayAnswersTo(ApplyOutbox.class);
        commitRow("Ada");
        commitRow("Ada");

        review();
        review();

        assertThat(sentNames()).containsExactly("Ada", "Ada");
        assertThat(rows.outbox).isEmpty();
    }

    @Test
    void rowIsSentAgainIfItsLateAnswerRefusesIt() {
        OutboxRelay.Kind kind = useRealRelay();
        when(kind.reserveForRow(anyLong())).thenReturn(false, true);
        cluster.delayAnswersTo(ApplyOutbox.class);
        commitRow("Ada");

        cluster.deliverAnswers();
        review();

        assertThat(cluster.shard().find("Ada")).isNotNull();
    }

    @Test
    void lateShardDoesNotHoldUpTheCheckForLostRows() {
        cluster.delayAnswersTo(ShardQuery.FindHits.class);
        enlist("Ada");

        review();

        assertThat(cluster.received).hasAtLeastOneElementOfType(ShardQuery.FindHits.class);
        assertThat(cluster.millis).isLessThan(2_500);
        assertThat(rows.workers).containsOnlyKeys("Ada");
    }

    @Test
    void relayDoesNotDependOnALateSummary() {
        makePassDue();
        cluster.delayAnswersTo(SaveCommand.Summarize.class);

        review();

        verify(relay).continuePass(eq(Map.of(SHARD, rows.version(SHARD))), any());
    }

    @Test
    void workersOfWakeUpCallsShareAPageAndWaitForNoReview() {
        review();
        makePassDue();
        Set<WorkerId> workers = Set.of(new WorkerId(SHARD, "Ada"), new WorkerId(SHARD, "Bob"));

        workers.forEach(worker -> loop.requestRelay(List.of(worker)));
        loop.step(false);

        verify(relay).applyWorkers(eq(workers), eq(Map.of(SHARD, rows.version(SHARD))), any());
        verify(relay, never()).requestPass();
        verify(relay, never()).continuePass(any(), any());
    }

    @Test
    void workerOfASingleCommitGoesBeforeBatchesThatOverflow() {
        review();
        WorkerId paid = new WorkerId(SHARD, "Paid");
        WorkerId placed = new WorkerId(SHARD, "Placed");

        loop.requestRelay(Collections.nCopies(1_000, placed));
        loop.requestRelay(List.of(paid));
        loop.step(false);

        InOrder order = inOrder(relay);
        order.verify(relay).applyWorkers(eq(Set.of(paid)), any(), any());
        order.verify(relay).applyWorkers(eq(Set.of(placed)), any(), any());
    }

    @Test
    void relayGetsTheVersionOfTheLastSaveWithoutAskingTheShard() {
        enlist("Ada");
        review();
        review();
        cluster.received.clear();

        assertThat(marksForWakeUpCall()).containsEntry(SHARD, rows.version(SHARD));
        assertThat(cluster.received).isEmpty();
    }

    @Test
    void relayGetsNoVersionFromBeforeTheLossOfAnInstance() {
        cluster.permit = Permit.granted(2, 2);

        assertThat(marksForWakeUpCall()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void relayLearnsOfTheSaveOfAnotherInstanceByAReviewOrARefusal(boolean isRefused) {
        enlist("Ada");
        ShardCheckpoint saved = Objects.requireNonNull(cluster.shard().checkpoint());
        rows.commit(0, Map.of(SHARD, saved), 0);
        if (isRefused) {
            loop.requestSave(SHARD.kind(), SHARD.key());
            loop.step(false);
        } else {
            loop.requestReview();
        }
        cluster.shard().compare(saved.from(), saved.to(), 0);

        assertThat(marksForWakeUpCall()).containsEntry(SHARD, saved.to());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 501})
    void wakeUpCallForNoOrTooManyWorkersBeginsAPass(int workers) {
        review();
        makePassDue();

        loop.requestRelay(Collections.nCopies(workers, new WorkerId(SHARD, "Ada")));
        loop.step(false);

        verify(relay).requestPass();
        verify(relay).continuePass(any(), any());
    }

    @Test
    void earlyReviewKeepsTheTimeOfTheNextPass() {
        when(relay.untilPass()).thenReturn(150L);
        review();

        loop.requestReview();

        assertThat(loop.step(false)).isLessThanOrEqualTo(151);
        verify(relay, never()).continuePass(any(), any());
    }

    @Test
    void passFindsTheWorkersOfAFailedRead() {
        when(relay.applyWorkers(any(), any(), any())).thenThrow(new StoreException("No connection", false));
        review();
        makePassDue();
        loop.requestRelay(List.of(new WorkerId(SHARD, "Ada")));
        loop.step(false);

        loop.step(false);

        verify(relay).requestPass();
        verify(relay).continuePass(any(), any());
    }

    @Test
    void instanceThatMayNotActNoticesTheEndOfAnOutage() {
        enlist("Ada");
        writesFail = true;
        review();
        readsFail = true;
        cluster.permit = Permit.denied("Cut off");
        review();
        assertThat(status.outage()).isNotNull();

        readsFail = writesFail = false;
        review();

        assertThat(status.outage()).isNull();
        assertThat(status.failure()).isNull();
        assertThat(rows.workers).isEmpty();
    }

    @Test
    void readsOfAnInstanceThatMayNotActDoNotEndAnOutageOfWrites() {
        enlist("Ada");
        writesFail = true;
        review();
        review();

        cluster.permit = Permit.denied("Cut off");
        review();

        assertThat(status.outage()).isNotNull();
    }

    @Test
    void shutdownSavesAgainIfTheStoreLosesRowsMeanwhile() {
        enlist("Ada");
        review();
        enlist("Bob");
        assertThat(loop.step(true)).isNotEqualTo(CommitLoop.DONE);

        rows.workers.clear();
        finishShutdown();

        assertThat(rows.workers).containsOnlyKeys("Ada", "Bob");
    }

    @Test
    void shutdownSavesCallsWhileItWaitsForAShard() {
        cluster.delayAnswersTo(SaveCommand.QueueDeferredChanges.class);
        enlist("Ada");
        loop.requestSave(SHARD.kind(), SHARD.key());

        assertThat(loop.step(true)).isNotEqualTo(CommitLoop.DONE);

        assertThat(rows.workers).containsOnlyKeys("Ada");
    }

    @Test
    void shutdownThatBeginsAgainTakesNoTargetFromALateAnswer() {
        enlist("Ada");
        review();
        cluster.delayAnswersTo(SaveCommand.QueueDeferredChanges.class);
        loop.step(true);
        cluster.deliverAnswers();
        enlist("Bob");

        rows.workers.clear();
        cluster.received.clear();
        loop.step(true);

        assertThat(cluster.received).hasAtLeastOneElementOfType(SaveCommand.QueueDeferredChanges.class);
        finishShutdown();
        assertThat(rows.workers).containsOnlyKeys("Ada", "Bob");
    }

    @Test
    void relayGetsTheVersionThatAComparisonHasFound() {
        enlist("Ada");
        ShardCheckpoint saved = Objects.requireNonNull(cluster.shard().checkpoint());
        rows.commit(0, Map.of(SHARD, saved), 0);
        assertThat(marksForWakeUpCall()).containsEntry(SHARD, saved.from());
        clearInvocations(relay);

        cluster.millis += 5_000;
        cluster.delayAnswersTo(SaveCommand.TakeCheckpoint.class);
        review();

        assertThat(marksForWakeUpCall()).containsEntry(SHARD, saved.to());
    }

    @Test
    void shutdownDoesNotWaitForChangesAfterItsStart() {
        enlist("Ada");
        loop.step(true);
        enlist("Bob");

        assertThat(loop.step(true)).isEqualTo(CommitLoop.DONE);
        assertThat(rows.workers).containsKey("Ada");
    }

    private Map<ShardId, ShardVersion> marksForWakeUpCall() {
        loop.requestRelay(List.of(new WorkerId(SHARD, "Ada")));
        loop.step(false);
        ArgumentCaptor<Map<ShardId, ShardVersion>> versions = ArgumentCaptor.captor();
        verify(relay, atLeastOnce()).applyWorkers(any(), versions.capture(), any());
        return versions.getValue();
    }

    private CommitLoop loop(OutboxRelay outbox) {
        CommitLoop created = new CommitLoop(
                table(),
                outbox,
                cluster.instances,
                cluster.acknowledgments,
                new HeapBudget(() -> completedFuture(new HeapUsage(Map.of(), List.of(), replicas)), () -> 0),
                CrashCheck.NONE,
                targets -> {},
                status,
                ReflectionUtils::rethrowRuntimeException,
                clock,
                cluster::nanos);
        created.serve(Map.of(SHARD.kind(), cluster.shards));
        return created;
    }

    private OutboxRelay.Kind useRealRelay() {
        OutboxRelay.Kind kind = mock();
        when(kind.isWritable()).thenReturn(true);
        when(kind.reserveForRow(anyLong())).thenReturn(true);
        loop = loop(table().relay(Map.of(SHARD.kind(), kind), clock, cluster::nanos));
        review();
        return kind;
    }

    /** Enlists a worker by the outbox, and takes the step of its wake-up call. */
    private void commitRow(String name) {
        NewWorker worker = new NewWorker(name, new byte[] {'1'}, Deadline.planned(0, 1));
        OutboxRow row = new OutboxRow(rows.nextOutboxId(), SHARD, OutboxRow.Operation.ENLIST, 1, name, worker, null);
        rows.outbox.put(row.id(), row);
        loop.requestRelay(List.of(row.workerId()));
        loop.step(false);
    }

    private Stream<String> sentNames() {
        return cluster.received.stream()
                .filter(ApplyOutbox.class::isInstance)
                .flatMap(command -> ((ApplyOutbox) command).changes().stream())
                .map(change -> change.row().receipt().name());
    }

    private void makePassDue() {
        when(relay.untilPass()).thenReturn(0L);
    }

    private void enlist(String name) {
        assertThat(FakeCluster.enlistCommand(name).run(cluster.shard(), 1)).isOne();
    }

    private void enlistDue(String name) {
        NewWorker worker = new NewWorker(name, new byte[] {'1'}, Deadline.planned(cluster.millis, 1));
        assertThat(cluster.shard().commands().enlist(UUID.randomUUID(), NewWorkers.of(List.of(worker)), cluster.millis))
                .isOne();
    }

    private void loseShard() {
        cluster.entry.setValue(null);
        loop.requestReview();
        review();
        review();
    }

    private Poll.Answer poll(TurnResults results) {
        Poll.Request request = TestPolls.request(Set.of(PROCESS), 10);
        long firstToken = cluster.millis;
        Poll poll = TestPolls.of(
                PROCESS, cluster.millis, "web-1", request, firstToken, results, new long[0], cluster.permit.epoch());
        return cluster.shard().poll(poll, mock());
    }

    private void review() {
        cluster.millis += 1_000;
        loop.step(false);
    }

    private void finishShutdown() {
        for (int steps = 0; loop.step(true) != CommitLoop.DONE; steps++) {
            assertThat(steps).isLessThan(10);
        }
    }

    private SimulatedTable table() {
        SimulatedRows.Connection connection = new SimulatedRows.Connection() {
            @Override
            public <T> T read(Function<SimulatedRows, T> transaction) {
                return execute(transaction, readsFail);
            }

            @Override
            public <T> T write(Function<SimulatedRows, T> transaction) {
                return execute(transaction, writesFail);
            }
        };
        return new SimulatedTable(connection) {
            @Override
            public Outcome commit(long epoch, Map<ShardId, ShardCheckpoint> checkpoints, long now) {
                return connection.write(stored -> stored.commit(epoch, checkpoints, now));
            }
        };
    }

    private <T> T execute(Function<SimulatedRows, T> transaction, boolean fails) {
        if (fails) {
            throw new StoreException("The store is away", false);
        }
        return transaction.apply(rows);
    }
}
