package dev.dispatch.center.superhero.registry;

import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The heroes that a user has chosen: by their names, or by a part of their names.
 *
 * @param search null if the names count; empty for all heroes
 */
public record Selection(List<String> names, @Nullable String search) {

    public static Selection named(List<String> names) {
        return new Selection(names.stream().map(Workers::normalize).distinct().toList(), null);
    }

    public static Selection matching(String search) {
        return new Selection(List.of(), search);
    }

    /** Ignores the case of a search, as {@link WorkerQuery#nameContains} does. */
    boolean includes(String name) {
        String part = search;
        return part == null
                ? names.contains(name)
                : IntStream.rangeClosed(0, name.length())
                        .anyMatch(at -> name.regionMatches(true, at, part, 0, part.length()));
    }

    /** Whether both may include the same hero; assumed of two searches. */
    boolean mayOverlap(Selection other) {
        if (search != null) {
            return other.search != null || other.mayOverlap(this);
        }
        return names.stream().anyMatch(other::includes);
    }
}
