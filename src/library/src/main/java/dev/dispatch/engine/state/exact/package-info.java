/**
 * Makes Jackson write and read values without loss. Begin with {@link ExactMapper}, which derives such a mapper from
 * the application's mapper. The other classes are its plug-ins, for numbers, times, enums and the names of fields.
 * During a read, they note unknown fields and lost values in a {@link ReadReport}.
 */
@NullMarked
package dev.dispatch.engine.state.exact;

import org.jspecify.annotations.NullMarked;
