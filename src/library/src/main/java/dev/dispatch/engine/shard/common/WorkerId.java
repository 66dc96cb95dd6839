package dev.dispatch.engine.shard.common;

/** Identifies a worker among those of all kinds. */
public record WorkerId(ShardId shard, String name) {}
