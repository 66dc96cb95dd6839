/** Implements {@code Workers.watch}. {@link Watches} has the listeners, and {@link WatchPoller} reads their workers. */
@NullMarked
package dev.dispatch.engine.client.watch;

import org.jspecify.annotations.NullMarked;
