package dev.dispatch.engine.turn;

/** Tells code outside this package whether a turn has called it. */
public final class CurrentTurn {
    private CurrentTurn() {}

    /** Whether the calling thread is taking a turn. */
    public static boolean isPresent() {
        return RunningTurn.isInTurn();
    }
}
