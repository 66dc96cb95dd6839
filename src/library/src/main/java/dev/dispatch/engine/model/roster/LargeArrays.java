package dev.dispatch.engine.model.roster;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntToLongFunction;

/**
 * Counts large arrays by their length, so that a measurement of the heap can add their padding without a scan. The
 * padding itself is no part of a roster, because it differs between JVMs. Not thread-safe.
 */
public final class LargeArrays {
    /** A shorter array has no padding that matters. */
    public static final int MIN_LENGTH = 128 << 10;

    private final Map<Integer, Integer> countByLength = new HashMap<>();

    /** {@code change} is 1 for a new array, and -1 for a removed one. */
    public void count(int length, int change) {
        if (length >= MIN_LENGTH) {
            countByLength.merge(length, change, (a, b) -> a + b == 0 ? null : a + b);
        }
    }

    /** Adds up a function of the length over all arrays. */
    public long sum(IntToLongFunction padding) {
        return countByLength.entrySet().stream()
                .mapToLong(each -> padding.applyAsLong(each.getKey()) * each.getValue())
                .sum();
    }
}
