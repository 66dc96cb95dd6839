/**
 * Reaches the heroes of the whole cluster. Begin with {@link HeroRegistry}, which sends a {@link HeroCommand} to the
 * roster of a hero. {@link PlannedTerminations} delays a termination, so that a user can undo it.
 */
@NullMarked
package dev.dispatch.center.superhero.registry;

import org.jspecify.annotations.NullMarked;
