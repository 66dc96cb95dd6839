package dev.dispatch.engine.roster;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.ToLongFunction;

/** What a roster remembers for some time, the oldest first. All replicas have the same entries in the same order. */
class ExpiringMap<K extends Comparable<K>, V> {
    private final long retentionMillis;
    private final int capacity;
    private final ToLongFunction<V> time;
    private final BinaryOperator<V> merge;
    private long latestAt;

    Map<K, V> entries = new LinkedHashMap<>();

    /**
     * Creates an empty map.
     *
     * @param time of an entry, in epoch milliseconds
     * @param merge selects one of two entries with the same key, whatever their order
     */
    ExpiringMap(long retentionMillis, int capacity, ToLongFunction<V> time, BinaryOperator<V> merge) {
        this.retentionMillis = retentionMillis;
        this.capacity = capacity;
        this.time = time;
        this.merge = merge;
    }

    void put(K key, V value) {
        entries.remove(key); // the order is that of the time
        entries.put(key, value);
        latestAt = Math.max(latestAt, time.applyAsLong(value));
    }

    /** Removes entries whose time is over, and the eldest of too many. Cheap if there are none. */
    void expire(long now) {
        if (!entries.isEmpty()) {
            var eldest = entries.values().iterator();
            while (eldest.hasNext()
                    && (time.applyAsLong(eldest.next()) < now - retentionMillis || entries.size() > capacity)) {
                eldest.remove();
            }
            if (entries.isEmpty()) {
                entries = new LinkedHashMap<>(); // the old one keeps its size
            }
        }
    }

    /** When all entries can be dropped, in epoch milliseconds; {@link Roster#NEVER} if there are none. */
    long lastExpiry() {
        return entries.isEmpty() ? Roster.NEVER : latestAt + retentionMillis + 1;
    }

    /** Adds all entries of another replica. Sorts by time, then by key, so that the order is the same at every replica. */
    void addAll(ExpiringMap<K, V> other) {
        Map<K, V> all = new HashMap<>(entries);
        other.entries.forEach((key, value) -> all.merge(key, value, merge));
        entries.clear();
        all.entrySet().stream()
                .sorted(Map.Entry.<K, V>comparingByValue(Comparator.comparingLong(time))
                        .thenComparing(Map.Entry.comparingByKey()))
                .forEach(entry -> entries.put(entry.getKey(), entry.getValue()));
        latestAt = Math.max(latestAt, other.latestAt);
    }
}
