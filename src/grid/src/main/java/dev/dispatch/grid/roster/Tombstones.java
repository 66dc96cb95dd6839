package dev.dispatch.grid.roster;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which workers of a roster have ended, so that a merge does not bring them back. Each cause has its own
 * table.
 */
public final class Tombstones {
    private final Map<Tombstone.Cause, TombstoneTable> tables = new EnumMap<>(Tombstone.Cause.class);

    public Tombstones(Function<Tombstone.Cause, TombstoneTable> newTable) {
        for (Tombstone.Cause cause : Tombstone.Cause.values()) {
            tables.put(cause, newTable.apply(cause));
        }
    }

    void add(WorkerSnapshot ended) {
        Tombstone.Cause cause = Objects.requireNonNullElse(ended.cause(), Tombstone.Cause.TERMINATED);
        table(cause).put(ended.name(), new Tombstone(cause, ended.endedAt(), ended.enlistedAt(), ended.turns()));
    }

    void addAll(Tombstones other) {
        tables.forEach((cause, table) -> table.addAll(other.table(cause)));
    }

    /** The tombstone of the last worker of this name; null if there is none. */
    @Nullable
    Tombstone find(String name) {
        Tombstone latest = null;
        for (TombstoneTable table : tables.values()) {
            Tombstone found = table.find(name);
            if (found != null) {
                latest = latest == null ? found : Tombstone.later(latest, found);
            }
        }
        return latest;
    }

    /**
     * Each worker of this name that enlisted up to the returned time has ended; {@link Long#MIN_VALUE} without a
     * tombstone.
     */
    long lastEnlistedAt(String name) {
        Tombstone last = find(name);
        return last == null ? Long.MIN_VALUE : last.enlistedAt();
    }

    void expire(long now) {
        tables.values().forEach(table -> table.expire(now));
    }

    /** The next time at which a whole table has expired; {@link Roster#NEVER} without tombstones. */
    long nextExpiry() {
        return tables.values().stream().mapToLong(TombstoneTable::lastExpiry).reduce(Roster.NEVER, Math::min);
    }

    long bytes() {
        return tables.values().stream().mapToLong(TombstoneTable::bytes).sum();
    }

    TombstoneTable table(Tombstone.Cause cause) {
        return Objects.requireNonNull(tables.get(cause));
    }
}
