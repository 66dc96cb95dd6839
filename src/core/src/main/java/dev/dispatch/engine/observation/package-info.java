/** What the logs and traces of an application learn about turns. */
@NullMarked
package dev.dispatch.engine.observation;

import org.jspecify.annotations.NullMarked;
