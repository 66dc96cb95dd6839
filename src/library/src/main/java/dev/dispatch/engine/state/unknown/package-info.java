/**
 * Preserves the fields that only another version of the application knows, so that a rolling deploy or a rollback loses
 * none. Begin with {@link UnknownFields}, which copies them from the stored JSON into the next state.
 *
 * <p>Inside a list or a set, it must first find out which element is which. {@link ElementOrigins} pairs the stored
 * elements with those that were read, and {@link ElementPairs} pairs these with the elements after the turn.
 */
@NullMarked
package dev.dispatch.engine.state.unknown;

import org.jspecify.annotations.NullMarked;
