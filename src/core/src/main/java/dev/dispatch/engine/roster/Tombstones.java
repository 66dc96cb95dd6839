package dev.dispatch.engine.roster;

import dev.dispatch.engine.roster.RosterSnapshot.TombstoneColumns;
import org.jspecify.annotations.Nullable;

/**
 * Tombstones of one cause, by name. After a split brain, a merge uses them to remove workers that ended on either side. They are
 * kept for one hour, and about {@code CAPACITY} of them. A longer split, or more ends in one roster, can bring a worker back.
 *
 * <p>A name has one tombstone, of its latest worker: the end of a worker implies the end of all earlier ones of its name.
 */
final class Tombstones extends ExpiringMap<String, Tombstone> {
    private static final long RETENTION_MILLIS = 3_600_000;

    /** Bounds the memory: 53 rosters x 32,768 x some 150 bytes = 260 MB per cause and replica. */
    private static final int CAPACITY = 32_768;

    private final Tombstone.Cause cause;

    Tombstones(Tombstone.Cause cause) {
        super(RETENTION_MILLIS, CAPACITY, Tombstone::at, Tombstone::later);
        this.cause = cause;
    }

    /** Adds the tombstone of a worker that enlisted later than all others of its name. */
    void add(WorkerSnapshot ended) {
        put(ended.name(), new Tombstone(cause, ended.endedAt(), ended.enlistedAt(), ended.turns()));
    }

    /** The tombstone of the last worker of this name. */
    @Nullable
    Tombstone find(String name) {
        return entries.get(name);
    }

    TombstoneColumns columns() {
        return new TombstoneColumns(
                entries.keySet().toArray(String[]::new),
                entries.values().stream().mapToLong(Tombstone::at).toArray(),
                entries.values().stream().mapToLong(Tombstone::enlistedAt).toArray(),
                entries.values().stream().mapToInt(Tombstone::turns).toArray());
    }

    void load(TombstoneColumns columns) {
        for (int i = 0; i < columns.names().length; i++) {
            put(columns.names()[i], new Tombstone(cause, columns.at()[i], columns.enlistedAt()[i], columns.turns()[i]));
        }
    }
}
