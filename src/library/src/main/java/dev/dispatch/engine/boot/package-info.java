/**
 * Connects the {@code Engine} to a Spring Boot application: its auto-configurations, its phases and its health. Begin
 * with {@code WorkersAutoConfiguration}.
 */
@NullMarked
package dev.dispatch.engine.boot;

import org.jspecify.annotations.NullMarked;
