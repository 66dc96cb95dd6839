package dev.dispatch.engine.model;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Keeps the latest items up to a total size in bytes. The newest item stays even if it is too large. Not thread-safe.
 */
public final class BoundedLog<T> {
    private final ArrayDeque<T> items = new ArrayDeque<>(0);
    private final long capacity;
    private final ToLongFunction<T> size;
    private long bytes;

    public BoundedLog(long capacity, ToLongFunction<T> size) {
        this.capacity = capacity;
        this.size = size;
    }

    public void add(T item) {
        items.add(item);
        bytes += size.applyAsLong(item);
        while (bytes > capacity && items.size() > 1) {
            bytes -= size.applyAsLong(items.remove());
        }
    }

    /** The oldest first. */
    public List<T> items() {
        return List.copyOf(items);
    }

    public long bytes() {
        return bytes;
    }
}
