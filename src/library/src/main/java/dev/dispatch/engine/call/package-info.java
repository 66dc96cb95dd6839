/** The {@code Workers} beans, and the path of their calls to the rosters; begin with {@code KindWorkers}. */
@NullMarked
package dev.dispatch.engine.call;

import org.jspecify.annotations.NullMarked;
