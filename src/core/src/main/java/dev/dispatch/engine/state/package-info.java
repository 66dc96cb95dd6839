/** Turns the states of workers into JSON and back. Not for applications. */
@NullMarked
package dev.dispatch.engine.state;

import org.jspecify.annotations.NullMarked;
