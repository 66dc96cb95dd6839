package dev.dispatch.engine.cluster;

/** A center joined, left, or is to change its state. Published on one center of the cluster only. */
public sealed interface InstanceEvent {
    /** Published on the center that joined. */
    record CenterJoined(String city) implements InstanceEvent {}

    /** A center merged back after a split. Published on that center. */
    record CenterRejoined(String city) implements InstanceEvent {}

    /** A center left gracefully. Published on the oldest remaining center. */
    record CenterLeft(String city) implements InstanceEvent {}

    /** A center left without a graceful shutdown. Published on the oldest remaining center. */
    record CenterLost(String city) implements InstanceEvent {}

    /** A center has given all its workers away. Published on that center. */
    record CenterDrained(String city) implements InstanceEvent {}

    /** A drained center takes workers again. Published on that center. */
    record CenterResumed(String city) implements InstanceEvent {}

    /** A user has told a center to drain, or else to resume. Published on that center. */
    record DrainRequested(boolean drain) implements InstanceEvent {}

    /** A user has told a center to shut down. Published on that center. */
    record ShutdownRequested() implements InstanceEvent {}
}
