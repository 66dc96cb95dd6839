/** Notices rare states of an instance: that it is alone, that it was frozen, or that it has lost most of the others. */
@NullMarked
package dev.dispatch.engine.cluster.checks;

import org.jspecify.annotations.NullMarked;
