/**
 * Finds states and messages that would not come back from their JSON. Begin with {@link RoundTripCheck}, which compares
 * each written value with its copy. {@link Refusals} words the errors.
 */
@NullMarked
package dev.dispatch.engine.state.check;

import org.jspecify.annotations.NullMarked;
