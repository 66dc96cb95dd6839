package dev.dispatch.engine.client.watch;

import dev.dispatch.worker.Workers;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the listeners of one kind, in the order of their arrival. Thread-safe.
 *
 * <p>Only 16 calls run at once, so that the listeners leave connections and other services to the application. A call
 * that has run for a second is <em>stalled</em>, for example by a viewer that has stopped reading. It no longer counts
 * among the 16, so that it does not block the other listeners. At most 256 calls run in all.
 *
 * <p>Viewers often stall in crowds, and 200 of them would delay the others for 12 s. So once 16 calls have run for a
 * second, a further one is stalled as soon as it takes twice as long as usual.
 */
final class ListenerThreads implements Executor {
    static final long CHECK_MILLIS = 25;

    private static final int MAX_RECENT_CALLS = 16;
    private static final int MAX_CALLS = 256;
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIN_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS);
    private static final int AVERAGED_CALLS = 16;
    private static final long WARNING_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** One call of a listener. */
    private static final class Call {
        final long beganAt;
        volatile @Nullable Thread thread;

        Call(long beganAt) {
            this.beganAt = beganAt;
        }
    }

    private final String kind;
    private final Executor threads;
    private final Executor nextCheck;
    private final LongSupplier nanos;
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    /** The oldest first. */
    private final SequencedSet<Call> running = new LinkedHashSet<>();

    /** A moving average of how long the calls take that return. */
    private long usualNanos;

    private boolean isCheckPlanned;
    private long nextWarningAt;

    /** {@code threads} starts each task at once. {@code nextCheck} runs a task after {@link #CHECK_MILLIS}. */
    ListenerThreads(String kind, Executor threads, Executor nextCheck, LongSupplier nanos) {
        this.kind = kind;
        this.threads = threads;
        this.nextCheck = nextCheck;
        this.nanos = nanos;
        this.nextWarningAt = nanos.getAsLong();
    }

    @Override
    public synchronized void execute(Runnable listener) {
        waiting.add(listener);
        startWaiting();
    }

    private void startWaiting() {
        try {
            while (!waiting.isEmpty() && hasRoom()) {
                Runnable listener = waiting.element();
                Call call = new Call(nanos.getAsLong());
                threads.execute(() -> run(listener, call));
                waiting.remove();
                running.add(call);
            }
        } catch (OutOfMemoryError e) { // the JVM has logged a warning
            log.debug("Could not start a thread for a watch listener of {}; retrying", kind, e);
        }
        if (!isCheckPlanned && (!running.isEmpty() || !waiting.isEmpty())) {
            isCheckPlanned = true;
            nextCheck.execute(this::check);
        }
    }

    private boolean hasRoom() {
        long limit = isCrowdStalled() ? Math.clamp(2 * usualNanos, MIN_STALL_NANOS, STALL_NANOS) : STALL_NANOS;
        return running.size() < MAX_CALLS && running.size() - olderThan(limit) < MAX_RECENT_CALLS;
    }

    private boolean isCrowdStalled() {
        return olderThan(STALL_NANOS) >= MAX_RECENT_CALLS;
    }

    private void run(Runnable listener, Call call) {
        call.thread = Thread.currentThread();
        try {
            listener.run();
        } finally {
            end(call);
        }
    }

    private synchronized void end(Call call) {
        running.remove(call);
        long took = nanos.getAsLong() - call.beganAt;
        usualNanos += (Math.min(took, STALL_NANOS) - usualNanos) / AVERAGED_CALLS;
        startWaiting();
    }

    private synchronized void check() {
        isCheckPlanned = false;
        startWaiting();
        if (isCrowdStalled()) {
            warn();
        }
    }

    private long olderThan(long limit) {
        long now = nanos.getAsLong();
        return running.stream().filter(call -> now - call.beganAt >= limit).count();
    }

    private void warn() {
        long now = nanos.getAsLong();
        Thread oldest = running.getFirst().thread;
        if (now - nextWarningAt < 0 || oldest == null) {
            return;
        }
        nextWarningAt = now + WARNING_PERIOD_NANOS;
        Exception place = new Exception("One of the listeners is here");
        place.setStackTrace(oldest.getStackTrace());
        log.warn(
                "Watch listeners of {} are stalled, for example by viewers that have stopped reading; running the"
                        + " others beside them, up to {} in all",
                kind,
                MAX_CALLS,
                place);
    }
}
