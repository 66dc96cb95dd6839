/**
 * The replicated rosters, the commands and queries that all rosters know, and the client that sends them. Begin with
 * {@link RosterClient}.
 */
@NullMarked
package dev.dispatch.grid.registry;

import org.jspecify.annotations.NullMarked;
