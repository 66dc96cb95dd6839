/**
 * A roster holds the workers of one kind and partition, in plain Java. This package has what all rosters share: names,
 * slots, placements, tombstones, deduplication, queries and merges. It also has the write-behind log of a center's
 * rosters. Start with {@link dev.dispatch.engine.roster.Roster}.
 */
@NullMarked
package dev.dispatch.engine.roster;

import org.jspecify.annotations.NullMarked;
