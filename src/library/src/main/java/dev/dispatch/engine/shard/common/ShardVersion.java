package dev.dispatch.engine.shard.common;

/**
 * The version of a whole shard, which the store checks in each save. Two replicas with the same version have had the
 * same changes.
 *
 * <p>The number alone is not enough, because Hazelcast applies a backup operation even if the backup has missed an
 * earlier one. Two different copies can then have the same number.
 *
 * @param number rises with each change
 * @param hash is chained over all changes, so it differs if a replica has missed one
 */
public record ShardVersion(long number, long hash) {

    /** The version of a shard that was never saved. */
    public static final ShardVersion NONE = new ShardVersion(0, 0);

    /** The version after a change with this fingerprint. */
    public ShardVersion next(long change) {
        return new ShardVersion(number + 1, mix(hash, change));
    }

    public static long mix(long hash, long value) {
        long product = (Long.rotateLeft(hash, 23) + value + 1) * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 32);
    }
}
