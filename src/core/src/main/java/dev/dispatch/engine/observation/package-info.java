/** What the health, logs and traces of a process show of the engine. */
@NullMarked
package dev.dispatch.engine.observation;

import org.jspecify.annotations.NullMarked;
