package dev.dispatch.engine.model;

import dev.dispatch.engine.model.query.NameFilter;
import dev.dispatch.engine.model.query.Selection;

/** Short forms for the tests of shards. */
public final class Selections {
    private Selections() {}

    public static Selection containing(String part) {
        return Selection.ALL.with(NameFilter.ALL.containing(part));
    }
}
