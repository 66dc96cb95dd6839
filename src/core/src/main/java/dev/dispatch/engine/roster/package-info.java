/** The workers of one partition, in plain Java: names, deadlines, placements, changes to save, and merges. */
@NullMarked
package dev.dispatch.engine.roster;

import org.jspecify.annotations.NullMarked;
