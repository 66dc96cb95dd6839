package dev.dispatch.engine.cluster.member.internals;

import java.util.Set;
import java.util.UUID;

/**
 * The members of the cluster, as one member sees them at one moment.
 *
 * @param leaving members which have announced a graceful shutdown, whether or not they are still present
 * @param drained members which are draining or drained
 */
public record MembershipView(Set<UUID> present, Set<UUID> leaving, Set<UUID> drained) {}
