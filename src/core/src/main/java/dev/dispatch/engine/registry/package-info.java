/** The replicated rosters, and the client that calls them: retries, merges, pages and the limit of the heaps. */
@NullMarked
package dev.dispatch.engine.registry;

import org.jspecify.annotations.NullMarked;
