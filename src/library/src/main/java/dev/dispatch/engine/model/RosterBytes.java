package dev.dispatch.engine.model;

/** The estimated heap for one replica of a roster, by what fills it. {@code messages} includes their keys, replies and follow-ups. */
public record RosterBytes(long workers, long messages, long deadLetters) {
    public long total() {
        return workers + messages + deadLetters;
    }
}
