/** One web application, with and without Dispatch. */
@NullMarked
package dev.dispatch.bench.footprint;

import org.jspecify.annotations.NullMarked;
