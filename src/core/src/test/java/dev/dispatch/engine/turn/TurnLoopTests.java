package dev.dispatch.engine.turn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.protocol.RosterQuery.SweepReport;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.worker.Worker;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;
import org.springframework.boot.context.properties.bind.Binder;
import tools.jackson.databind.json.JsonMapper;

class TurnLoopTests {
    private static final UUID PROCESS = new UUID(0, 1);
    private static final Map<Integer, SweepReport> LOADED = Map.of(7, new SweepReport(1, 0, true));

    private final RosterClient client = mock(RosterClient.class, RETURNS_DEEP_STUBS);
    private boolean isSuspended;
    private Instant now = Instant.ofEpochSecond(1);
    private Worker<String> worker = (state, turn) -> state;

    /** A loop with one roster. Its turns run in the test's thread, which an error does not end. */
    private TurnLoop<String> loop(CompletionStage<Map<Integer, SweepReport>> sweep) {
        when(client.isWritable()).thenReturn(true);
        when(client.instances().process()).thenReturn(PROCESS);
        when(client.instances().processes()).thenReturn(Set.of(PROCESS));
        when(client.rosters().own()).thenReturn(Set.of(7));
        when(client.rosters().sweep(any())).thenReturn(sweep);
        WorkerSettings settings = new Binder().bindOrCreate("", WorkerSettings.class);
        StateCodec<String> codec =
                new StateCodec<>(JsonMapper.shared(), JsonMapper.shared().constructType(String.class));
        TurnLoop<String> loop = new TurnLoop<>(
                new WorkerKind<>("sites", () -> worker, codec, settings),
                client,
                () -> isSuspended,
                () -> now,
                task -> new FutureTask<>(task, null).run(),
                mock(),
                mock());
        loop.takeTurns();
        return loop;
    }

    private void run(TurnLoop<String> loop, int millis) {
        for (int passed = 0; passed < millis; passed += 100) {
            loop.step();
            now = now.plusMillis(100);
        }
    }

    /** What a loop asks of its only roster, after a sweep has reported this. */
    private WorkerRoster.@Nullable Request requestAfter(Map<Integer, SweepReport> sweep) {
        TurnLoop<String> loop = loop(CompletableFuture.completedStage(sweep));
        when(client.instances().processes())
                .thenReturn(Set.of(PROCESS, new UUID(0, 2)))
                .thenReturn(Set.of(PROCESS));

        loop.step();
        loop.step(); // repeats its exchange, as a process has gone

        ArgumentCaptor<WorkerRoster.Exchange> sent = ArgumentCaptor.captor();
        verify(client.rosters(), times(2)).exchange(eq(7), sent.capture());
        return sent.getValue().request();
    }

    @Test
    void sweepsDoNotPileUpWhileRostersAreSlow() {
        run(loop(new CompletableFuture<>()), 4_000);
        verify(client.rosters(), times(2)).sweep(any());
    }

    @Test
    void exchangeWithoutAnAnswerIsRepeated() {
        run(loop(CompletableFuture.completedStage(LOADED)), 35_000);
        verify(client.rosters(), times(2)).exchange(eq(7), any());
    }

    @Test
    void turnRunsAgainIfAnErrorEndsItsThread() {
        WorkerRoster roster = new WorkerRoster();
        WorkerRoster.Result ada = WorkerRoster.Result.ofNew("Ada", "\"new\"".getBytes(UTF_8), Deadline.planned(0, 1));
        roster.enlist(UUID.randomUUID(), WorkerRoster.Results.of(List.of(ada)), 0);
        when(client.instances().self().id()).thenReturn(PROCESS);
        when(client.rosters().exchange(eq(7), any()))
                .then(call -> CompletableFuture.completedStage(roster.exchange(call.getArgument(1))));
        worker = (state, turn) -> {
            worker = (again, second) -> "done";
            throw new IllegalStateException() {
                @Override
                public String getMessage() {
                    throw new OutOfMemoryError();
                }
            };
        };

        run(loop(CompletableFuture.completedStage(LOADED)), 3_000);

        assertThat(roster.living()).singleElement().returns(1, WorkerSnapshot::turns);
    }

    @Test
    void loadedRosterIsAskedForTurns() {
        assertThat(requestAfter(LOADED)).isEqualTo(new WorkerRoster.Request(Set.of(PROCESS), false, 2, false, false));
    }

    @Test
    void rosterThatIsNotLoadedIsAskedForNoTurns() {
        assertThat(requestAfter(Map.of())).isEqualTo(new WorkerRoster.Request(Set.of(PROCESS), false, 0, false, false));
    }

    @Test
    void suspendedCenterTakesNoTurnsAndTellsItsRostersThatItMayBeOutnumbered() {
        isSuspended = true;
        assertThat(requestAfter(LOADED)).isEqualTo(new WorkerRoster.Request(Set.of(PROCESS), true, 0, false, false));
    }
}
