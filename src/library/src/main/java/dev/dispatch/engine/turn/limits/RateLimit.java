package dev.dispatch.engine.turn.limits;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ErrorHandler;

/**
 * Spaces the attempts of one kind evenly, in the whole cluster. Each attempt needs a slot: a time that no other attempt
 * has. An instance with due turns reserves the next few slots by compare-and-set, so the rate goes where the work is.
 * An unused slot expires, so nothing adds up to a burst.
 *
 * <p>Times are in nanoseconds of the cluster's clock. Only the thread of the turn loop calls it.
 */
public final class RateLimit<T> {
    /** A turn is fetched from its shard this long before its slot, because a poll takes time. */
    private static final long LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * A slot expires after this time. At a low rate, a missed slot costs more, so a slot then lasts for a twentieth of
     * the interval.
     */
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    /** One reservation covers at most this time, or one slot. */
    private static final long RESERVATION_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int MAX_SLOTS = 10_000;

    /** If more reservations seem to be ahead, the clock has stepped back or the rate was far lower. */
    private static final int MAX_RESERVATIONS = 200;

    private static final long POLL_MILLIS = 2;

    private final String kind;
    private final long interval;
    private final ConcurrentMap<String, Long> lastSlots;
    private final InstantSource clock;
    private final Executor executor;
    private final ErrorHandler failures;
    private final Deque<Long> slots = new ArrayDeque<>();

    /** Turns that have left their shards, and wait for their slots. */
    private final Deque<T> queued = new ArrayDeque<>();

    private @Nullable CompletableFuture<long[]> reserving;

    /** The size of the last reservation. It doubles while all slots are used. */
    private int batch;

    private boolean hasExpiredSlots;
    private boolean isReached;
    private volatile long failedAt;

    /**
     * Reserves nothing yet.
     *
     * @param lastSlots the last reserved slot of each kind, shared by the cluster
     * @param executor for the calls of that map, which block
     */
    public RateLimit(
            String kind,
            double rate,
            ConcurrentMap<String, Long> lastSlots,
            InstantSource clusterClock,
            Executor executor,
            ErrorHandler failures) {
        this.kind = kind;
        this.interval = (long) Math.ceil(TimeUnit.SECONDS.toNanos(1) / rate);
        this.lastSlots = lastSlots;
        this.clock = clusterClock;
        this.executor = executor;
        this.failures = failures;
    }

    private long now() {
        return TimeUnit.MILLISECONDS.toNanos(clock.millis());
    }

    /** Adds turns that wait for their slots. */
    public void enqueue(Collection<? extends T> turns) {
        queued.addAll(turns);
    }

    /** Forgets the turns that wait for slots. */
    public void clear() {
        queued.clear();
    }

    /** Returns the turns whose slots have come. */
    public List<T> release() {
        if (reserving != null && reserving.isDone()) {
            long[] reserved = reserving.join();
            reserving = null;
            LongStream.of(reserved).forEach(slots::add);
            isReached = reserved.length > 0 && slots.getLast() > now();
        }
        long now = now();
        List<T> released = new ArrayList<>();
        while (!slots.isEmpty()) {
            if (slots.getFirst() < now - Math.max(SLACK_NANOS, interval / 20)
                    || slots.getFirst() > latestPlausibleSlot(now)) {
                hasExpiredSlots = true;
            } else if (slots.getFirst() <= now && !queued.isEmpty()) {
                released.add(queued.remove());
            } else {
                break;
            }
            slots.remove();
        }
        return released;
    }

    /** How many more turns may leave their shards now. */
    public int capacity() {
        long soon = now() + LEAD_NANOS;
        return (int) slots.stream().takeWhile(slot -> slot <= soon).count() - queued.size();
    }

    /**
     * Reserves slots if they run short. Returns how long nothing is to do, in milliseconds.
     *
     * @param isDue whether turns are due in the shards here
     * @param hasRoom whether the threads and pools of this instance could take another turn
     */
    public long reserve(boolean isDue, boolean hasRoom) {
        long now = now();
        boolean needsSlots = queued.size() > slots.size() || (isDue && hasRoom && slots.size() <= batch / 2);
        if (needsSlots && reserving == null && Math.abs(now - failedAt) >= RESERVATION_NANOS) {
            int most = (int) Math.min(MAX_SLOTS, RESERVATION_NANOS / interval);
            int count = Math.max(1, hasExpiredSlots ? batch / 2 : Math.min(most, 2 * batch));
            batch = count;
            hasExpiredSlots = false;
            reserving = CompletableFuture.supplyAsync(() -> reserveInCluster(count), executor)
                    .exceptionally(failure -> {
                        failedAt = now();
                        failures.handleError(failure.getCause() == null ? failure : failure.getCause());
                        return new long[0];
                    });
        } else if (!isDue && queued.isEmpty()) {
            batch = 0;
        }
        if (reserving != null) {
            return POLL_MILLIS;
        }
        if (needsSlots && slots.isEmpty()) {
            return TimeUnit.NANOSECONDS.toMillis(RESERVATION_NANOS); // after a failure
        }
        if (slots.isEmpty() || (queued.isEmpty() && !(isDue && hasRoom))) {
            return Long.MAX_VALUE;
        }
        long next = slots.getFirst() - (queued.isEmpty() ? LEAD_NANOS : 0);
        return Math.max(POLL_MILLIS, TimeUnit.NANOSECONDS.toMillis(next - now));
    }

    private long[] reserveInCluster(int count) {
        while (true) {
            Long last = lastSlots.get(kind);
            long now = now();
            long first = last == null || last > latestPlausibleSlot(now) ? now : Math.max(now, last + interval);
            long end = first + (count - 1) * interval;
            if (last == null ? lastSlots.putIfAbsent(kind, end) == null : lastSlots.replace(kind, last, end)) {
                return LongStream.range(0, count).map(i -> first + i * interval).toArray();
            }
        }
    }

    private long latestPlausibleSlot(long now) {
        return now + MAX_RESERVATIONS * Math.max(RESERVATION_NANOS, interval);
    }

    /** Whether the last reservation had to wait for its slots. */
    public boolean isReached() {
        return isReached;
    }
}
