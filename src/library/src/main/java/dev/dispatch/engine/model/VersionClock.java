package dev.dispatch.engine.model;

/**
 * Gives each change of a worker its version. When the sides of a split merge, the higher version wins.
 *
 * <p>A version is normally the time of the change. The smaller side of a split only adds one to the last version. So
 * its change wins only if the larger side has not changed the worker.
 */
final class VersionClock {
    private boolean isInMinority;

    long after(long version, long now) {
        return isInMinority ? version + 1 : Math.max(now, version + 1);
    }

    /** Whether the last exchange of the home said that it may be on the smaller side of a split. */
    boolean isInMinority() {
        return isInMinority;
    }

    void setInMinority(boolean isInMinority) {
        this.isInMinority = isInMinority;
    }
}
