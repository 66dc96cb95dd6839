package dev.dispatch.engine.turn.observation;

import org.jspecify.annotations.Nullable;

/** Carries a trace from a caller to a turn, as text. An application may lack Micrometer Tracing. */
public interface TracePropagator {
    TracePropagator NONE = new TracePropagator() {};

    /**
     * The trace context of this thread, as a W3C {@code traceparent} of 55 characters at most; null without a trace.
     */
    default @Nullable String current() {
        return null;
    }

    /** The id of this thread's trace; null unless it is sampled. */
    default @Nullable String sampledId() {
        return null;
    }

    /** Runs an action inside of a trace context that {@link #current} has returned, perhaps at another instance. */
    default void continueIn(String trace, Runnable action) {
        action.run();
    }
}
