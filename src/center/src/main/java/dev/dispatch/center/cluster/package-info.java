/**
 * The centers of the cluster. {@link Centers} knows them, with their addresses, their figures and their takeovers.
 * {@code CenterProgram} connects a center to the Hazelcast member of the library.
 */
@NullMarked
package dev.dispatch.center.cluster;

import org.jspecify.annotations.NullMarked;
