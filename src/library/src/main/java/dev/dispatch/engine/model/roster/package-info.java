/** The plain values that rosters take and give: names, snapshots, searches and selections. */
@NullMarked
package dev.dispatch.engine.model.roster;

import org.jspecify.annotations.NullMarked;
