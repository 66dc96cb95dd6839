package dev.dispatch.worker;

import java.util.List;

/**
 * One page of the workers that a {@link WorkerQuery} finds.
 *
 * @param number of this page, from 0
 * @param size the most workers that a page has
 * @param totalElements the number of workers on all pages
 */
public record WorkerPage<S>(List<Status<S>> content, int number, int size, long totalElements) {

    public long totalPages() {
        return (totalElements + size - 1) / size;
    }
}
