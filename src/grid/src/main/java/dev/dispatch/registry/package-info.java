/** An exception that was released under this name. New code catches the types of {@code dev.dispatch.worker}. */
@NullMarked
package dev.dispatch.registry;

import org.jspecify.annotations.NullMarked;
