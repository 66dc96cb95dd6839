/** How background work is timed. Begin with {@link Loop}. */
@NullMarked
package dev.dispatch.grid.time;

import org.jspecify.annotations.NullMarked;
