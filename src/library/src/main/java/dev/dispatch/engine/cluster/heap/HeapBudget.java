package dev.dispatch.engine.cluster.heap;

import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what still fits into the heaps of an application's instances. Calls, turns, the outbox and loads of all kinds
 * share one budget. Thread-safe.
 *
 * <p>A measurement asks all shards. So after each one, the budget grants a small part of the free memory without
 * measuring again. If a measurement is late or fails, the last one counts, less all that was granted since.
 *
 * <p>A full instance would crash, and its shards would then overflow the others. The budget keeps no reserve for the
 * loss of an instance, because it would then refuse workers that fit. An instance that waits for memory still becomes
 * ready, or an ordered start would never launch the next one.
 */
public final class HeapBudget {
    /**
     * The part of the free memory that this instance grants after a measurement; other instances do the same meanwhile.
     */
    private static final int SHARE = 50;

    private static final long MIN_GRANT = 64 << 10;

    /** For so long, a refusal is repeated without a measurement. */
    private static final Duration REFUSAL = Duration.ofSeconds(1);

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** No call is saved while the relay waits. */
    private static final Duration PATIENCE_OF_OUTBOX = Duration.ofMillis(100);

    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(10);
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private record Measurement(long startedAt, CompletableFuture<?> done) {}

    private final Supplier<CompletableFuture<HeapUsage>> survey;
    private final LongSupplier nanoTime;

    // Guarded by this
    private final Map<HeapLimit, Long> free = new EnumMap<>(HeapLimit.class);
    private final Map<String, Long> warnedAt = new HashMap<>();
    private HeapUsage usage = HeapUsage.UNKNOWN;
    private @Nullable Measurement latest;
    private long granted;
    private long held;

    public HeapBudget(Supplier<CompletableFuture<HeapUsage>> survey, LongSupplier nanoTime) {
        this.survey = survey;
        this.nanoTime = nanoTime;
    }

    /**
     * Reserves memory for one copy of workers or messages.
     *
     * @throws InsufficientMemoryException if they do not fit
     */
    public void reserve(long bytes, HeapLimit limit) {
        if (needsMeasurement(bytes, limit)) {
            measure(PATIENCE);
        }
        synchronized (this) {
            if (!take(bytes, limit)) {
                throw new InsufficientMemoryException(String.format(
                        Locale.ENGLISH,
                        "The workers do not fit into the heaps of the instances: they need %,d bytes more, and %,d are free. %s",
                        bytes,
                        remaining(limit),
                        usage.explain()));
            }
        }
    }

    /**
     * Keeps reserved bytes through measurements, which cannot see them before they are sent. A negative number releases
     * them.
     */
    public synchronized void hold(long bytes) {
        held += bytes;
        granted += Math.max(0, -bytes); // the last measurement may have missed them
    }

    /** Reserves memory for a row of the outbox. Returns false if the row must wait. */
    public boolean reserveForOutbox(long bytes) {
        // A measurement for each row would not see the earlier rows of the same page
        if (isOlderThan(PATIENCE_OF_OUTBOX.multipliedBy(2)) && needsMeasurement(bytes, HeapLimit.OUTBOX)) {
            measure(PATIENCE_OF_OUTBOX);
        }
        synchronized (this) {
            boolean fits = take(bytes, HeapLimit.OUTBOX);
            if (!fits) {
                warn("Committed changes wait in dispatch_outbox until the heaps have room");
            }
            return fits;
        }
    }

    /** Measures the heaps now. Empty if they do not answer soon. */
    public Optional<HeapUsage> measure() {
        boolean isFresh = measure(PATIENCE);
        synchronized (this) {
            return isFresh ? Optional.of(usage) : Optional.empty();
        }
    }

    /** Measures how many bytes of new workers still fit. Reserves nothing. */
    public long free() {
        measure(PATIENCE);
        synchronized (this) {
            return remaining(HeapLimit.CALLS);
        }
    }

    private synchronized boolean needsMeasurement(long bytes, HeapLimit limit) {
        if (usage.heaps().isEmpty()) {
            return true;
        }
        return bytes > remaining(limit)
                ? granted > 0 || isOlderThan(REFUSAL)
                : granted + bytes > Math.max(MIN_GRANT, free.getOrDefault(limit, 0L) / SHARE);
    }

    private synchronized boolean isOlderThan(Duration age) {
        return latest == null || nanoTime.getAsLong() - latest.startedAt() > age.toNanos();
    }

    /** New workers spread over all instances. If they do not, the next measurement shows that soon. */
    private long remaining(HeapLimit limit) {
        return Math.max(0, (long) ((double) free.getOrDefault(limit, Long.MAX_VALUE) / usage.share()) - granted - held);
    }

    private boolean take(long bytes, HeapLimit limit) {
        boolean fits = bytes <= remaining(limit);
        granted += fits ? bytes : 0;
        return fits;
    }

    /** Waits until the running measurement has this age at most, and returns whether it has succeeded. */
    private boolean measure(Duration patience) {
        Measurement running = start();
        try {
            running.done().get(running.startedAt() + patience.toNanos() - nanoTime.getAsLong(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            log.debug("Could not measure the heaps; the last measurement counts", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /**
     * Starts a measurement unless one is running. The survey runs outside the lock, which its answer needs on a thread
     * of Hazelcast.
     */
    private Measurement start() {
        CompletableFuture<Boolean> go = new CompletableFuture<>();
        Measurement running;
        synchronized (this) {
            if (latest == null || latest.done().isDone()) {
                long covered = granted;
                latest = new Measurement(
                        nanoTime.getAsLong(),
                        go.thenCompose(now -> survey.get()).thenAccept(result -> accept(result, covered)));
            }
            running = latest;
        }
        go.complete(true);
        return running;
    }

    private synchronized void accept(HeapUsage result, long covered) {
        usage = result;
        granted -= covered;
        for (HeapLimit limit : HeapLimit.values()) {
            free.put(limit, result.free(limit));
        }
        if (!result.survivesLoss()) {
            warn("If an instance stops or crashes, the heaps of the others cannot hold all workers");
        }
    }

    private void warn(String problem) {
        long now = nanoTime.getAsLong();
        Long last = warnedAt.get(problem);
        if (last == null || now - last > WARNING_INTERVAL.toNanos()) {
            warnedAt.put(problem, now);
            log.warn("{}. {}", problem, usage.explain());
        }
    }
}
