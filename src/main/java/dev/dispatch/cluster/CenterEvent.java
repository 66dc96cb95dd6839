package dev.dispatch.cluster;

/** A center joined, left, or is to change its state. Published on one center of the cluster only. */
public sealed interface CenterEvent {
    /** Published on the center that joined. */
    record CenterJoined(String city) implements CenterEvent {}

    /** A center merged back after a split. Published on that center. */
    record CenterRejoined(String city) implements CenterEvent {}

    /** A center left gracefully. Published on the oldest remaining center. */
    record CenterLeft(String city) implements CenterEvent {}

    /** A center left without a graceful shutdown. Published on the oldest remaining center. */
    record CenterLost(String city) implements CenterEvent {}

    /** A center has given all its workers away. Published on that center. */
    record CenterDrained(String city) implements CenterEvent {}

    /** A drained center takes workers again. Published on that center. */
    record CenterResumed(String city) implements CenterEvent {}

    /** A user has told a center to drain, or else to resume. Published on that center. */
    record DrainRequested(boolean drain) implements CenterEvent {}

    /** A user has told a center to shut down. Published on that center. */
    record ShutdownRequested() implements CenterEvent {}
}
