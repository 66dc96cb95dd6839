package dev.dispatch.grid.store;

import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.sql.StoreException;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a table usable: opens it again after a failure, runs its periodic work, and checks that it has not lost rows.
 * Not thread-safe.
 */
public final class TableMaintenance {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Logger log = LoggerFactory.getLogger(TableMaintenance.class);

    /** The rosters that need a full save, and whether lost rows are the reason. */
    public record FullSaves(Set<RosterId> rosters, boolean areForLostRows) {}

    private final StoreTable table;
    private final LostRowCheck lostRows;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private boolean isOpen;
    private boolean isRequested = true;
    private boolean hasLostRows;
    private long ranAt;

    TableMaintenance(StoreTable table, LostRowCheck lostRows, InstantSource clock, LongSupplier nanoTime) {
        this.table = table;
        this.lostRows = lostRows;
        this.clock = clock;
        this.nanoTime = nanoTime;
    }

    void open() {
        table.open();
        isOpen = true;
    }

    /** Drops connections that may be broken. The next run opens the table again. */
    void reconnectAfter(StoreException failure) {
        table.database().reconnectAfter(failure);
        isOpen = false;
    }

    /** Makes the maintenance due, until a run has succeeded. */
    void request() {
        isRequested = true;
    }

    public boolean isRequested() {
        return isRequested;
    }

    public boolean isDue() {
        return isRequested || nanoTime.getAsLong() - ranAt >= INTERVAL_NANOS;
    }

    /** Whether the store has lost rows, and no run has asked for their full saves yet. */
    boolean hasLostRows() {
        return hasLostRows;
    }

    /** {@code own} are the rosters of this instance, and {@code loaded} is the part of them that is in memory. */
    public FullSaves run(Set<RosterId> own, Set<RosterId> loaded) {
        long start = nanoTime.getAsLong();
        table.database().maintainConnections(() -> table.createsFile(own), this::fileReplaced);
        if (!isOpen) {
            open();
        }
        Set<RosterId> outdated = table.maintain(loaded, clock.millis());
        if (lostRows.hasLostRows(loaded)) {
            log.warn("{} has lost rows; saving all again", table.database().place);
            hasLostRows = true;
        }
        ranAt = start;
        isRequested = false;
        if (hasLostRows && !loaded.isEmpty()) {
            hasLostRows = false;
            return new FullSaves(loaded, true);
        }
        return new FullSaves(outdated, false);
    }

    private void fileReplaced() {
        hasLostRows = true;
        isOpen = false;
    }
}
