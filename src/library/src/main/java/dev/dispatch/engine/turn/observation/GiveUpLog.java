package dev.dispatch.engine.turn.observation;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.poll.ShardEvents;

/**
 * Logs what the shards of a kind have given up: messages that became dead letters, and turns that used up their
 * attempts.
 */
public final class GiveUpLog {
    // These have their own rate limits, so that the failed attempts before them cannot hide them
    private final FailureLog deadLetters;
    private final FailureLog turns;

    public GiveUpLog(String kind) {
        this.deadLetters = new FailureLog(
                kind, "A message to", "More messages to " + kind + " become dead letters", System::nanoTime);
        this.turns =
                new FailureLog(kind, "A turn of", "More turns of " + kind + " use up their attempts", System::nanoTime);
    }

    public void log(ShardEvents events) {
        events.deadLetters().forEach(this::logDeadLetter);
        events.gaveUp().forEach(this::logTurn);
    }

    private void logDeadLetter(Envelope letter) {
        deadLetters.log(
                letter.name(),
                "is now a dead letter (%s, id %s): %s"
                        .formatted(letter.message().type(), letter.id(), letter.failure()));
    }

    private void logTurn(ShardEvents.GaveUp worker) {
        String next =
                worker.isPaused() ? "the worker is paused until it is resumed" : "the job waits for its next time";
        turns.log(
                worker.name(),
                "gave up after attempt %d, and %s: %s".formatted(worker.attempts(), next, worker.failure()));
    }
}
