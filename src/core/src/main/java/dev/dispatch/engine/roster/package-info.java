/** The workers of one partition, in plain Java. It knows no kind of workers; see {@link dev.dispatch.engine.roster.Kind}. */
@NullMarked
package dev.dispatch.engine.roster;

import org.jspecify.annotations.NullMarked;
