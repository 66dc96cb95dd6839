package dev.dispatch.engine.cluster;

import java.time.Instant;
import java.util.Objects;
import java.util.UUID;

/**
 * The status that an instance announces to the others.
 *
 * @param id of its member; a new one after a restart, and after it has merged back into the cluster
 * @param name unique among live instances
 * @param self whether this is the instance that answers
 * @param maxHeap the maximum size of its heap in bytes; 0 if unknown
 */
public record Instance(UUID id, String name, State state, boolean self, Instant reportedAt, long maxHeap) {

    public enum State {
        /** Holds no workers yet. */
        JOINING,
        ACTIVE,
        /** Gives its workers and backups away. */
        DRAINING,
        /** Holds no workers and no backups, but serves requests. */
        DRAINED,
        LEAVING
    }

    /** Accepts a state that only newer versions know. */
    public Instance {
        state = Objects.requireNonNullElse(state, State.ACTIVE);
    }

    Instance seenBy(boolean isItself) {
        return new Instance(id, name, state, isItself, reportedAt, maxHeap);
    }
}
