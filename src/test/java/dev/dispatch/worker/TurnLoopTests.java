package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.dispatch.registry.RosterClient;
import dev.dispatch.roster.Tasks;
import java.time.Instant;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;
import org.springframework.boot.context.properties.bind.Binder;

class TurnLoopTests {
    private static final UUID PROCESS = new UUID(0, 1);

    @Test
    void suspendedCenterTakesNoTurnsAndTellsItsRostersThatItMayBeOutnumbered() {
        RosterClient client = mock(RosterClient.class, RETURNS_DEEP_STUBS);
        when(client.isWritable()).thenReturn(true);
        when(client.centers().process()).thenReturn(PROCESS);
        when(client.centers().processes()).thenReturn(Set.of(PROCESS));
        when(client.rosters().own()).thenReturn(Set.of(7));
        WorkerSettings settings = new Binder().bindOrCreate("", WorkerSettings.class);
        WorkerKind<String> kind = new WorkerKind<>("sites", () -> (state, turn) -> state, mock(), settings);

        new TurnLoop<>(kind, client, () -> true, () -> Instant.ofEpochSecond(1), Runnable::run, mock(), mock()).step();

        ArgumentCaptor<Tasks.Exchange> sent = ArgumentCaptor.captor();
        verify(client.rosters()).exchange(eq(7), sent.capture());
        assertThat(sent.getValue().request()).isEqualTo(new Tasks.Request(Set.of(PROCESS), true, 0, false, false));
    }
}
