/** A class whose name is part of the protocol between centers. */
@NullMarked
package dev.dispatch.registry.protocol;

import org.jspecify.annotations.NullMarked;
