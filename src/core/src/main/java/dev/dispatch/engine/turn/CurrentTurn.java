package dev.dispatch.engine.turn;

import org.jspecify.annotations.Nullable;

/** Tells code outside this package whether a turn has called it. */
public final class CurrentTurn {
    private static final ThreadLocal<@Nullable Boolean> IN_TURN = new ThreadLocal<>();

    private CurrentTurn() {}

    /** Whether the calling thread is taking a turn. */
    public static boolean isPresent() {
        return IN_TURN.get() != null;
    }

    static void enter() {
        IN_TURN.set(true);
    }

    static void exit() {
        IN_TURN.remove();
    }
}
