/** Faults and planned changes of real centers, and whether what the centers acknowledged holds afterwards. */
@NullMarked
package dev.dispatch.bench.faults;

import org.jspecify.annotations.NullMarked;
