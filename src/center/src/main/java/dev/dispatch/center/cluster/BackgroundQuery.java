package dev.dispatch.center.cluster;

import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ErrorHandler;

/**
 * A query that may wait for other centers, run in the background: one run at a time, at most one per interval, and only
 * on demand. All callers share the latest run. A failed run is logged and counted, and retried by a later call.
 * Thread-safe.
 */
public final class BackgroundQuery<T> {
    private final String thread;
    private final long intervalNanos;
    private final ErrorHandler failures;
    private @Nullable CompletableFuture<T> latest;
    private long startedAt;

    /** @param interval shortest time from the start of one run to the start of the next */
    public BackgroundQuery(String thread, Duration interval, TaskFailures failures) {
        this.thread = thread;
        this.intervalNanos = interval.toNanos();
        this.failures = failures.of(thread);
    }

    /**
     * Returns the latest run, or starts {@code query} if that run is done and was started an interval ago. Fails when
     * the run has taken longer than {@code timeout}, so that a query that hangs delays its callers only once.
     */
    public synchronized CompletableFuture<T> run(Supplier<T> query, Duration timeout) {
        long now = System.nanoTime();
        if (latest == null || (latest.isDone() && now - startedAt > intervalNanos)) {
            startedAt = now;
            latest = CompletableFuture.supplyAsync(query, task -> new Thread(task, thread).start())
                    .whenComplete((result, failure) -> {
                        // The library logs once why workers are unavailable, which can last for hours
                        if (failure != null && !(failure.getCause() instanceof WorkersUnavailableException)) {
                            failures.handleError(failure);
                        }
                    });
        }
        return latest.copy().orTimeout(startedAt + timeout.toNanos() - now, TimeUnit.NANOSECONDS);
    }
}
