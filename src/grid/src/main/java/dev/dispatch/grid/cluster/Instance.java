package dev.dispatch.grid.cluster;

import java.time.Instant;
import java.util.Objects;
import java.util.UUID;

/**
 * The status that an instance announces to the others. A center adds its own figures; see {@link LocalInstance#extend}.
 */
public interface Instance {
    enum State {
        /** Holds no workers yet. */
        JOINING,
        ACTIVE,
        /** Gives its workers and backups away. */
        DRAINING,
        /** Holds no workers and no backups, but serves requests. */
        DRAINED,
        LEAVING,
        /** Has left without a graceful shutdown. */
        LOST
    }

    /** The id of its member; a new one after a restart, and after it has merged back into the cluster. */
    UUID id();

    /** Its name, which is unique among live instances. */
    String name();

    State state();

    /** Whether this is the instance that answers. */
    boolean self();

    Instant reportedAt();

    /** The maximum size of its heap in bytes; 0 if unknown. */
    long maxHeap();

    /** Returns a copy with what only the reading instance knows, for example that this instance is lost. */
    Instance seenAs(State known, boolean isReader);

    /** A status without figures. */
    record Plain(UUID id, String name, State state, boolean self, Instant reportedAt, long maxHeap)
            implements Instance {
        /** Accepts a state that only newer versions know. */
        public Plain {
            state = Objects.requireNonNullElse(state, State.ACTIVE);
        }

        @Override
        public Plain seenAs(State known, boolean isReader) {
            return new Plain(id, name, known, isReader, reportedAt, maxHeap);
        }
    }
}
