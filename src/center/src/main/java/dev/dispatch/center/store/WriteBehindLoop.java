package dev.dispatch.center.store;

import dev.dispatch.center.replay.UnsavedChanges;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.store.StoreLoop;
import dev.dispatch.grid.store.StoreStatus;
import dev.dispatch.grid.store.TableMaintenance;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.springframework.util.ErrorHandler;

/** Saves the rosters of centers. Their truth is in memory, so both sides of a split save, and the later state of a row wins. */
final class WriteBehindLoop extends StoreLoop<StoreStatus> {

    private static final long PAUSE_MILLIS = 400;
    private static final long PAUSE_IF_AWAITED_MILLIS = 20;
    private static final long MAX_BACKOFF_MILLIS = 4_000;

    private final HeroTable table;
    private final WriteBehindRosters stored;
    private final boolean isAwaited;
    private boolean isRestoringRows;

    /** {@code isAwaited} says whether callers wait for the store. */
    WriteBehindLoop(
            HeroTable table,
            Rosters heroes,
            boolean isAwaited,
            StoreStatus status,
            ErrorHandler failures,
            InstantSource clock,
            LongSupplier nanoTime) {
        super(table, status, failures, clock, nanoTime);
        this.table = table;
        this.stored = new WriteBehindRosters(table, heroes, lostRows, clock, this::recordProgress);
        this.isAwaited = isAwaited;
    }

    @Override
    protected long loadAndSave(boolean isLast) {
        long start = nanoTime.getAsLong();
        Set<RosterId> own = rosters.own();
        Map<RosterId, UnsavedChanges> unsaved = stored.findUnsaved(own, 0);
        report(unsaved, stored.retain(unsaved.keySet()), start);
        if (maintenance.isDue()) {
            TableMaintenance.FullSaves fullSaves = maintenance.run(own, unsaved.keySet());
            stored.requireFullSave(fullSaves.rosters());
            isRestoringRows |= fullSaves.areForLostRows();
        }
        Set<RosterId> missing = new HashSet<>(own);
        missing.removeAll(unsaved.keySet());
        if (!isLast && !missing.isEmpty()) {
            missing.retainAll(rosters.own());
            table.load(missing, this::isStopping, (id, roster) -> {
                recordProgress();
                lostRows.loaded(id, roster);
            });
        }
        stored.retryRejected(isLast);
        boolean hasMore = stored.saveNext(unsaved, maintenance::isDue);
        isRestoringRows &= stored.hasPendingFullSaves();
        status.succeeded();
        recordProgress();
        if (hasMore) {
            return 0;
        }
        if (isLast) {
            return DONE;
        }
        return isAwaited ? PAUSE_IF_AWAITED_MILLIS : PAUSE_MILLIS;
    }

    @Override
    protected long nextBackoff(long last) {
        return Math.min(MAX_BACKOFF_MILLIS, Math.max(MIN_BACKOFF_MILLIS, 2 * last));
    }

    /** The turns at a center need no save, because a cold start replays them. */
    @Override
    protected boolean maySkipLastSave() {
        return status.unsaved() == 0 && !isRestoringRows;
    }

    private void report(Map<?, UnsavedChanges> unsaved, int rejectedRows, long now) {
        Map<Object, StoreStatus.Backlog> behind = new HashMap<>();
        unsaved.forEach((roster, changes) -> {
            if (changes.waiting() > 0 || changes.incomplete()) {
                behind.put(
                        roster,
                        new StoreStatus.Backlog(
                                changes.incomplete() ? Long.MIN_VALUE : changes.from(),
                                changes.end(),
                                changes.waiting()));
            }
        });
        status.update(behind, rejectedRows, now);
    }
}
