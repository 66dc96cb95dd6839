/**
 * The data structures that keep a shard small and fast. The main path can be read without them.
 *
 * <p>{@link PackedEntries} packs each waiting worker into one byte array, and {@link DeadlineIndex} finds the worker
 * that is due first. {@link UnsavedMail} keeps only the last unsaved change of each message, and {@link Tombstones}
 * remembers ended workers in a few bytes each.
 */
@NullMarked
package dev.dispatch.engine.shard.memory;

import org.jspecify.annotations.NullMarked;
