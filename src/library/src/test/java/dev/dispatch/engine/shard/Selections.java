package dev.dispatch.engine.shard;

import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Selection;

/** Short forms for the tests of shards. */
public final class Selections {
    private Selections() {}

    public static Selection containing(String part) {
        return Selection.ALL.with(NameFilter.ALL.containing(part));
    }
}
