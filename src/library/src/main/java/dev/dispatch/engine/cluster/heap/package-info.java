/** Decides what still fits into the heaps of the cluster. Begin with {@link HeapBudget}. */
@NullMarked
package dev.dispatch.engine.cluster.heap;

import org.jspecify.annotations.NullMarked;
