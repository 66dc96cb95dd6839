package dev.dispatch.engine.save;

import static dev.dispatch.engine.store.Checkpoints.numbered;
import static dev.dispatch.engine.store.Checkpoints.workers;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Saves that are written behind, in batches of ten rows. */
class WriteBehindRostersTests {
    private final WriteBehindTable table = mock();
    private final Rosters heroes = mock();
    private final ServedRosters kinds = new ServedRosters();
    private final WriteBehindRosters rosters =
            new WriteBehindRosters(table, kinds, mock(), InstantSource.fixed(Instant.EPOCH), () -> {});

    /** Of the two rosters. */
    private final long[] changed = new long[2];

    private final long[] saved = new long[2];

    WriteBehindRostersTests() {
        kinds.serve(Map.of("", heroes));
        when(table.batchSize()).thenReturn(10);
        when(heroes.own()).thenReturn(Set.of(0, 1));
        when(heroes.findUnsaved(any(), anyInt()))
                .then(call -> completedFuture(call.<Set<Integer>>getArgument(0).stream()
                        .collect(Collectors.toMap(key -> key, key -> unsaved(key, call.getArgument(1))))));
        when(heroes.markSaved(anyInt(), anyLong(), anyBoolean())).then(call -> {
            int key = call.getArgument(0);
            saved[key] = Math.max(saved[key], call.<Long>getArgument(1));
            return completedFuture(true);
        });
    }

    private UnsavedChanges unsaved(int key, int limit) {
        int rows = (int) Math.min(limit, changed[key] - saved[key]);
        return new UnsavedChanges(saved[key], saved[key] + rows, changed[key], false, false, workers(numbered(rows)));
    }

    private boolean saveNext(boolean isLate) {
        return rosters.saveNext(rosters.findUnsaved(kinds.own(), 0), () -> isLate);
    }

    @Test
    void backlogIsSavedInBatches() {
        changed[0] = 14;

        assertThat(saveNext(false)).isTrue();
        assertThat(saved).containsExactly(10, 0);
        assertThat(saveNext(false)).isFalse();
        assertThat(saved).containsExactly(14, 0);
    }

    @Test
    void rostersTakeTurnsWhenASaveIsLate() {
        changed[0] = 24;
        changed[1] = 1;

        assertThat(saveNext(true)).isTrue();
        assertThat(saved).containsExactly(10, 0);
        saveNext(true);
        assertThat(saved).containsExactly(10, 1);
    }

    @Test
    void rosterThatHasOverflowedIsSavedWhole() {
        RosterId id = new RosterId("", 0);
        UnsavedChanges overflowed = new UnsavedChanges(0, 9, 9, true, true, List.of());
        List<WorkerSnapshot> living = workers("Ada");
        Roster copy = mock();
        when(copy.unsaved(anyInt())).thenReturn(overflowed);
        when(copy.living()).thenReturn(living);
        when(heroes.copy(0)).thenReturn(copy);

        rosters.saveNext(Map.of(id, overflowed), () -> false);

        verify(table).save(Map.of(id, living));
        verify(table).endMissing(id, Map.of("Ada", living.get(0).enlistedAt()), 0);
        verify(heroes).markSaved(0, 9, true);
    }
}
