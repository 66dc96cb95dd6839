package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.roster.WorkerRoster;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutboxRelayTests {
    private static final RosterId ROSTER = new RosterId("mails", 0);

    private final WorkerRoster roster = WorkerRoster.stored(1);
    private long term = 1;
    private boolean isWritable = true;

    @ParameterizedTest
    @CsvSource({"1, true, 3", "2, true, 1", "1, false, 1"})
    void restOfAPageWaitsIfTheMandateEndsAfterItsFirstRow(long nextTerm, boolean staysWritable, int applied) {
        Rosters rosters = mock();
        doAnswer(call -> {
                    term = nextTerm;
                    isWritable = staysWritable;
                    return CompletableFuture.completedStage(
                            call.<RosterCommand<?>>getArgument(1).run(roster));
                })
                .when(rosters)
                .submit(anyInt(), any());
        OutboxRelay.Kind kind = mock();
        when(kind.rosters()).thenReturn(rosters);
        when(kind.term()).then(call -> term);
        when(kind.isWritable()).then(call -> isWritable);
        try (SimulatedTable table = new SimulatedTable()) {
            for (int id = 1; id <= 3; id++) {
                Result worker = Result.ofNew("Ada", new byte[] {'1'}, Deadline.planned(0, 1));
                table.commit(new OutboxRow(Integer.MIN_VALUE + id, ROSTER, OutboxRow.Operation.ENLIST, 0, worker));
            }
            Database database = table.connect(() -> {}, () -> {}, () -> Mandate.ALWAYS, false, false)
                    .database();

            new OutboxRelay(database, Map.of(ROSTER.kind(), kind), InstantSource.system())
                    .apply(Map.of(ROSTER, roster.unsaved(0)));
        }

        assertThat(roster.extras().receipts()).hasSize(applied);
    }

    @Test
    void cursorPassesWaitingRowsAndReturnsAfterAsManyOthers() {
        OutboxCursor cursor = new OutboxCursor();

        cursor.advance(500, 0, 500);
        cursor.advance(1_000, 0, 500);
        cursor.advance(1_500, 500, 0);
        assertThat(cursor.after()).isEqualTo(1_500);

        cursor.advance(2_000, 500, 0);
        assertThat(cursor.after()).isEqualTo(OutboxCursor.START);
    }
}
