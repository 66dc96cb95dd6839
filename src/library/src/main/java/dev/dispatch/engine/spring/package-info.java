/**
 * Connects the {@code Engine} to a Spring Boot application: its auto-configurations, its phases and its health. Begin
 * with {@code WorkersAutoConfiguration}.
 */
@NullMarked
package dev.dispatch.engine.spring;

import org.jspecify.annotations.NullMarked;
