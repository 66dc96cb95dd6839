/**
 * Keeps turns from exhausting the connection pools of the application.
 *
 * <p>Each {@link ApplicationPool} has one {@link PoolGate}, at which a turn waits before its first connection.
 * {@link PoolUsage} tells the gate who holds the connections. The {@link PoolLimit} of a kind keeps the queue at the
 * gate short. The gate holds back neither the later connections of a turn, nor those that a turn takes without Spring.
 * {@link PoolBackoff} slows a kind down if those connections fill the pool.
 */
@NullMarked
package dev.dispatch.engine.turn.pool;

import org.jspecify.annotations.NullMarked;
