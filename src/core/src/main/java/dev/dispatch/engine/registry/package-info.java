/** The registry of workers: the replicated rosters, the client which calls them, and planned terminations. */
@NullMarked
package dev.dispatch.engine.registry;

import org.jspecify.annotations.NullMarked;
