/** Rosters of heroes, in plain Java: each replica takes the same turns, so no state is sent after a turn. */
@NullMarked
package dev.dispatch.center.superhero.roster;

import org.jspecify.annotations.NullMarked;
