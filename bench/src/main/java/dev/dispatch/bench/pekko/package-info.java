/**
 * The peer on Apache Pekko Cluster Sharding: one typed entity per hero, with its own timer.
 *
 * <p>It does less than Dispatch: without a journal, the heroes of a lost member are gone.
 *
 * <p>Only the message that creates a hero and its reply are serialized: timers are local.
 */
@NullMarked
package dev.dispatch.bench.pekko;

import org.jspecify.annotations.NullMarked;
