/**
 * Encrypts the connections between members with mutual TLS.
 *
 * <ul>
 *   <li>{@link MemberTls} has the key and the parameters, from an SSL bundle or from a shared secret.
 *   <li>{@link ClusterCertificate} derives a key and its certificate from that secret.
 *   <li>{@link TlsChannel} encrypts one connection. It uses internal classes of Hazelcast.
 * </ul>
 */
@NullMarked
package dev.dispatch.engine.cluster.member.tls;

import org.jspecify.annotations.NullMarked;
