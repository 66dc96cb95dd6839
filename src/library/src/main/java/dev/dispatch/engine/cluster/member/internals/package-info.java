/**
 * Works around the parts of Hazelcast that are too slow or wrong for Dispatch, by means of its internal classes.
 * {@link MemberNodeContext} installs most of these workarounds.
 *
 * <ul>
 *   <li>Discovery: {@link ReachabilityJoiner} joins the members that answer. {@link HandshakeProbe} finds out why two
 *       members reject each other.
 *   <li>Failure detection: {@link LostConnectionListener} for killed members; {@link FastFailover} for silent ones.
 *   <li>Data: {@link MemberPromotion} lets the member hold data, and {@link MemberReset} drops the data after an
 *       eviction.
 * </ul>
 *
 * <p>The library's package {@code membership} describes what follows the loss of a member.
 */
@NullMarked
package dev.dispatch.engine.cluster.member.internals;

import org.jspecify.annotations.NullMarked;
