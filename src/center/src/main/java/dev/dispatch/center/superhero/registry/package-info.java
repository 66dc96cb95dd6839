/**
 * Enlists, finds and terminates heroes; begin with {@link HeroRegistry}. A large batch and a termination that can be
 * undone both outlast a request, so each of them is a worker too.
 */
@NullMarked
package dev.dispatch.center.superhero.registry;

import org.jspecify.annotations.NullMarked;
