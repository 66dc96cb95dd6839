package dev.dispatch.grid.roster;

import java.util.Comparator;
import java.util.Objects;

/**
 * The end of a worker.
 *
 * @param at in epoch milliseconds, as is {@code enlistedAt}
 */
public record Tombstone(Cause cause, long at, long enlistedAt, int turns) {
    private static final Comparator<Tombstone> ORDER = Comparator.comparingLong(Tombstone::enlistedAt)
            .thenComparingLong(Tombstone::at)
            .thenComparingInt(Tombstone::turns)
            .thenComparing(Tombstone::cause);

    /** Accepts a cause that only newer members know. */
    public Tombstone {
        cause = Objects.requireNonNullElse(cause, Cause.TERMINATED);
    }

    /** Why a worker is gone. */
    public enum Cause {
        /** Its own turn has ended it. The name is part of the protocol and of stores. */
        FALLEN,

        TERMINATED
    }

    /** The tombstone of the later worker. For one worker, the order is arbitrary, but the same everywhere. */
    public static Tombstone later(Tombstone a, Tombstone b) {
        return ORDER.compare(a, b) < 0 ? b : a;
    }
}
