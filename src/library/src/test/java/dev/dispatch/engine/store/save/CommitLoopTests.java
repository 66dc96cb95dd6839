package dev.dispatch.engine.store.save;

import static dev.dispatch.engine.cluster.FakeCluster.ROSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.FakeCluster;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.model.Mark;
import dev.dispatch.engine.model.RosterCheckpoint;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.engine.store.SimulatedRows;
import dev.dispatch.engine.store.SimulatedTable;
import dev.dispatch.grid.cluster.Meters;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.store.StoreLoop;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.ArgumentCaptor;
import org.springframework.util.ReflectionUtils;

/** Single steps of the loop, with one roster and a model of the database. */
class CommitLoopTests {

    private final FakeCluster cluster = new FakeCluster();
    private final SimulatedRows rows = new SimulatedRows();
    private final CommitStatus status =
            new CommitStatus(Meters.NONE, DispatchProperties.Acknowledge.PREFER_STORED, cluster::nanos);
    private final Relay relay = mock();
    private final CommitLoop loop = new CommitLoop(
            table(),
            relay,
            new CommitContext(
                    cluster.instances,
                    cluster.acknowledgments,
                    FakeCluster.unlimitedHeap(),
                    CrashCheck.NONE,
                    targets -> {}),
            status,
            ReflectionUtils::rethrowRuntimeException,
            () -> Instant.ofEpochMilli(cluster.millis),
            cluster::nanos);

    private boolean readsFail;
    private boolean writesFail;

    @BeforeEach
    void load() {
        when(relay.untilPass()).thenReturn(1_000L);
        loop.serve(Map.of(ROSTER.kind(), cluster.rosters));
        review();
        clearInvocations(relay);
    }

    @Test
    void lateRosterDoesNotHideAnOutage() {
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
    void lateRosterDoesNotHoldUpTheCheckForLostRows() {
        cluster.delayAnswersTo(RosterQuery.SelectWorkers.class);
        enlist("Ada");

        review();

        assertThat(cluster.received).hasAtLeastOneElementOfType(RosterQuery.SelectWorkers.class);
        assertThat(cluster.millis).isLessThan(2_500);
        assertThat(rows.workers).containsOnlyKeys("Ada");
    }

    @Test
    void relayDoesNotDependOnALateSummary() {
        makePassDue();
        cluster.delayAnswersTo(SaveCommand.Summarize.class);

        review();

        verify(relay).continuePass(eq(Map.of(ROSTER, rows.mark(ROSTER))), any());
    }

    @Test
    void workersOfWakeUpCallsShareAPageAndWaitForNoReview() {
        review();
        makePassDue();
        Set<WorkerId> workers = Set.of(new WorkerId(ROSTER, "Ada"), new WorkerId(ROSTER, "Bob"));

        workers.forEach(worker -> loop.requestRelay(List.of(worker)));
        loop.step(false);

        verify(relay).applyWorkers(eq(workers), eq(Map.of(ROSTER, rows.mark(ROSTER))), any());
        verify(relay, never()).requestPass();
        verify(relay, never()).continuePass(any(), any());
    }

    @Test
    void relayGetsTheMarkOfTheLastSaveWithoutAskingTheRoster() {
        enlist("Ada");
        review();
        review();
        cluster.received.clear();

        assertThat(marksForWakeUpCall()).containsEntry(ROSTER, rows.mark(ROSTER));
        assertThat(cluster.received).isEmpty();
    }

    @Test
    void relayGetsNoMarkFromBeforeTheLossOfAnInstance() {
        cluster.permit = Permit.granted(2, 2);

        assertThat(marksForWakeUpCall()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void relayLearnsOfTheSaveOfAnotherInstanceByAReviewOrARefusal(boolean isRefused) {
        enlist("Ada");
        RosterCheckpoint saved = Objects.requireNonNull(cluster.roster().checkpoint());
        rows.commit(0, Map.of(ROSTER, saved), 0);
        if (isRefused) {
            loop.requestSave(ROSTER.kind(), ROSTER.key());
            loop.step(false);
        } else {
            loop.requestReview();
        }
        cluster.roster().compare(saved.from(), saved.to(), 0);

        assertThat(marksForWakeUpCall()).containsEntry(ROSTER, saved.to());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 501})
    void wakeUpCallForNoOrTooManyWorkersBeginsAPass(int workers) {
        review();
        makePassDue();

        loop.requestRelay(Collections.nCopies(workers, new WorkerId(ROSTER, "Ada")));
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
        loop.requestRelay(List.of(new WorkerId(ROSTER, "Ada")));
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
        assertThat(loop.step(true)).isNotEqualTo(StoreLoop.DONE);

        rows.workers.clear();
        finishShutdown();

        assertThat(rows.workers).containsOnlyKeys("Ada", "Bob");
    }

    @Test
    void shutdownSavesCallsWhileItWaitsForARoster() {
        cluster.delayAnswersTo(SaveCommand.QueueDeferredChanges.class);
        enlist("Ada");
        loop.requestSave(ROSTER.kind(), ROSTER.key());

        assertThat(loop.step(true)).isNotEqualTo(StoreLoop.DONE);

        assertThat(rows.workers).containsOnlyKeys("Ada");
    }

    @Test
    void shutdownDoesNotWaitForChangesAfterItsStart() {
        enlist("Ada");
        loop.step(true);
        enlist("Bob");

        assertThat(loop.step(true)).isEqualTo(StoreLoop.DONE);
        assertThat(rows.workers).containsKey("Ada");
    }

    private Map<RosterId, Mark> marksForWakeUpCall() {
        loop.requestRelay(List.of(new WorkerId(ROSTER, "Ada")));
        loop.step(false);
        ArgumentCaptor<Map<RosterId, Mark>> marks = ArgumentCaptor.captor();
        verify(relay).applyWorkers(any(), marks.capture(), any());
        return marks.getValue();
    }

    private void makePassDue() {
        when(relay.untilPass()).thenReturn(0L);
    }

    private void enlist(String name) {
        assertThat(FakeCluster.enlistCommand(name).run(cluster.roster())).isOne();
    }

    private void review() {
        cluster.millis += 1_000;
        loop.step(false);
    }

    private void finishShutdown() {
        for (int steps = 0; loop.step(true) != StoreLoop.DONE; steps++) {
            assertThat(steps).isLessThan(10);
        }
    }

    private FencedTable table() {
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
            public Outcome commit(long epoch, Map<RosterId, RosterCheckpoint> checkpoints, long now) {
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
