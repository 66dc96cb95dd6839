package dev.dispatch.engine.console;

import dev.dispatch.grid.registry.PageRequest;

/** The place of a page in its list. The fields are those of Spring Data. */
record PageMetadata(int size, int number, long totalElements, long totalPages) {
    static PageMetadata of(PageRequest page, long total) {
        return new PageMetadata(page.size(), page.page(), total, (total + page.size() - 1) / page.size());
    }
}
