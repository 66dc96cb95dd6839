/** Workers of an application, on Dispatch and its peers. Their turns do nothing, or call a server that checks them. */
@NullMarked
package dev.dispatch.bench.workers;

import org.jspecify.annotations.NullMarked;
