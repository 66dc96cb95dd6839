package dev.dispatch.engine.shard.memory;

import dev.dispatch.engine.shard.memory.PackedTable.Row;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Remembers which workers of a shard have ended, so that a merge after a split brain does not bring them back. They are
 * kept for one hour, and at least the latest 32,768 of them. A longer split, or more ends in one shard, can bring a
 * worker back. A name has one tombstone, because the end of a worker implies the end of all earlier ones of its name.
 *
 * <p>A tombstone has 18 bytes: a hash of the name, the time of enlistment, and the minute of the end.
 *
 * <p>The hash has 72 bits of SHA-256. A collision makes a merge remove a living worker, unless that worker enlisted
 * later than the ended one. With two million workers and full tables, the chance is 3 in 10^11 for each merge. Finding
 * a name that collides with an existing one takes some 10^17 tries. Finding two new names that collide takes 10^12, and
 * endangers only these two workers.
 */
public final class Tombstones {
    /** The tombstones as they travel, the oldest first. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record Columns(String[] names, long[] at, long[] enlistedAt) {}

    private static final long RETENTION_MILLIS = 3_600_000;

    /**
     * Bounds the memory: 53 shards x 256 buckets x 256 x 18 bytes = 63 MB per replica. Of the latest 32,768 ends, a
     * bucket gets 128 on average, and too many with a chance below 10^-20. Ends of one minute count as equally late.
     */
    private static final PackedTable.Layout LAYOUT = new PackedTable.Layout(0, 4, 60_000, 6, RETENTION_MILLIS, 256);

    private static final HexFormat HEX = HexFormat.of();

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

    /** The worker must have enlisted later than all others of its name. */
    public void add(WorkerSnapshot ended) {
        table.put(Hash.of(ended.name()).row(ended.endedAt(), ended.enlistedAt()));
    }

    public void addAll(Tombstones other) {
        table.addAll(other.table.rows().stream());
    }

    /** Each worker of this name that enlisted up to the returned time has ended; {@link Long#MIN_VALUE} if none has. */
    public long lastEnlistedAt(String name) {
        if (table.bytes() == 0) {
            return Long.MIN_VALUE;
        }
        Hash hash = Hash.of(name);
        Row row = table.find(hash.high(), hash.low());
        return row == null ? Long.MIN_VALUE : row.value();
    }

    /** Drops the expired tombstones. Cheap if there are none. */
    public void expire(long now) {
        table.expire(now);
    }

    /** When all can be dropped, in epoch milliseconds; {@link Deadline#NEVER} if there are none. */
    public long lastExpiry() {
        return table.lastExpiry();
    }

    /** Estimates the heap for the tombstones. */
    public long bytes() {
        return table.bytes();
    }

    /** With hashes in the place of names. */
    public Columns columns() {
        List<Row> rows = table.rows();
        return new Columns(
                rows.stream()
                        .map(row -> HEX.toHexDigits(row.high()) + HEX.toHexDigits((byte) row.low()))
                        .toArray(String[]::new),
                rows.stream().mapToLong(Row::at).toArray(),
                rows.stream().mapToLong(Row::value).toArray());
    }

    public void load(Columns columns) {
        table.addAll(IntStream.range(0, columns.names().length)
                .mapToObj(
                        i -> Hash.of(HEX.parseHex(columns.names()[i])).row(columns.at()[i], columns.enlistedAt()[i])));
    }
}
