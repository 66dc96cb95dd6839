package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.dispatch.registry.RosterClient;
import dev.dispatch.registry.protocol.RosterQuery.SweepReport;
import dev.dispatch.roster.Tasks;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;
import org.springframework.boot.context.properties.bind.Binder;

class TurnLoopTests {
    private static final UUID PROCESS = new UUID(0, 1);
    private static final Map<Integer, SweepReport> LOADED = Map.of(7, new SweepReport(1, 0, true));

    private final RosterClient client = mock(RosterClient.class, RETURNS_DEEP_STUBS);
    private boolean isSuspended;

    /** What a loop asks of its only roster, after a sweep has reported this. */
    private Tasks.@Nullable Request requestAfter(Map<Integer, SweepReport> sweep) {
        when(client.isWritable()).thenReturn(true);
        when(client.centers().process()).thenReturn(PROCESS);
        when(client.centers().processes())
                .thenReturn(Set.of(PROCESS, new UUID(0, 2)))
                .thenReturn(Set.of(PROCESS));
        when(client.rosters().own()).thenReturn(Set.of(7));
        when(client.rosters().sweep(any())).thenReturn(CompletableFuture.completedStage(sweep));
        WorkerSettings settings = new Binder().bindOrCreate("", WorkerSettings.class);
        WorkerKind<String> kind = new WorkerKind<>("sites", () -> (state, turn) -> state, mock(), settings);
        TurnLoop<String> loop = new TurnLoop<>(
                kind, client, () -> isSuspended, () -> Instant.ofEpochSecond(1), Runnable::run, mock(), mock());

        loop.takeTurns();
        loop.step();
        loop.step(); // repeats its exchange, as a process has gone

        ArgumentCaptor<Tasks.Exchange> sent = ArgumentCaptor.captor();
        verify(client.rosters(), times(2)).exchange(eq(7), sent.capture());
        return sent.getValue().request();
    }

    @Test
    void loadedRosterIsAskedForTurns() {
        assertThat(requestAfter(LOADED)).isEqualTo(new Tasks.Request(Set.of(PROCESS), false, 2, false, false));
    }

    @Test
    void rosterThatIsNotLoadedIsAskedForNoTurns() {
        assertThat(requestAfter(Map.of())).isEqualTo(new Tasks.Request(Set.of(PROCESS), false, 0, false, false));
    }

    @Test
    void suspendedCenterTakesNoTurnsAndTellsItsRostersThatItMayBeOutnumbered() {
        isSuspended = true;
        assertThat(requestAfter(LOADED)).isEqualTo(new Tasks.Request(Set.of(PROCESS), true, 0, false, false));
    }
}
