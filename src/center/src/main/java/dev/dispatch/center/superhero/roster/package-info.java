/**
 * Holds the heroes of one partition, in plain Java. Begin with {@link HeroRoster}; {@link RosterBeat} takes the turns.
 * The other classes hold its parts: the states, the tombstones, the moves between centers, and the unsaved changes.
 */
@NullMarked
package dev.dispatch.center.superhero.roster;

import org.jspecify.annotations.NullMarked;
