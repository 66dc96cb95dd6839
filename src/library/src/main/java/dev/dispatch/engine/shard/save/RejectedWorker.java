package dev.dispatch.engine.shard.save;

/** The database refuses the row of a worker, such as because of a constraint or a trigger. */
public record RejectedWorker(String name, String reason) {}
