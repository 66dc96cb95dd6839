/**
 * Runs the Hazelcast member of an instance, and works around the parts of Hazelcast that are too slow or wrong for
 * Dispatch.
 *
 * <ul>
 *   <li>Start: {@link MemberStarter} starts the member with the settings of {@link MemberConfig}.
 *   <li>Discovery: {@link MemberNetwork} chooses the addresses, and {@link ReachabilityJoiner} joins the members that
 *       answer.
 *   <li>Failure detection: {@link LostConnectionListener} for killed members; {@link FastFailover} for silent ones.
 *   <li>Data: {@link MemberPromotion} lets the member hold data, and {@link MemberReset} drops the data after an
 *       eviction.
 *   <li>Encryption: the package {@code tls}. {@link HandshakeProbe} finds out why two members reject each other.
 *   <li>Other instances: {@link PeerQuery} asks them, and {@link PeerMessage} tells them.
 *   <li>Serialization: {@link CompactType} and {@link RecordCodec}.
 * </ul>
 *
 * <p>The library's package {@code membership} describes what follows the loss of a member.
 */
@NullMarked
package dev.dispatch.grid.member;

import org.jspecify.annotations.NullMarked;
