/**
 * Runs the Hazelcast member of an instance. {@link MemberStarter} starts it with the settings of {@link MemberConfig}.
 * {@link PeerQuery} asks other members, {@link PeerMessage} tells them, and {@link CompactType} serializes what
 * travels.
 *
 * <p>Below this package, {@code network} chooses the addresses, {@code tls} encrypts, {@code transport} sends commands
 * in batches, and {@code internals} works around the parts of Hazelcast that are too slow or wrong for Dispatch.
 */
@NullMarked
package dev.dispatch.engine.cluster.member;

import org.jspecify.annotations.NullMarked;
