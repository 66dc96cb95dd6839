package dev.dispatch.center.cluster;

import java.time.Instant;
import java.util.Objects;

/**
 * Superheroes that moved to this center, by the names of both cities.
 *
 * @param at when the last of them took its first turn here
 * @param gapMillis the greatest lateness of their first turns here
 */
public record Takeover(Instant at, String from, String to, long heroes, long gapMillis, Reason reason) {

    /** Why superheroes move. */
    public enum Reason {
        /** Their center was lost. */
        CRASH,
        /** Their center left. */
        LEAVE,
        /** Their center was drained. */
        DRAIN,
        /** Their center is still in the cluster; for example, another center has joined. */
        REBALANCE,
        /** A reason that only newer centers know. */
        OTHER
    }

    /** Accepts a missing reason. */
    public Takeover {
        reason = Objects.requireNonNullElse(reason, Reason.OTHER);
    }
}
