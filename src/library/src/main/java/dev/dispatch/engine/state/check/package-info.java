/**
 * Finds states and messages that would not come back from their JSON. Begin with {@link RoundTripCheck}, which compares
 * each written value with its copy. {@link TypeInspector} looks for the same faults at the start, in the declared
 * types. {@link Remedies} words the advice for both.
 */
@NullMarked
package dev.dispatch.engine.state.check;

import org.jspecify.annotations.NullMarked;
