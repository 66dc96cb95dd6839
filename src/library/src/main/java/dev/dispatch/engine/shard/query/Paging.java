package dev.dispatch.engine.shard.query;

import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.List;

/**
 * Which page of a list somebody asks for.
 *
 * @param number from 0
 */
public record Paging(int number, int size) {
    public static final int MAX_SIZE = 500;

    /** The workers of a page, and the number of those on all pages. */
    public record Page(List<WorkerSnapshot> workers, long total) {}

    /** @throws IllegalArgumentException if a value is out of range */
    public Paging {
        if (size < 1 || size > MAX_SIZE) {
            throw new IllegalArgumentException("size must be 1 to " + MAX_SIZE + ", not " + size);
        }
        int last = Integer.MAX_VALUE / size - 1;
        if (number < 0 || number > last) {
            throw new IllegalArgumentException("page must be 0 to " + last + ", not " + number);
        }
    }

    public int offset() {
        return number * size;
    }

    public <T> List<T> cut(List<T> all) {
        return all.stream().skip(offset()).limit(size).toList();
    }
}
