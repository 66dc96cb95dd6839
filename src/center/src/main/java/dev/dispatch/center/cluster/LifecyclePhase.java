package dev.dispatch.center.cluster;

/** The order in which the parts of a member start; they stop in reverse. The web server starts last and stops first. */
public final class LifecyclePhase {
    /** The loop that runs due turns. */
    public static final int TURNS = 0;

    /** The member becomes a data member, so workers migrate to it, and is announced. On stop, it leaves the cluster. */
    public static final int MEMBERSHIP = 1;

    /** Loads and saves rosters; saves the rest before the member leaves. */
    public static final int STORE = 2;

    private LifecyclePhase() {}
}
