package dev.dispatch.engine.turn;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the gauges of one scrape share one scan. Micrometer does not say when a scrape begins. So a new scan runs when a
 * gauge asks a second time, or when the last scan is a second old. Thread-safe.
 */
final class SharedScan<T> {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<T> scan;
    private final LongSupplier nanoTime;
    private final Set<String> served = new HashSet<>();

    /** Also keeps a failure, so that a scrape waits for one timeout at most. */
    private @Nullable CompletableFuture<T> result;

    private long scannedAt;

    SharedScan(Supplier<T> scan, LongSupplier nanoTime) {
        this.scan = scan;
        this.nanoTime = nanoTime;
    }

    synchronized T read(String gauge) {
        if (result == null || served.contains(gauge) || nanoTime.getAsLong() - scannedAt >= MAX_AGE_NANOS) {
            served.clear();
            result = CompletableFuture.supplyAsync(scan, Runnable::run);
            scannedAt = nanoTime.getAsLong();
        }
        served.add(gauge);
        return result.join();
    }
}
