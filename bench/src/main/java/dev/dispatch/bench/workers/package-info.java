/** Workers of an application, on Dispatch and its peers. Their turns only change their state. */
@NullMarked
package dev.dispatch.bench.workers;

import org.jspecify.annotations.NullMarked;
