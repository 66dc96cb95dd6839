/** The path of a call, from a method of {@code Workers} to the roster of the worker. */
@NullMarked
package dev.dispatch.engine.call;

import org.jspecify.annotations.NullMarked;
