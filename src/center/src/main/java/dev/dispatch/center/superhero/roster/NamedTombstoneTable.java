package dev.dispatch.center.superhero.roster;

import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterSnapshot.TombstoneColumns;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.TombstoneTable;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps each tombstone with its name, turns and exact times, the oldest first. All replicas have the same order. */
final class NamedTombstoneTable implements TombstoneTable {
    /** Bounds the memory: 53 rosters x 32,768 x some 150 bytes = 260 MB per cause and replica. */
    private static final int CAPACITY = 32_768;

    private static final int BYTES = 150;

    private final Tombstone.Cause cause;
    private Map<String, Tombstone> entries = new LinkedHashMap<>();
    private long latestAt;

    NamedTombstoneTable(Tombstone.Cause cause) {
        this.cause = cause;
    }

    @Override
    public void put(String name, Tombstone tombstone) {
        entries.remove(name); // the order is that of the time
        entries.put(name, tombstone);
        latestAt = Math.max(latestAt, tombstone.at());
    }

    @Override
    public @Nullable Tombstone find(String name) {
        return entries.get(name);
    }

    /** Sorts by time, then by name, so that the order is the same at every replica. */
    @Override
    public void addAll(TombstoneTable other) {
        NamedTombstoneTable named = (NamedTombstoneTable) other;
        Map<String, Tombstone> all = new HashMap<>(entries);
        named.entries.forEach((name, tombstone) -> all.merge(name, tombstone, Tombstone::later));
        entries.clear();
        all.entrySet().stream()
                .sorted(Map.Entry.<String, Tombstone>comparingByValue(Comparator.comparingLong(Tombstone::at))
                        .thenComparing(Map.Entry.comparingByKey()))
                .forEach(entry -> entries.put(entry.getKey(), entry.getValue()));
        latestAt = Math.max(latestAt, named.latestAt);
    }

    /** Also drops the oldest tombstones while the table is over its capacity. */
    @Override
    public void expire(long now) {
        if (!entries.isEmpty()) {
            var eldest = entries.values().iterator();
            while (eldest.hasNext() && (eldest.next().at() < now - RETENTION_MILLIS || entries.size() > CAPACITY)) {
                eldest.remove();
            }
            if (entries.isEmpty()) {
                entries = new LinkedHashMap<>(); // the old one keeps its size
            }
        }
    }

    @Override
    public long lastExpiry() {
        return entries.isEmpty() ? Roster.NEVER : latestAt + RETENTION_MILLIS + 1;
    }

    @Override
    public long bytes() {
        return (long) BYTES * entries.size();
    }

    @Override
    public TombstoneColumns columns() {
        return new TombstoneColumns(
                entries.keySet().toArray(String[]::new),
                entries.values().stream().mapToLong(Tombstone::at).toArray(),
                entries.values().stream().mapToLong(Tombstone::enlistedAt).toArray(),
                entries.values().stream().mapToInt(Tombstone::turns).toArray());
    }

    @Override
    public void load(TombstoneColumns columns) {
        for (int i = 0; i < columns.names().length; i++) {
            put(columns.names()[i], new Tombstone(cause, columns.at()[i], columns.enlistedAt()[i], columns.turns()[i]));
        }
    }
}
