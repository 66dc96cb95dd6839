package dev.dispatch.center.store;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.partition.NoDataMemberInClusterException;
import dev.dispatch.center.superhero.roster.UnsavedChanges;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.store.StoreLoop;
import dev.dispatch.grid.store.StoreStatus;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.springframework.util.ErrorHandler;

/**
 * Saves the rosters of centers. Their truth is in memory, so both sides of a split save, and the later state of a row
 * wins.
 */
final class WriteBehindLoop extends StoreLoop<StoreStatus> {

    private static final long PAUSE_MILLIS = 400;
    private static final long PAUSE_IF_AWAITED_MILLIS = 20;
    private static final long MAX_BACKOFF_MILLIS = 4_000;

    private final HeroTable table;
    private final WriteBehindRosters stored;
    private final boolean isAwaited;
    private final BooleanSupplier othersStay;
    private boolean hasOwnChanges;
    private boolean isRestoringRows;

    /**
     * Starts nothing yet.
     *
     * @param isAwaited whether callers wait for the store
     * @param othersStay whether another center is active, and so can save what this one leaves unsaved
     */
    WriteBehindLoop(
            HeroTable table,
            Rosters heroes,
            boolean isAwaited,
            BooleanSupplier othersStay,
            StoreStatus status,
            ErrorHandler failures,
            InstantSource clock,
            LongSupplier nanoTime) {
        super(table, status, failures, clock, nanoTime);
        this.table = table;
        this.stored = new WriteBehindRosters(table, heroes, lostRows, clock, this::onBatchSaved);
        this.isAwaited = isAwaited;
        this.othersStay = othersStay;
    }

    @Override
    protected long loadAndSave(boolean isLast) {
        long start = nanoTime.getAsLong();
        Set<RosterId> own = rosters.own();
        Map<RosterId, UnsavedChanges> unsaved = stored.findUnsaved(own, 0);
        report(unsaved, stored.retain(unsaved.keySet()), start);
        hasOwnChanges = status.unsaved() > 0;
        if (isMaintenanceDue()) {
            FullSaves fullSaves = maintain(own, unsaved.keySet());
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
        boolean hasMore = stored.saveNext(unsaved, this::isMaintenanceDue);
        isRestoringRows &= stored.hasPendingFullSaves();
        if (isLast && !hasMore) {
            saveRestOfCluster();
        }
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

    private void onBatchSaved() {
        recordProgress();
        // A retry is no progress, because it can save the same batch again and again
        if (!isRetrying() && !othersStay.getAsBoolean()) {
            extendStopTimeout();
        }
    }

    /**
     * Ends the last save. This center may have acknowledged changes of a roster whose owner has already saved for the
     * last time. If all centers are leaving, nobody else would save them.
     *
     * <p>Waiting for the owners instead could time out: a new owner marks a roster as saved only after its first beat,
     * and there are no beats without a quorum.
     */
    private void saveRestOfCluster() {
        stored.saveWithoutRecording(findUnsavedInCluster());
    }

    /**
     * The rosters of all centers that have unsaved changes. Empty if this member has ended, or no data member is left.
     */
    private Map<RosterId, UnsavedChanges> findUnsavedInCluster() {
        try {
            Map<RosterId, UnsavedChanges> unsaved = stored.findUnsaved(rosters.all(), 0);
            unsaved.values().removeIf(changes -> changes.waiting() == 0);
            report(unsaved, status.rejected(), nanoTime.getAsLong()); // a stop that gives up logs their number
            return unsaved;
        } catch (CompletionException e) {
            if (e.getCause() instanceof HazelcastInstanceNotActiveException
                    || e.getCause() instanceof NoDataMemberInClusterException) {
                return Map.of();
            }
            throw e;
        }
    }

    @Override
    protected long nextBackoff(long last) {
        return Math.min(MAX_BACKOFF_MILLIS, Math.max(MIN_BACKOFF_MILLIS, 2 * last));
    }

    /** The turns at a center need no save, because a cold start replays them. */
    @Override
    protected boolean maySkipLastSave() {
        boolean isLeftToOthers = status.failure() != null && othersStay.getAsBoolean();
        return !hasOwnChanges
                && !isRestoringRows
                && (isLeftToOthers || findUnsavedInCluster().isEmpty());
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
