/**
 * The life of a superhero. {@link HeroWorker} takes its turns, {@link Superhero} is its state, and {@link TurnRules}
 * computes the next state. The other classes count turns and moves for the page.
 *
 * <p>Go on with the packages below: the {@code registry} enlists and finds heroes, and the {@code page} shows them.
 */
@NullMarked
package dev.dispatch.center.superhero;

import org.jspecify.annotations.NullMarked;
