package dev.dispatch.engine.model.value;

import dev.dispatch.engine.model.roster.ShardId;

/** Identifies a worker among those of all kinds. */
public record WorkerId(ShardId shard, String name) {}
