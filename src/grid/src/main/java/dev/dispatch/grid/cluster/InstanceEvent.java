package dev.dispatch.grid.cluster;

/** An instance joined, left, or is to change its state. Published on one instance of the cluster only. */
public sealed interface InstanceEvent {
    /** Published on the instance that joined. */
    record Joined(String name) implements InstanceEvent {}

    /** An instance merged back after a split. Published on that instance. */
    record Rejoined(String name) implements InstanceEvent {}

    /** An instance left gracefully. Published on the oldest remaining instance. */
    record Left(String name) implements InstanceEvent {}

    /** An instance left without a graceful shutdown. Published on the oldest remaining instance. */
    record Lost(String name) implements InstanceEvent {}

    /** An instance has given all its workers away. Published on that instance. */
    record Drained(String name) implements InstanceEvent {}

    /** A drained instance takes workers again. Published on that instance. */
    record Resumed(String name) implements InstanceEvent {}

    /** A user has told an instance to drain, or else to resume. Published on that instance. */
    record DrainRequested(boolean drain) implements InstanceEvent {}
}
