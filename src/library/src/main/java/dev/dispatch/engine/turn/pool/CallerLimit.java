package dev.dispatch.engine.turn.pool;

import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Keeps callers from holding all connections of a pool while they wait for replies. A receiver that needs a connection would wait for its own
 * caller. One caller is always admitted. Thread-safe.
 */
public final class CallerLimit {
    private final IdentityHashMap<ApplicationPool, AtomicInteger> callers = new IdentityHashMap<>();

    public CallerLimit(List<ApplicationPool> pools) {
        pools.forEach(pool -> callers.put(pool, new AtomicInteger()));
    }

    /**
     * Makes a call that waits for a receiver.
     *
     * @throws WorkersUnavailableException if this thread holds the last connection that receivers could get
     */
    public <R> R admit(Supplier<R> call) {
        List<AtomicInteger> counted = new ArrayList<>();
        try {
            callers.forEach((pool, count) -> {
                if (pool.isBoundToThisThread()) {
                    counted.add(count);
                    requireSpareConnection(pool, count.incrementAndGet());
                }
            });
            return call.get();
        } finally {
            counted.forEach(AtomicInteger::decrementAndGet);
        }
    }

    private static void requireSpareConnection(ApplicationPool pool, int callers) {
        int size = pool.size().getAsInt();
        // An open entity manager or a lazy proxy may not have taken its connection, so the pool must be full too
        if (callers > 1 && callers >= size && pool.active().getAsInt() >= size) {
            throw new WorkersUnavailableException(
                    "Callers hold all %d connections of the pool '%s', so receivers would get none; the call is refused. Call outside the transaction, and with JPA set spring.jpa.open-in-view=false"
                            .formatted(size, pool.bean()),
                    null);
        }
    }
}
