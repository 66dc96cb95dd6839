package dev.dispatch.grid.roster;

import dev.dispatch.grid.roster.RosterSnapshot.TombstoneColumns;
import org.jspecify.annotations.Nullable;

/**
 * Tombstones of one cause, by name. After a split brain, a merge uses them to remove workers that ended on either side.
 * They are kept for one hour, and at least the latest 32,768 of them. A longer split, or more ends in one roster, can
 * bring a worker back.
 *
 * <p>A name has one tombstone, of its latest worker: the end of a worker implies the end of all earlier ones of its
 * name.
 */
public interface TombstoneTable {
    long RETENTION_MILLIS = 3_600_000;

    /** Adds the tombstone of a worker that enlisted later than all others of its name. */
    void put(String name, Tombstone tombstone);

    /** The tombstone of the last worker of this name. */
    @Nullable
    Tombstone find(String name);

    /** Adds the tombstones of another replica's table, which must have the same class. */
    void addAll(TombstoneTable other);

    /** Drops the expired tombstones. Cheap if there are none. */
    void expire(long now);

    /** When all can be dropped, in epoch milliseconds; {@link Roster#NEVER} if there are none. */
    long lastExpiry();

    /** Estimates the heap for this table. */
    long bytes();

    TombstoneColumns columns();

    void load(TombstoneColumns columns);
}
