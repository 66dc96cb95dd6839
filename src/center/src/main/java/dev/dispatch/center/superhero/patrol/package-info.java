/**
 * Takes the turns of the heroes that this center owns. Begin with {@link PatrolLoop}; {@link PatrolLifecycle} gives it
 * its threads. Nothing wakes the loop: it polls the rosters.
 */
@NullMarked
package dev.dispatch.center.superhero.patrol;

import org.jspecify.annotations.NullMarked;
