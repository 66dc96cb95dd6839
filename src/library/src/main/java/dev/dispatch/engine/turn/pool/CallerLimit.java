package dev.dispatch.engine.turn.pool;

import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Keeps callers from holding all connections of a pool while they wait for workers. A worker that needs a connection would wait for its own
 * caller. Thread-safe.
 */
public final class CallerLimit {
    private final Map<PoolGate, AtomicInteger> callers = new LinkedHashMap<>();

    public CallerLimit(List<PoolGate> gates) {
        gates.forEach(gate -> callers.put(gate, new AtomicInteger()));
    }

    /**
     * Makes a call that waits for a receiver. A sent message cannot be taken back, so this assumes that the receiver needs a connection. One
     * caller is always admitted.
     *
     * @throws WorkersUnavailableException if this thread holds the last connection that receivers could get
     */
    public <R> R admit(Supplier<R> call) {
        return whileCounted((gate, count) -> count > 1, call);
    }

    /**
     * Pauses between two tries to change a busy worker. Nothing has changed yet, so the caller is refused only once it blocks a turn.
     *
     * @throws WorkersUnavailableException if this thread holds the last connection that a waiting turn could get
     */
    public void pause(long millis) {
        var unused = whileCounted((gate, count) -> gate.hasWaitingTurn(), () -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
            return true;
        });
    }

    private <R> R whileCounted(BiPredicate<PoolGate, Integer> needsSpareConnection, Supplier<R> wait) {
        List<AtomicInteger> counted = new ArrayList<>();
        try {
            callers.forEach((gate, counter) -> {
                if (gate.pool.isBoundToThisThread()) {
                    counted.add(counter);
                    int count = counter.incrementAndGet();
                    if (holdAllConnections(count, gate.pool) && needsSpareConnection.test(gate, count)) {
                        throw refusal(gate.pool);
                    }
                }
            });
            return wait.get();
        } finally {
            counted.forEach(AtomicInteger::decrementAndGet);
        }
    }

    /** An open entity manager or a lazy proxy may not have taken its connection, so the pool must be full too. */
    private static boolean holdAllConnections(int callers, ApplicationPool pool) {
        int size = pool.size().getAsInt();
        return callers >= size && pool.active().getAsInt() >= size;
    }

    private static WorkersUnavailableException refusal(ApplicationPool pool) {
        return new WorkersUnavailableException(
                "Callers hold all %d connections of the pool '%s', so the workers that they wait for would get none; the call is refused. Call outside the transaction, and with JPA set spring.jpa.open-in-view=false"
                        .formatted(pool.size().getAsInt(), pool.bean()),
                null);
    }
}
