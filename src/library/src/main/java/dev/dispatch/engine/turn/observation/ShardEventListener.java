package dev.dispatch.engine.turn.observation;

import dev.dispatch.engine.shard.poll.ShardEvents;

/** Listens to the events of the shards that this instance owns. */
@FunctionalInterface
public interface ShardEventListener {
    /**
     * Runs on the thread of the turn loop, so it must not block. The events have replies only if no save will send
     * those replies soon.
     */
    void on(String kind, int shard, ShardEvents events);
}
