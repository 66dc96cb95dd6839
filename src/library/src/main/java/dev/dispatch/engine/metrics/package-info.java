/** Reports meters and the failures of background tasks, also in an application without Micrometer. */
@NullMarked
package dev.dispatch.engine.metrics;

import org.jspecify.annotations.NullMarked;
