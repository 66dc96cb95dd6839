package dev.dispatch.engine.call;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Lets the callers at this instance change a worker one after the other, so that they do not conflict. Best effort, and thread-safe. */
final class CallQueues {
    /** Afterwards a caller goes ahead: the function of an update may be slow, or wait for that caller. */
    private static final long PATIENCE_MILLIS = 1_000;

    private record Queue(Lock front, int callers) {}

    private final Map<String, Queue> queues = new ConcurrentHashMap<>();

    <R> R inOrder(String name, Supplier<R> call) {
        Lock front = queues.compute(
                        name,
                        (key, queue) -> queue == null
                                ? new Queue(new ReentrantLock(true), 1)
                                : new Queue(queue.front(), queue.callers() + 1))
                .front();
        boolean isFirst = false;
        try {
            isFirst = await(front);
            return call.get();
        } finally {
            if (isFirst) {
                front.unlock();
            }
            queues.computeIfPresent(
                    name, (key, queue) -> queue.callers() == 1 ? null : new Queue(front, queue.callers() - 1));
        }
    }

    private static boolean await(Lock front) {
        try {
            return front.tryLock(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the call reports it
            return false;
        }
    }
}
