package dev.dispatch.engine.shard.query;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A sort order of workers: by a key, and then by name.
 *
 * @param field null unless the key is {@link Key#FIELD}
 * @param isDescending reverses the whole order, including the names that break ties
 */
public record Order(Key key, @Nullable StateField field, boolean isDescending) implements Comparator<Hit> {
    public static final Order BY_NAME = new Order(Key.NAME, null, false);

    /** The order of names, and of texts in states. */
    public static final Comparator<String> TEXTS =
            String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());

    public enum Key {
        NAME,
        /** The caller sorts by it, because a shard does not know where it lives. */
        INSTANCE,
        TURNS,
        NEXT_TURN,
        ENLISTMENT,
        /** The attempts that have failed in a row, of the turn or else of the next message. */
        FAILURES,
        /** The most failures first. Unlike in the descending order of {@link #FAILURES}, names run from A to Z. */
        HEALTH,
        PAUSED,
        FIELD
    }

    @Override
    public int compare(Hit one, Hit other) {
        int ascending = Long.compare(one.rank(), other.rank());
        if (ascending == 0 && field != null) {
            ascending = one.value().compareTo(other.value());
        }
        if (ascending == 0) {
            ascending = TEXTS.compare(one.name(), other.name());
        }
        return isDescending ? -ascending : ascending;
    }
}
