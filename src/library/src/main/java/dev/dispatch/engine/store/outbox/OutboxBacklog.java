package dev.dispatch.engine.store.outbox;

/**
 * The rows of one kind that wait in the outbox.
 *
 * @param oldestAt when the oldest row was written, in epoch milliseconds
 */
public record OutboxBacklog(String kind, long rows, long oldestAt) {}
