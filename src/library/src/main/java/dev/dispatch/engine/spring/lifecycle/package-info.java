/** Builds, starts and stops the parts of an instance. Begin with {@link Engine}. */
@NullMarked
package dev.dispatch.engine.spring.lifecycle;

import org.jspecify.annotations.NullMarked;
