/**
 * Converts the states and messages of workers to JSON and back, without loss. Begin with {@link StateCodec}.
 * {@link MessageCodec} uses one such codec for each class of messages.
 *
 * <p>The codec builds on three packages, which the main path does not need to know:
 *
 * <ul>
 *   <li>{@code exact} configures Jackson so that it loses nothing, and reports what a read could not keep.
 *   <li>{@code check} verifies that a state reads back equal, and says what to change if it does not.
 *   <li>{@code unknown} preserves the fields that only another version of the application knows.
 * </ul>
 */
@NullMarked
package dev.dispatch.engine.state;

import org.jspecify.annotations.NullMarked;
