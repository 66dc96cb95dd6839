/** The console and the HTTP API of an application's workers. */
@NullMarked
package dev.dispatch.engine.console;

import org.jspecify.annotations.NullMarked;
