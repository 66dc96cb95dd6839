package dev.dispatch.engine.spring.lifecycle;

import dev.dispatch.engine.background.Daemons;
import dev.dispatch.engine.client.beans.WorkerEventPublisher;
import dev.dispatch.engine.shard.poll.ShardEvents;
import dev.dispatch.engine.turn.observation.ShardEventListener;
import dev.dispatch.worker.InstanceChangedEvent;
import dev.dispatch.worker.Workers;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.scheduling.support.DelegatingErrorHandlingRunnable;
import org.springframework.util.ErrorHandler;

/**
 * Publishes the events of workers and instances in order on a thread of its own, so that no listener holds up a turn.
 * The queue is bounded, and the thread exists only while there are events. Thread-safe.
 */
public final class WorkerEvents implements ShardEventListener, AutoCloseable {
    static final int CAPACITY = 50_000;

    private static final int IDLE_SECONDS = 30;
    private static final int STOP_SECONDS = 2;
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final AtomicLong dropped = new AtomicLong();
    private final ThreadPoolExecutor executor;
    private final WorkerEventPublisher publisher;

    public WorkerEvents(ApplicationEventPublisher application, ErrorHandler failures) {
        executor = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(CAPACITY),
                Daemons.named("worker-events-"),
                (task, pool) -> drop());
        executor.allowCoreThreadTimeOut(true);
        publisher = new WorkerEventPublisher(
                application, task -> executor.execute(new DelegatingErrorHandlingRunnable(task, failures)));
    }

    @Override
    public void on(String kind, int shard, ShardEvents events) {
        publisher.on(kind, shard, events);
    }

    public void publish(InstanceChangedEvent event) {
        publisher.publish(event);
    }

    private void drop() {
        long count = dropped.incrementAndGet();
        if (Long.bitCount(count) == 1) { // logs each time the count has doubled
            log.warn("The listeners of worker events are too slow; events dropped so far: {}", count);
        }
    }

    /** Gives the listeners a short time for the waiting events, and then interrupts them. */
    @Override
    public void close() {
        executor.shutdown();
        try {
            if (executor.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        int waiting = executor.shutdownNow().size();
        log.warn("Interrupting a listener of worker events, because this instance stops; events dropped: {}", waiting);
    }
}
