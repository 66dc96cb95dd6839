package dev.dispatch.engine.client;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A fair lock for each worker that is being updated, so that callers at this instance do not conflict with each other.
 * The locks only save retries: the compare-and-set in the shard keeps updates correct. Thread-safe.
 */
final class UpdateLocks {
    /**
     * After this time a caller goes on without the lock, because the function of the holder may be slow, or wait for
     * that caller.
     */
    private static final long LOCK_TIMEOUT_MILLIS = 1_000;

    private record Queue(Lock lock, int callers) {}

    private final Map<String, Queue> queues = new ConcurrentHashMap<>();

    <R> R withLock(String name, Supplier<R> call) {
        Lock lock = queues.compute(
                        name,
                        (key, queue) -> queue == null
                                ? new Queue(new ReentrantLock(true), 1)
                                : new Queue(queue.lock(), queue.callers() + 1))
                .lock();
        boolean isLocked = false;
        try {
            isLocked = await(lock);
            return call.get();
        } finally {
            if (isLocked) {
                lock.unlock();
            }
            queues.computeIfPresent(
                    name, (key, queue) -> queue.callers() == 1 ? null : new Queue(lock, queue.callers() - 1));
        }
    }

    private static boolean await(Lock lock) {
        try {
            return lock.tryLock(LOCK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the call reports it
            return false;
        }
    }
}
