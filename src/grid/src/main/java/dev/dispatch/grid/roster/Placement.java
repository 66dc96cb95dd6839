package dev.dispatch.grid.roster;

import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A member where workers live or lived.
 *
 * <p>A center's API and wire format count the moves of a roster in a field named {@code epoch}. That field is not the
 * epoch of the member list.
 *
 * @param centerId the id of the member, also in an application
 * @param city the name of the instance, kept here because the member may be gone
 * @param since the time of the member's first look at these workers
 * @param reason why they moved there; null if they did not move, or the reason is unknown
 */
public record Placement(
        UUID centerId, String city, Instant since, @Nullable Reason reason) {
    public Placement(UUID centerId, String city, Instant since) {
        this(centerId, city, since, null);
    }

    public Placement withReason(@Nullable Reason other) {
        return new Placement(centerId, city, since, other);
    }

    /** Why workers move. */
    public enum Reason {
        /** Their member was lost. */
        CRASH,
        /** Their member left. */
        LEAVE,
        /** Their member was drained. */
        DRAIN,
        /** Their member is still in the cluster; for example, another member has joined. */
        REBALANCE,
        /** Their member has merged back after a split. Meanwhile, both sides may have moved them. */
        MERGE,
        /** A reason that only newer members know. */
        OTHER
    }
}
