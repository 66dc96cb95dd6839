package dev.dispatch.engine.membership;

/**
 * Tells which rosters an instance must retire if it was left out. They lack what the others have done meanwhile. The store has that, even if
 * the others have ended. Not thread-safe.
 */
final class Retirement {
    /** The highest term of these rosters; 0 if the instance has a term, or they are retired. */
    private long upTo;

    /** Whether others may have gone on without this instance since its last term. */
    private boolean wasApart;

    /** The epoch in which this instance found no voter among the members; 0 if it finds one. */
    private long strandedIn;

    long upTo() {
        return upTo;
    }

    boolean isDue() {
        return wasApart && upTo != 0;
    }

    void termEnded(long highest) {
        upTo = highest;
    }

    void termBegan() {
        upTo = 0;
        wasApart = false;
    }

    void setApart() {
        wasApart = true;
    }

    /** An instance can hold copies although it has never had a term. So all of the epoch count, once for each time that it is stranded. */
    void strandedIn(long epoch) {
        if (epoch > strandedIn) {
            upTo = (epoch + 1) * Quorum.TERMS_PER_EPOCH - 1;
        }
        strandedIn = epoch;
    }

    /** The instance joins another side, whose rosters are not its to retire. */
    void rejoins(long highest) {
        upTo = Math.min(upTo, highest);
    }

    void done() {
        upTo = 0;
    }
}
