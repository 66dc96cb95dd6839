package dev.dispatch.engine.store;

import dev.dispatch.grid.sql.StoreException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Runs queries for other threads, one at a time. So they need only one connection, never join the transaction or tenant of a caller, and
 * are never interrupted, which would close the file of H2. The thread ends when it is idle. Thread-safe.
 */
final class LookupThread {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String place;
    private final ExecutorService executor;

    LookupThread(String namePrefix, String place) {
        CustomizableThreadFactory threads = new CustomizableThreadFactory(namePrefix);
        threads.setDaemon(true);
        this.executor = new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), threads);
        this.place = place;
    }

    /**
     * Waits for the result of a query.
     *
     * @throws StoreException if the database fails, or does not answer within 10 s
     */
    <T> T call(Callable<T> query) {
        Future<T> answer;
        try {
            answer = executor.submit(query);
        } catch (RejectedExecutionException e) {
            throw new StoreException("The application has stopped", false);
        }
        try {
            return answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StoreException failure ? failure : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new StoreException("%s did not answer within %s s".formatted(place, TIMEOUT.toSeconds()), false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException("Interrupted while waiting for the store", false);
        } finally {
            answer.cancel(false);
        }
    }

    void close() {
        executor.shutdown();
    }
}
