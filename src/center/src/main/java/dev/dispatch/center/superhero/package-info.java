/** Superheroes: their state, the rules by which they fight and rest, and their names. */
@NullMarked
package dev.dispatch.center.superhero;

import org.jspecify.annotations.NullMarked;
