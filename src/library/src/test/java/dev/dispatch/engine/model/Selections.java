package dev.dispatch.engine.model;

import dev.dispatch.engine.model.query.NameFilter;
import dev.dispatch.engine.model.query.Selection;
import java.util.List;

/** Short forms for the tests of rosters. */
public final class Selections {
    private Selections() {}

    public static Selection containing(String part) {
        return Selection.ALL.with(NameFilter.ALL.containing(part));
    }

    public static CommandHandler.Erase erasing(String kind, String name) {
        return new CommandHandler.Erase(kind, Selection.of(name), List.of(name), List.of(), false);
    }
}
