package dev.dispatch.engine.cluster;

import java.util.List;

/**
 * A page of workers. Each worker is consistent; the page as a whole is not a snapshot of one moment.
 *
 * @param number from 0
 */
public record SnapshotPage(List<LocatedWorker> content, int number, int size, long totalElements) {
    public long totalPages() {
        return (totalElements + size - 1) / size;
    }
}
