/**
 * Converts the states of workers to JSON and back. {@link StateCodec} is the entry point.
 *
 * <p>{@link ExactMapper} writes a state without loss, and {@link RoundTripCheck} checks that the state reads back
 * equal. {@link UnknownFields} and {@link AliasWriter} let two versions of an application share a state.
 * {@link TypeCheck} warns at the start about types whose values would be refused.
 */
@NullMarked
package dev.dispatch.engine.state;

import org.jspecify.annotations.NullMarked;
