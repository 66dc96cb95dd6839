package dev.dispatch.bench.messages;

/**
 * Asks an instance for its part of a window.
 *
 * @param bank a kind of Dispatch, or a pool of plain rows
 * @param millis for how long new work begins
 */
public record Load(String bank, MessageShape shape, long millis) {}
