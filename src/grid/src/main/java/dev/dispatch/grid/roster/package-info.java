/**
 * A roster holds the workers of one kind and partition, in plain Java. This package has what all rosters share: names,
 * slots, tombstones, deduplication, queries and merges. Begin with {@link Roster}.
 */
@NullMarked
package dev.dispatch.grid.roster;

import org.jspecify.annotations.NullMarked;
