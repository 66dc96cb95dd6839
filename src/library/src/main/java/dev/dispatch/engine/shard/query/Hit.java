package dev.dispatch.engine.shard.query;

import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * A worker that a {@link Search} has found, with its sort key.
 *
 * @param rank the key, unless the order is by a field
 * @param value the key, if the order is by a field
 * @param worker null unless the search has asked for it
 */
public record Hit(
        String name, long rank, FieldValue value, @Nullable WorkerSnapshot worker) {
    /** A short key has so many characters of a text. */
    private static final int SHORT_TEXT = 200;

    public Hit withShortKey() {
        String text = value.text();
        if (text == null || text.length() <= SHORT_TEXT) {
            return this;
        }
        int end = Character.isHighSurrogate(text.charAt(SHORT_TEXT - 1)) ? SHORT_TEXT + 1 : SHORT_TEXT;
        return new Hit(name, rank, new FieldValue(value.number(), text.substring(0, end)), worker);
    }

    /** Whether only the whole texts of two short keys can tell their order. */
    public boolean needsWholeKey(Hit other) {
        String text = value.text();
        return text != null && text.length() >= SHORT_TEXT && text.equalsIgnoreCase(other.value.text());
    }
}
