/**
 * The console and the HTTP API of an application's workers. Begin with {@link ConsoleRoutes}, which lists each route
 * with the controller that serves it. {@link ConsoleAccess} decides who may read and who may change.
 */
@NullMarked
package dev.dispatch.engine.console;

import org.jspecify.annotations.NullMarked;
