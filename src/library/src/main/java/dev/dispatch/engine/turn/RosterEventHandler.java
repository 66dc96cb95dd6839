package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.ReplicatingClient;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.value.RosterEvents;
import dev.dispatch.engine.turn.observation.FailureLog;
import dev.dispatch.grid.settings.DispatchProperties.Acknowledge;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ErrorHandler;

/**
 * Acts on the {@link RosterEvents} of a kind: logs what was given up, and tells the listener. Only the thread of the
 * {@link TurnLoop} calls it.
 */
final class RosterEventHandler {
    private final WorkerKind<?> kind;
    private final ReplicatingClient client;
    private final @Nullable Committer committer;
    private final RosterEventListener listener;
    private final ErrorHandler errors;

    // These have their own rate limits, so that the failed attempts before them cannot hide them
    private final FailureLog deadLetters;
    private final FailureLog gaveUp;

    RosterEventHandler(
            WorkerKind<?> kind,
            ReplicatingClient client,
            @Nullable Committer committer,
            RosterEventListener listener,
            ErrorHandler errors) {
        this.kind = kind;
        this.client = client;
        this.committer = committer;
        this.listener = listener;
        this.errors = errors;
        String name = kind.name();
        this.deadLetters = new FailureLog(
                name, "A message to", "More messages to " + name + " become dead letters", System::nanoTime);
        this.gaveUp =
                new FailureLog(name, "A turn of", "More turns of " + name + " use up their attempts", System::nanoTime);
    }

    void handle(int roster, RosterEvents news) {
        if (news.equals(RosterEvents.NONE)) {
            return;
        }
        news.deadLetters().forEach(this::logDeadLetter);
        news.gaveUp().forEach(this::logGaveUp);
        try {
            listener.on(kind.name(), roster, savesSendReplies() ? withoutReplies(news) : news);
        } catch (RuntimeException e) {
            errors.handleError(e); // the turns of the same answer must still begin
        }
    }

    private boolean savesSendReplies() {
        return committer != null
                && committer.outage() == null
                && client.properties().store().acknowledge() != Acknowledge.MEMORY;
    }

    private static RosterEvents withoutReplies(RosterEvents news) {
        return new RosterEvents(news.deadLetters(), news.gaveUp(), List.of(), news.hasFollowUps());
    }

    private void logDeadLetter(Envelope letter) {
        deadLetters.log(
                letter.name(),
                "is now a dead letter (%s, id %s): %s"
                        .formatted(letter.message().type(), letter.id(), letter.failure()));
    }

    private void logGaveUp(RosterEvents.GaveUp worker) {
        String next =
                worker.isPaused() ? "the worker is paused until it is resumed" : "the job waits for its next time";
        gaveUp.log(
                worker.name(),
                "gave up after attempt %d, and %s: %s".formatted(worker.attempts(), next, worker.failure()));
    }
}
