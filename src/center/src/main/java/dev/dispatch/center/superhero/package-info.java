/** Superheroes in plain Java: their state, and the rules by which they fight and rest. */
@NullMarked
package dev.dispatch.center.superhero;

import org.jspecify.annotations.NullMarked;
