package dev.dispatch.engine.roster;

import dev.dispatch.engine.roster.RosterSnapshot.TombstoneColumns;
import dev.dispatch.engine.table.PackedTable;
import dev.dispatch.engine.table.PackedTable.Row;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tombstones of one cause, by name. After a split brain, a merge uses them to remove workers that ended on either side. They are
 * kept for one hour, and at least the latest 32,768 of them. A longer split, or more ends in one roster, can bring a worker back.
 *
 * <p>A name has one tombstone, of its latest worker: the end of a worker implies the end of all earlier ones of its name.
 */
sealed interface Tombstones {
    long RETENTION_MILLIS = 3_600_000;

    /** Adds the tombstone of a worker that enlisted later than all others of its name. */
    void put(String name, Tombstone tombstone);

    /** The tombstone of the last worker of this name. */
    @Nullable
    Tombstone find(String name);

    void remove(String name);

    /** Adds those of another replica, which is of the same class. */
    void addAll(Tombstones other);

    /** Drops those whose time is over. Cheap if there are none. */
    void expire(long now);

    /** When all can be dropped, in epoch milliseconds; {@link Roster#NEVER} if there are none. */
    long lastExpiry();

    /** Estimates their heap. */
    long bytes();

    TombstoneColumns columns();

    void load(TombstoneColumns columns);

    /** Keeps names, turns and exact times, the oldest first. All replicas have the same order. */
    final class Named implements Tombstones {
        /** Bounds the memory: 53 rosters x 32,768 x some 150 bytes = 260 MB per cause and replica. */
        private static final int CAPACITY = 32_768;

        private static final int BYTES = 150;

        private final Tombstone.Cause cause;
        private Map<String, Tombstone> entries = new LinkedHashMap<>();
        private long latestAt;

        Named(Tombstone.Cause cause) {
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

        @Override
        public void remove(String name) {
            entries.remove(name);
        }

        /** Sorts by time, then by name, so that the order is the same at every replica. */
        @Override
        public void addAll(Tombstones other) {
            Named named = (Named) other;
            Map<String, Tombstone> all = new HashMap<>(entries);
            named.entries.forEach((name, tombstone) -> all.merge(name, tombstone, Tombstone::later));
            entries.clear();
            all.entrySet().stream()
                    .sorted(Map.Entry.<String, Tombstone>comparingByValue(Comparator.comparingLong(Tombstone::at))
                            .thenComparing(Map.Entry.comparingByKey()))
                    .forEach(entry -> entries.put(entry.getKey(), entry.getValue()));
            latestAt = Math.max(latestAt, named.latestAt);
        }

        /** Also drops the eldest of too many. */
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
                put(
                        columns.names()[i],
                        new Tombstone(cause, columns.at()[i], columns.enlistedAt()[i], columns.turns()[i]));
            }
        }
    }

    /**
     * Keeps 18 bytes of each: a hash of the name, the time of enlistment, and the minute of the end. The turns read as 0.
     *
     * <p>The hash has 72 bits of SHA-256. If a living worker has the hash of a tombstone, and did not enlist later, a merge removes it. With two
     * million workers and full rosters, the chance is 3 in 10^11 for a merge. A name that hits one of them takes some 10^17 tries to find;
     * two new names that hit each other take 10^12, and endanger only themselves.
     */
    final class Hashed implements Tombstones {
        /**
         * Bounds the memory: 53 rosters x 256 buckets x 256 x 18 bytes = 63 MB per replica. Of the latest 32,768 ends, a bucket gets 128 on
         * average, and too many with a chance below 10^-20. Ends of one minute count as equally late.
         */
        private static final PackedTable.Layout LAYOUT = new PackedTable.Layout(0, 4, 60_000, 6, RETENTION_MILLIS, 256);

        private static final HexFormat HEX = HexFormat.of();

        private final Tombstone.Cause cause;
        private final PackedTable table = new PackedTable(LAYOUT);

        private record Hash(long high, long low) {
            Row row(long at, long enlistedAt) {
                return new Row(high, low, at, enlistedAt);
            }

            static Hash of(byte[] bytes) {
                return new Hash(ByteBuffer.wrap(bytes).getLong(), Byte.toUnsignedLong(bytes[Long.BYTES]));
            }

            static Hash of(String name) {
                try {
                    return of(MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8)));
                } catch (NoSuchAlgorithmException e) {
                    throw new IllegalStateException("Each JDK has SHA-256", e);
                }
            }
        }

        Hashed(Tombstone.Cause cause) {
            this.cause = cause;
        }

        @Override
        public void put(String name, Tombstone tombstone) {
            table.put(Hash.of(name).row(tombstone.at(), tombstone.enlistedAt()));
        }

        @Override
        public @Nullable Tombstone find(String name) {
            if (table.bytes() == 0) {
                return null;
            }
            Hash hash = Hash.of(name);
            Row row = table.find(hash.high(), hash.low());
            return row == null ? null : new Tombstone(cause, row.at(), row.value(), 0);
        }

        @Override
        public void remove(String name) {
            Hash hash = Hash.of(name);
            table.remove(hash.high(), hash.low());
        }

        @Override
        public void addAll(Tombstones other) {
            table.addAll(((Hashed) other).table.rows().stream());
        }

        @Override
        public void expire(long now) {
            table.expire(now);
        }

        @Override
        public long lastExpiry() {
            return table.lastExpiry();
        }

        @Override
        public long bytes() {
            return table.bytes();
        }

        /** With hashes in the place of names. */
        @Override
        public TombstoneColumns columns() {
            List<Row> rows = table.rows();
            return new TombstoneColumns(
                    rows.stream()
                            .map(row -> HEX.toHexDigits(row.high()) + HEX.toHexDigits((byte) row.low()))
                            .toArray(String[]::new),
                    rows.stream().mapToLong(Row::at).toArray(),
                    rows.stream().mapToLong(Row::value).toArray(),
                    new int[rows.size()]);
        }

        @Override
        public void load(TombstoneColumns columns) {
            table.addAll(IntStream.range(0, columns.names().length)
                    .mapToObj(i ->
                            Hash.of(HEX.parseHex(columns.names()[i])).row(columns.at()[i], columns.enlistedAt()[i])));
        }
    }
}
