package dev.dispatch.engine.cluster.member;

/** The order in which the parts of a center start; they stop in reverse. The web server starts last and stops first. */
public final class LifecyclePhase {
    /** The loop that runs due turns. */
    public static final int PATROL = 0;

    /** The center becomes a data member, so superheroes migrate to it, and is announced. On stop, it leaves the cluster. */
    public static final int MEMBERSHIP = 1;

    /** Loads and saves rosters; saves the rest before the center leaves. */
    public static final int STORE = 2;

    private LifecyclePhase() {}
}
