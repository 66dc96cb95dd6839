package dev.dispatch.center.web;

import dev.dispatch.center.feed.FeedEvent;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts sets of event types from and to comma-separated parameters. The empty set means all types. */
public final class EventTypes {
    private EventTypes() {}

    /** Returns the types of a list; the {@link IllegalArgumentException} for an unknown type lists the allowed ones. */
    public static Set<FeedEvent.Type> parse(String list) {
        return list.isEmpty()
                ? Set.of()
                : Arrays.stream(list.split(",", -1)).map(EventTypes::type).collect(Collectors.toUnmodifiableSet());
    }

    public static <T extends Enum<T>> String join(Set<T> types) {
        return types.stream().sorted().map(Enum::name).collect(Collectors.joining(","));
    }

    private static FeedEvent.Type type(String name) {
        return Arrays.stream(FeedEvent.Type.values())
                .filter(type -> type.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "Unknown event type '%s'; allowed: %s".formatted(name, join(Set.of(FeedEvent.Type.values())))));
    }
}
