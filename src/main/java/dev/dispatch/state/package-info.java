/** Turns the states of workers into JSON and back. Not for applications. */
@NullMarked
package dev.dispatch.state;

import org.jspecify.annotations.NullMarked;
