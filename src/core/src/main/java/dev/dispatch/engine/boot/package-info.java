/** Starts the engine inside of a Spring Boot application. */
@NullMarked
package dev.dispatch.engine.boot;

import org.jspecify.annotations.NullMarked;
