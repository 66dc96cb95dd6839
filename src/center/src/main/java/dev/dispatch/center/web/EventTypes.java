package dev.dispatch.center.web;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts sets of event types from and to comma-separated parameters. The empty set means all types. */
public final class EventTypes {
    private EventTypes() {}

    /** Returns the types of a list; the {@link IllegalArgumentException} for an unknown type lists the allowed ones. */
    public static <T extends Enum<T>> Set<T> parse(String list, Class<T> types) {
        return list.isEmpty()
                ? Set.of()
                : Arrays.stream(list.split(",", -1))
                        .map(name -> type(name, EnumSet.allOf(types)))
                        .collect(Collectors.toUnmodifiableSet());
    }

    public static <T extends Enum<T>> String join(Set<T> types) {
        return types.stream().sorted().map(Enum::name).collect(Collectors.joining(","));
    }

    private static <T extends Enum<T>> T type(String name, Set<T> allowed) {
        return allowed.stream()
                .filter(type -> type.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "Unknown event type '%s'; allowed: %s".formatted(name, join(allowed))));
    }
}
