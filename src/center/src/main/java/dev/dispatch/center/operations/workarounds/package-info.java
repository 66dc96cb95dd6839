/**
 * Changes the defaults of the JVM, Spring Boot and Logback that would slow down or block a center. Begin with
 * {@link Workarounds}.
 */
@NullMarked
package dev.dispatch.center.operations.workarounds;

import org.jspecify.annotations.NullMarked;
