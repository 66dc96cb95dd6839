package dev.dispatch.engine.shard.common;

/**
 * Estimates the heap for the array of a state or a message. G1 divides the heap into regions, and a large array wastes
 * the rest of its region: with regions of 1 MB, a state of 520 KB takes 1 MB. So each large array counts double.
 */
public final class ArrayBytes {
    /** Eight shorter arrays fit into the smallest region, so their waste is small enough to ignore. */
    private static final int LARGE = 128 << 10;

    private ArrayBytes() {}

    public static long of(int length) {
        return length + waste(length);
    }

    public static long waste(int length) {
        return length < LARGE ? 0 : length;
    }

    /** How much more heap a new state takes than the one that it replaces; 0 if it takes less. */
    public static long growth(byte[] before, byte[] after) {
        return Math.max(0, of(after.length) - of(before.length));
    }
}
