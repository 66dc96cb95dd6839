/**
 * The life of a superhero. This package has the rules, in plain Java: {@link Superhero} is the state of a hero, and
 * {@link TurnRules} computes the next state.
 *
 * <p>Go on with the packages below, in this order: a {@code roster} holds heroes, the {@code registry} finds them, the
 * {@code patrol} takes their turns, and the {@code page} shows them.
 */
@NullMarked
package dev.dispatch.center.superhero;

import org.jspecify.annotations.NullMarked;
