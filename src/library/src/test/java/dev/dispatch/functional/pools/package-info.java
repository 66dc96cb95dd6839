/** Turns and calls that share a pool of connections with the application. */
@NullMarked
package dev.dispatch.functional.pools;

import org.jspecify.annotations.NullMarked;
