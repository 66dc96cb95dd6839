/**
 * Carries entry processors to the owners and backups of map entries, in batches. Begin with
 * {@link dev.dispatch.engine.cluster.member.transport.Transport}.
 *
 * <p>Hazelcast still places, migrates and repairs the entries. This package relies on its internal classes, so run the
 * tests of this package with each new Hazelcast.
 */
@NullMarked
package dev.dispatch.engine.cluster.member.transport;

import org.jspecify.annotations.NullMarked;
