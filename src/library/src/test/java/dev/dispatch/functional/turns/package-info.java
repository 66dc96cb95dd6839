/** Turns that fail or hang, their outcomes, and recurring jobs. */
@NullMarked
package dev.dispatch.functional.turns;

import org.jspecify.annotations.NullMarked;
