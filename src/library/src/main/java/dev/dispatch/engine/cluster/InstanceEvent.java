package dev.dispatch.engine.cluster;

/** Something has happened to this instance, or is to happen. */
public sealed interface InstanceEvent {
    /** An instance merged back after a split. */
    record Rejoined(String name) implements InstanceEvent {}

    /** An instance has given all its workers away. */
    record Drained(String name) implements InstanceEvent {}

    /** A drained instance takes workers again. */
    record Resumed(String name) implements InstanceEvent {}

    /** A user has told an instance to drain, or else to resume. */
    record DrainRequested(boolean drain) implements InstanceEvent {}
}
