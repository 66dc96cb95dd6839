/** Takes the turns of an application's workers: the loop, its threads, retries and timeouts. */
@NullMarked
package dev.dispatch.engine.turn;

import org.jspecify.annotations.NullMarked;
