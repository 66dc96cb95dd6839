/** Side jobs that the {@code Engine} runs during its start and in the background. No turn or call depends on them. */
@NullMarked
package dev.dispatch.engine.lifecycle;

import org.jspecify.annotations.NullMarked;
