package dev.dispatch.faults;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Stops one thread at a line of code, so that a freeze hits the thread there. Thread-safe. */
final class Stall {
    private final AtomicReference<CompletableFuture<Boolean>> caught =
            new AtomicReference<>(CompletableFuture.completedFuture(false));
    private final Semaphore resumed = new Semaphore(0);

    /** Marks the line. */
    void pass() {
        if (caught.get().complete(true)) {
            resumed.acquireUninterruptibly();
        }
    }

    /**
     * Returns whether a thread has stopped at the line within a second. An instance may own no worker that takes turns.
     */
    boolean catchNext() {
        caught.set(new CompletableFuture<>());
        return caught.get().completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
    }

    boolean resume() {
        resumed.release();
        return true;
    }
}
