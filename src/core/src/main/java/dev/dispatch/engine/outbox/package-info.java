/** The transactional outbox: writes changes in the application's transaction, and relays them to the rosters. */
@NullMarked
package dev.dispatch.engine.outbox;

import org.jspecify.annotations.NullMarked;
