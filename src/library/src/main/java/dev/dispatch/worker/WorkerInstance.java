package dev.dispatch.worker;

/**
 * An instance of the application, as {@link WorkerInstances} sees it.
 *
 * @param name as in {@link Status#instance}
 * @param share its part of the workers of each kind, from 0 to 1. With few workers, the real part can differ much
 * @param self whether this is the instance that answers
 */
public record WorkerInstance(String name, State state, double share, boolean self) {

    /** Where an instance is in its life. */
    public enum State {
        /** It starts, and holds no workers yet. */
        JOINING,
        /** It holds workers, and takes their turns. */
        ACTIVE,
        /** It gives its workers away. */
        DRAINING,
        /** It holds no workers, but can use {@link Workers}. A caller-only instance is always in this state. */
        DRAINED,
        /** It stops gracefully. */
        LEAVING
    }
}
