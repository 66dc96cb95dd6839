package dev.dispatch.engine.turn;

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
 * Spaces the attempts of one kind evenly, in the whole cluster. Each attempt needs a slot: a time that no other attempt has. An instance
 * with due turns reserves the next few slots by compare-and-set, so the rate goes where the work is. An unused slot expires, so nothing
 * adds up to a burst.
 *
 * <p>Times are in nanoseconds of the cluster's clock. Only the {@link TurnLoop} calls it.
 */
final class RateLimit<T> {
    /** A turn leaves its roster so long before its slot, as an exchange takes time. */
    private static final long LEAD = TimeUnit.MILLISECONDS.toNanos(50);

    /** A turn begins at most so long after its slot, or a twentieth of the interval: with a low rate, a missed slot costs much. */
    private static final long SLACK = TimeUnit.MILLISECONDS.toNanos(30);

    /** One reservation covers at most this time, or one slot. */
    private static final long SPAN = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int MOST_SLOTS = 10_000;

    /** If more reservations seem to be ahead, the clock has stepped back or the rate was far lower. */
    private static final int MOST_RESERVATIONS = 200;

    private static final long POLL_MILLIS = 2;

    private final String kind;
    private final long interval;
    private final ConcurrentMap<String, Long> lastSlots;
    private final InstantSource clock;
    private final Executor executor;
    private final ErrorHandler failures;
    private final Deque<Long> slots = new ArrayDeque<>();

    /** Turns that have left their rosters, and wait for their slots. */
    private final Deque<T> held = new ArrayDeque<>();

    private @Nullable CompletableFuture<long[]> reserving;

    /** The size of the last reservation. It doubles while all slots are used. */
    private int batch;

    private boolean hasWasted;
    private boolean isReached;
    private volatile long failedAt;

    /**
     * Reserves nothing yet.
     *
     * @param lastSlots the last reserved slot of each kind, shared by the cluster
     * @param executor for the calls of that map, which block
     */
    RateLimit(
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

    void hold(Collection<? extends T> turns) {
        held.addAll(turns);
    }

    /** Forgets the turns that wait for slots. */
    void clear() {
        held.clear();
    }

    /** Returns the turns whose slots have come. */
    List<T> release() {
        if (reserving != null && reserving.isDone()) {
            long[] reserved = reserving.join();
            reserving = null;
            LongStream.of(reserved).forEach(slots::add);
            isReached = reserved.length > 0 && slots.getLast() > now();
        }
        long now = now();
        List<T> released = new ArrayList<>();
        while (!slots.isEmpty()) {
            if (slots.getFirst() < now - Math.max(SLACK, interval / 20) || slots.getFirst() > horizon(now)) {
                hasWasted = true;
            } else if (slots.getFirst() <= now && !held.isEmpty()) {
                released.add(held.remove());
            } else {
                break;
            }
            slots.remove();
        }
        return released;
    }

    /** How many more turns may leave their rosters now. */
    int capacity() {
        long soon = now() + LEAD;
        return (int) slots.stream().takeWhile(slot -> slot <= soon).count() - held.size();
    }

    /**
     * Reserves slots if they run short. Returns how long nothing is to do, in milliseconds.
     *
     * @param isDue whether turns are due in the rosters here
     * @param hasRoom whether anything but the rate lets this instance take one
     */
    long reserve(boolean isDue, boolean hasRoom) {
        long now = now();
        boolean isShort = held.size() > slots.size() || (isDue && hasRoom && slots.size() <= batch / 2);
        if (isShort && reserving == null && Math.abs(now - failedAt) >= SPAN) {
            int most = (int) Math.min(MOST_SLOTS, SPAN / interval);
            int count = Math.max(1, hasWasted ? batch / 2 : Math.min(most, 2 * batch));
            batch = count;
            hasWasted = false;
            reserving = CompletableFuture.supplyAsync(() -> reserveInCluster(count), executor)
                    .exceptionally(failure -> {
                        failedAt = now();
                        failures.handleError(failure.getCause() == null ? failure : failure.getCause());
                        return new long[0];
                    });
        } else if (!isDue && held.isEmpty()) {
            batch = 0;
        }
        if (reserving != null) {
            return POLL_MILLIS;
        }
        if (isShort && slots.isEmpty()) {
            return TimeUnit.NANOSECONDS.toMillis(SPAN); // after a failure
        }
        if (slots.isEmpty() || (held.isEmpty() && !(isDue && hasRoom))) {
            return Long.MAX_VALUE;
        }
        long next = slots.getFirst() - (held.isEmpty() ? LEAD : 0);
        return Math.max(POLL_MILLIS, TimeUnit.NANOSECONDS.toMillis(next - now));
    }

    private long[] reserveInCluster(int count) {
        while (true) {
            Long last = lastSlots.get(kind);
            long now = now();
            long first = last == null || last > horizon(now) ? now : Math.max(now, last + interval);
            long end = first + (count - 1) * interval;
            if (last == null ? lastSlots.putIfAbsent(kind, end) == null : lastSlots.replace(kind, last, end)) {
                return LongStream.range(0, count).map(i -> first + i * interval).toArray();
            }
        }
    }

    private long horizon(long now) {
        return now + MOST_RESERVATIONS * Math.max(SPAN, interval);
    }

    /** Whether the last reservation had to wait for its slots. */
    boolean isReached() {
        return isReached;
    }
}
