package dev.dispatch.grid.roster;

import java.util.Set;
import java.util.UUID;

/**
 * The members of the cluster, as one member sees them at one moment. It is sent with a command, so all replicas of a
 * roster record the same reason for a move.
 *
 * @param leaving members which have announced a graceful shutdown, whether or not they are still present
 * @param drained members which are draining or drained
 * @param merged former ids of present members: a member that merges back after a split gets a new id
 */
public record MembershipView(Set<UUID> present, Set<UUID> leaving, Set<UUID> drained, Set<UUID> merged) {
    /** Why workers no longer live at a member. */
    public Placement.Reason whyMovedFrom(UUID member) {
        if (leaving.contains(member)) {
            return Placement.Reason.LEAVE;
        }
        if (drained.contains(member) && present.contains(member)) {
            return Placement.Reason.DRAIN;
        }
        if (merged.contains(member)) {
            return Placement.Reason.MERGE;
        }
        return present.contains(member) ? Placement.Reason.REBALANCE : Placement.Reason.CRASH;
    }
}
