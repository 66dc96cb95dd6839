/** The wire protocol of rosters: commands, queries, answers and their serialization. */
@NullMarked
package dev.dispatch.engine.registry.protocol;

import org.jspecify.annotations.NullMarked;
