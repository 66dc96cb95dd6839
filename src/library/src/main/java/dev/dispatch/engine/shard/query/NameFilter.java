package dev.dispatch.engine.shard.query;

import dev.dispatch.engine.shard.common.WorkerName;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects names. A name must pass all filters, and null stands for a filter that is not set.
 *
 * @param isListed whether the name must be in the {@code list}
 * @param prefix begins the name, in exactly this case
 * @param part occurs in the name
 */
public record NameFilter(
        boolean isListed,
        List<String> list,
        @Nullable String prefix,
        @Nullable SearchText part) {
    public static final NameFilter ALL = new NameFilter(false, List.of(), null, null);

    /** The most names that are sent to each shard alike, or put into one SQL statement. */
    public static final int SHORT_LIST = 1_000;

    public static NameFilter of(Collection<String> names) {
        return ALL.among(names);
    }

    public NameFilter among(Collection<String> names) {
        return new NameFilter(true, List.copyOf(new LinkedHashSet<>(names)), prefix, part);
    }

    /** Refuses a prefix that is not in the normal form of names, because that form could begin other names. */
    public NameFilter startingWith(String start) {
        String normal = WorkerName.normalizePart(start);
        if (!normal.equals(start)) {
            throw new IllegalArgumentException(
                    "No name begins with this prefix, because it differs from its normal form '" + normal + "'");
        }
        return new NameFilter(isListed, list, start, part);
    }

    public NameFilter containing(String text) {
        return new NameFilter(isListed, list, prefix, SearchText.of(WorkerName.normalizePart(text)));
    }

    /** A filter that passes at least the same names, and is small enough for one message or statement. */
    public NameFilter shortened() {
        return list.size() > SHORT_LIST ? new NameFilter(false, List.of(), prefix, part) : this;
    }

    public Predicate<String> matcher() {
        Predicate<String> matcher = isListed ? new HashSet<>(list)::contains : _ -> true;
        matcher = prefix == null ? matcher : matcher.and(name -> name.startsWith(prefix));
        return part == null ? matcher : matcher.and(part.nameMatcher());
    }
}
