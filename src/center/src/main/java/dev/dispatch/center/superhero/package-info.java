/** Superheroes, the first kind of workers: their state, the rules of their turns, and their names. */
@NullMarked
package dev.dispatch.center.superhero;

import org.jspecify.annotations.NullMarked;
