package dev.dispatch.engine.store.membership;

import dev.dispatch.grid.settings.ProcessShutdown;
import dev.dispatch.grid.settings.StartRefusedException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Waits for conditions while the instance starts. Each wait throws a {@link StartRefusedException} if the instance is
 * stopped meanwhile.
 */
record StartupWait(BooleanSupplier isStopped) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(20);

    /** Polls a cheap condition. Returns false after the timeout. */
    boolean until(BooleanSupplier condition, Duration timeout) {
        return poll(condition, timeout, POLL_INTERVAL);
    }

    /** Repeats a request until it returns true. After 20 s, the start goes on without the answer. */
    void retry(BooleanSupplier request) {
        poll(request, RETRY_TIMEOUT, RETRY_DELAY);
    }

    private boolean poll(BooleanSupplier condition, Duration timeout, Duration pause) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            ProcessShutdown.refuseStartIfInProgress();
            if (isStopped.getAsBoolean() || Thread.currentThread().isInterrupted()) {
                throw new StartRefusedException("Stopped during the start");
            }
            if (System.nanoTime() - start > timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(pause.toNanos());
        }
        return true;
    }
}
