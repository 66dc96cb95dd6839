/** Health, metrics, alerts and traces. */
@NullMarked
package dev.dispatch.functional.observability;

import org.jspecify.annotations.NullMarked;
