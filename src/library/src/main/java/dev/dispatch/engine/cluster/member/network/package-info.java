/**
 * Chooses the address at which a member listens, and the addresses at which it searches for the others; begin with
 * {@link MemberNetwork}. {@link Retry} repeats an operation that a change of the cluster has failed.
 */
@NullMarked
package dev.dispatch.engine.cluster.member.network;

import org.jspecify.annotations.NullMarked;
