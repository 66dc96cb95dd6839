/**
 * Pushes the changed HTML of a page to its browsers, by STOMP over WebSocket. Begin with {@link LiveUpdates}, which
 * keeps a {@link Broadcast} for each section that somebody watches.
 */
@NullMarked
package dev.dispatch.center.superhero.page.live;

import org.jspecify.annotations.NullMarked;
