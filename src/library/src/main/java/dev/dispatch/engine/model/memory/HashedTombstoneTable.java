package dev.dispatch.engine.model.memory;

import dev.dispatch.grid.roster.PackedTable;
import dev.dispatch.grid.roster.PackedTable.Row;
import dev.dispatch.grid.roster.RosterSnapshot.TombstoneColumns;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.TombstoneTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps 18 bytes of each tombstone: a hash of the name, the time of enlistment, and the minute of the end. The turns
 * read as 0.
 *
 * <p>The hash has 72 bits of SHA-256. A collision makes a merge remove a living worker, unless that worker enlisted
 * later than the ended one. With two million workers and full tables, the chance is 3 in 10^11 for each merge. Finding
 * a name that collides with an existing one takes some 10^17 tries. Finding two new names that collide takes 10^12, and
 * endangers only these two workers.
 */
public final class HashedTombstoneTable implements TombstoneTable {
    /**
     * Bounds the memory: 53 rosters x 256 buckets x 256 x 18 bytes = 63 MB per replica. Of the latest 32,768 ends, a
     * bucket gets 128 on average, and too many with a chance below 10^-20. Ends of one minute count as equally late.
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

    public HashedTombstoneTable(Tombstone.Cause cause) {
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
    public void addAll(TombstoneTable other) {
        table.addAll(((HashedTombstoneTable) other).table.rows().stream());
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
                .mapToObj(
                        i -> Hash.of(HEX.parseHex(columns.names()[i])).row(columns.at()[i], columns.enlistedAt()[i])));
    }
}
