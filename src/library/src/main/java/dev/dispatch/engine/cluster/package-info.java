/**
 * Reaches the rosters of an application from any instance. Begin with {@link ReplicatingClient}.
 *
 * <p>With a store, {@link DurableClient} repeats a command until it is saved. The commands are in {@code protocol}.
 */
@NullMarked
package dev.dispatch.engine.cluster;

import org.jspecify.annotations.NullMarked;
