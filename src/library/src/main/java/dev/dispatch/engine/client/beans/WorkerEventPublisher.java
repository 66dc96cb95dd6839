package dev.dispatch.engine.client.beans;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.poll.ShardEvents;
import dev.dispatch.engine.turn.observation.ShardEventListener;
import dev.dispatch.worker.DeadLetterEvent;
import dev.dispatch.worker.WorkerGaveUpEvent;
import dev.dispatch.worker.Workers;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Publishes an application event for each worker that gave up, and for each dead letter. Logs what a listener throws.
 *
 * @param executor runs the listeners
 */
public record WorkerEventPublisher(ApplicationEventPublisher application, Executor executor)
        implements ShardEventListener {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** Runs the listeners in the calling thread. */
    public WorkerEventPublisher(ApplicationEventPublisher application) {
        this(application, Runnable::run);
    }

    @Override
    public void on(String kind, int shard, ShardEvents events) {
        for (ShardEvents.GaveUp worker : events.gaveUp()) {
            publish(new WorkerGaveUpEvent(kind, worker.name(), worker.attempts(), worker.failure()));
        }
        for (Envelope letter : events.deadLetters()) {
            publish(eventOf(kind, letter));
        }
    }

    public static DeadLetterEvent eventOf(String kind, Envelope letter) {
        Message message = letter.message();
        return new DeadLetterEvent(
                kind,
                message.name(),
                message.id().toString(),
                message.type(),
                message.key(),
                letter.attempts(),
                letter.failure());
    }

    public void publish(Object event) {
        executor.execute(() -> {
            try {
                application.publishEvent(event);
            } catch (RuntimeException e) {
                log.error("A listener failed on {}; the event is not repeated", event, e);
            }
        });
    }
}
