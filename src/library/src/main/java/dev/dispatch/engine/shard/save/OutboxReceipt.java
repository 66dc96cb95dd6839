package dev.dispatch.engine.shard.save;

/**
 * Identifies a row of the outbox that a shard has applied to a worker.
 *
 * @param createdAt of the row, in epoch milliseconds; a database can give an id again after a failover
 */
public record OutboxReceipt(String name, long id, long createdAt) {}
