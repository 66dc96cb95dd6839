package dev.dispatch.center.store;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anySet;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.dispatch.center.superhero.registry.HeroCommand;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.center.superhero.roster.UnsavedChanges;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Saves that are written behind, in batches of ten rows. */
class WriteBehindRostersTests {
    private static final UUID HOME = new UUID(0, 1);

    private record State() {}

    private final HeroTable table = mock();
    private final Rosters heroes = mock();

    private final WriteBehindRosters rosters =
            new WriteBehindRosters(table, heroes, mock(), InstantSource.fixed(Instant.EPOCH), () -> {});

    /** Of the two rosters. */
    private final long[] changed = new long[2];

    private final long[] saved = new long[2];

    WriteBehindRostersTests() {

        when(heroes.localInstanceId()).thenReturn(HOME);
        when(table.batchSize()).thenReturn(10);

        when(heroes.submit(anySet(), any(HeroCommand.FindUnsaved.class)))
                .then(call -> completedFuture(call.<Set<Integer>>getArgument(0).stream()
                        .collect(Collectors.toMap(
                                key -> key,
                                key -> unsaved(
                                        key,
                                        call.<HeroCommand.FindUnsaved>getArgument(1)
                                                .limit())))));
        when(heroes.submit(anyInt(), any(HeroCommand.MarkSaved.class))).then(call -> {
            int key = call.getArgument(0);
            saved[key] = Math.max(
                    saved[key], call.<HeroCommand.MarkSaved>getArgument(1).position());
            return completedFuture(true);
        });
    }

    private UnsavedChanges unsaved(int key, int limit) {
        int rows = (int) Math.min(limit, changed[key] - saved[key]);
        return new UnsavedChanges(saved[key], saved[key] + rows, changed[key], false, false, numbered(rows));
    }

    private static List<WorkerSnapshot> numbered(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new WorkerSnapshot("Hero " + number, new State(), 1, 0, 1, 0, null))
                .toList();
    }

    private boolean saveNext(boolean isLate) {
        return rosters.saveNext(rosters.findUnsaved(Set.of(new RosterId("", 0), new RosterId("", 1)), 0), () -> isLate);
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
    void saveWithoutRecordingCoversMoreThanOneBatch() {
        RosterId id = new RosterId("", 0);
        changed[0] = 14;

        rosters.saveWithoutRecording(rosters.findUnsaved(Set.of(id), 0));

        verify(table).save(Map.of(id, numbered(14)));
        assertThat(saved).containsExactly(0, 0);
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
        List<WorkerSnapshot> living = numbered(1);
        HeroRoster copy = mock();
        when(copy.unsaved(anyInt())).thenReturn(overflowed);
        when(copy.living()).thenReturn(living);
        when(heroes.copy(0)).thenReturn(copy);

        rosters.saveNext(Map.of(id, overflowed), () -> false);

        verify(table).save(Map.of(id, living));
        verify(table).endMissing(id, Map.of("Hero 0", living.get(0).enlistedAt()), 0);
        verify(heroes).submit(0, new HeroCommand.MarkSaved(HOME, 9, true, false));
    }
}
