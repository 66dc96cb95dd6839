/**
 * Runs workers of your own on all instances of an application: write a {@link dev.dispatch.worker.Worker}, and enlist workers with
 * {@link dev.dispatch.worker.Workers}.
 *
 * <p>A worker has a name, a state and a next turn. The state outlives any single instance, and a turn that an instance has not completed is
 * taken again by another one.
 */
@NullMarked
package dev.dispatch.worker;

import org.jspecify.annotations.NullMarked;
