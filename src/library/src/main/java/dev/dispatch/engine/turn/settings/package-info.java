/** Declares the library's own settings, and binds and checks those of each kind. */
@NullMarked
package dev.dispatch.engine.turn.settings;

import org.jspecify.annotations.NullMarked;
