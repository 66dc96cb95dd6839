/** The plain values that shards take and give: names, ids and snapshots. */
@NullMarked
package dev.dispatch.engine.model.roster;

import org.jspecify.annotations.NullMarked;
