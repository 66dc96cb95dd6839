/** Viewers and callers that follow a worker, by the recipes of the manual. */
@NullMarked
package dev.dispatch.functional.watch;

import org.jspecify.annotations.NullMarked;
