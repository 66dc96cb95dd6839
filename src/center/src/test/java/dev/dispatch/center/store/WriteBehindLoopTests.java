package dev.dispatch.center.store;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anySet;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.center.superhero.registry.HeroCommand;
import dev.dispatch.center.superhero.roster.UnsavedChanges;
import dev.dispatch.grid.metrics.Meters;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.store.StoreLoop;
import dev.dispatch.grid.store.StoreStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** When the last save of a center gives up. The cluster has one roster, with more changes than fit into a batch. */
class WriteBehindLoopTests {
    private final HeroTable table = mock(RETURNS_MOCKS);
    private final Rosters heroes = mock();
    private final StoreStatus status = new StoreStatus(mock(Meters.class, RETURNS_MOCKS));
    private boolean othersStay;
    private long now;
    private final WriteBehindLoop loop = new WriteBehindLoop(
            table,
            heroes,
            false,
            () -> othersStay,
            status,
            Assertions::fail,
            InstantSource.fixed(Instant.EPOCH),
            () -> now);

    WriteBehindLoopTests() {
        when(heroes.all()).thenReturn(Set.of(0));
        when(heroes.submit(anySet(), any(HeroCommand.FindUnsaved.class)))
                .thenReturn(completedFuture(Map.of(0, new UnsavedChanges(0, 10, 14, false, false, List.of()))));
        when(heroes.submit(anyInt(), any(HeroCommand.MarkSaved.class))).then(call -> completedFuture(true));
        when(heroes.submit(anyInt(), any(RosterQuery.SelectWorkers.class))).then(call -> completedFuture(null));
        loop.serve(Map.of(HeroDatabase.KIND, heroes));
    }

    @Test
    void failedSaveOfAnotherCentersRosterIsRetriedUnlessACenterStays() {
        when(table.save(any())).thenThrow(new StoreException("The store is busy", false));

        assertThat(loop.step(true)).isEqualTo(StoreLoop.MIN_BACKOFF_MILLIS);
        assertThat(status.unsaved()).isEqualTo(14);

        othersStay = true;
        assertThat(loop.step(true)).isEqualTo(StoreLoop.DONE);
    }

    @Test
    void savedBatchRestartsTheTimeoutUnlessACenterStays() {
        when(heroes.own()).thenReturn(Set.of(0));
        now = 1;
        assertThat(loop.step(true)).isZero();

        othersStay = true;
        now = 2;
        assertThat(loop.step(true)).isZero();

        assertThat(loop).hasFieldOrPropertyWithValue("stopTimeoutFrom", 1L);
    }

    @Test
    void savedRosterOfAnotherCenterRestartsTheTimeoutUnlessItIsARetry() {
        when(table.save(any()))
                .thenReturn(Map.of())
                .thenThrow(new StoreException("The store is busy", false))
                .thenReturn(Map.of());

        for (now = 1; now <= 3; now++) {
            loop.step(true);
        }

        assertThat(loop).hasFieldOrPropertyWithValue("stopTimeoutFrom", 1L);
    }
}
