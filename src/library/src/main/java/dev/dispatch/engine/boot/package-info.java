/**
 * Starts and stops the engine in a Spring Boot application; begin with {@code WorkerEngine}. Also serves the kinds that
 * only other instances have, and reports health.
 */
@NullMarked
package dev.dispatch.engine.boot;

import org.jspecify.annotations.NullMarked;
