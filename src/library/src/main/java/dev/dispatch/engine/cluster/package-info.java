/**
 * The instances of the cluster: their names and states, how they join, drain and leave, and the gate that decides
 * whether this instance may act. Begin with {@link GridMember}.
 *
 * <p>The packages below configure Hazelcast ({@code member}), and reach the shards ({@code shards}, {@code protocol}).
 */
@NullMarked
package dev.dispatch.engine.cluster;

import org.jspecify.annotations.NullMarked;
