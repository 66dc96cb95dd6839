/**
 * Loads rosters from a store and saves their changes. This package decides what to write and when. The SQL is behind {@link StoreTable}.
 *
 * <p>Each instance runs one {@link StoreLoop}, which reports to a {@link StoreStatus}:
 *
 * <ul>
 *   <li>An application runs a {@link CommitLoop}. Its store is the truth, so each save is a compare-and-set. Start reading there.
 *   <li>A dispatch center runs a {@link WriteBehindLoop}. Its truth is in memory, so the later state of a row wins.
 * </ul>
 */
@NullMarked
package dev.dispatch.engine.save;

import org.jspecify.annotations.NullMarked;
