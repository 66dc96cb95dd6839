package dev.dispatch.engine.turn.pool;

import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.util.function.ThrowingSupplier;

/**
 * Ends the deadlock in which callers hold all connections of a pool, while the workers or the store that they wait for
 * need one. Each kind has its own limit, and {@link PoolCallers} has the rules. Thread-safe.
 */
public final class CallerLimit {
    /** Refuses nothing. */
    public static final CallerLimit NONE = new CallerLimit("", List.of(), null);

    private static final String REMEDY = "Call outside the transaction, and with JPA set spring.jpa.open-in-view=false";

    private final String kind;
    private final List<PoolGate> gates;

    /** The gates of the pool from which the store borrows: one or none. */
    private final List<PoolGate> gatesOfStore;

    private final boolean isLazy;

    /** {@code borrowedPool} is the bean from which the store borrows its connections; null if there is none. */
    public CallerLimit(String kind, List<PoolGate> gates, @Nullable DataSource borrowedPool) {
        this.kind = kind;
        this.gates = gates;
        this.gatesOfStore = gates.stream()
                .filter(gate -> borrowedPool != null && gate.pool.keys().contains(borrowedPool))
                .toList();
        this.isLazy = borrowedPool != null
                && !gatesOfStore.isEmpty()
                && ThrowingSupplier.of(() -> borrowedPool.isWrapperFor(LazyConnectionDataSourceProxy.class))
                        .get();
    }

    /**
     * Counts this thread as a caller of each pool whose connection it holds and keeps from others, until the result is
     * closed. May block for a second.
     *
     * @param awaitsWorker whether the thread may wait for a turn or a message
     * @param needsStore whether it waits for the store
     * @param isCall whether it sends a message, which it cannot take back in a deadlock
     * @throws WorkersUnavailableException if the thread would cause a deadlock
     */
    public Wait admit(boolean awaitsWorker, boolean needsStore, boolean isCall) {
        List<PoolGate> held = held(awaitsWorker ? gates : needsStore ? gatesOfStore : List.of());
        if (held.isEmpty()) {
            return Wait.NONE;
        }
        Wait wait = new Wait(kind, held);
        held.forEach(gate -> gate.callers.add(wait));
        try {
            for (PoolGate gate : held) {
                boolean isAdmitted = (needsStore && gatesOfStore.contains(gate))
                        ? gate.callers.awaitSpareConnection(wait)
                        : (!isCall || gate.callers.maySend(wait));
                if (!isAdmitted) {
                    wait.close();
                    throw refusal(gate.pool);
                }
            }
            return wait;
        } catch (InterruptedException e) {
            wait.close();
            Thread.currentThread().interrupt();
            throw new WorkersUnavailableException("Interrupted; the call is refused", e);
        }
    }

    /** Whether this thread holds a connection of a known pool. */
    public boolean holdsConnection() {
        return !held(gates).isEmpty();
    }

    /** Whether the store borrows from a pool of one connection, and this thread holds a connection of that bean. */
    public boolean holdsOnlyConnectionOfStore() {
        // A lazy proxy cannot tell whether it has taken its connection
        return held(gatesOfStore).stream()
                .anyMatch(gate -> gate.pool.size().getAsInt() == 1 && !(isLazy && becomesIdle(gate.pool)));
    }

    /** Gives the store a second to return its connection. */
    private static boolean becomesIdle(ApplicationPool pool) {
        for (int millis = 0; millis < 1_000; millis++) {
            if (pool.active().getAsInt() == 0) {
                return true;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return false;
    }

    /**
     * Whether this thread holds connections of known pools, and each of those pools has half of its connections free.
     */
    public boolean canSpareConnection() {
        List<PoolGate> held = held(gates);
        return !held.isEmpty() && held.stream().allMatch(gate -> gate.pool.isHalfFree());
    }

    private static List<PoolGate> held(List<PoolGate> some) {
        return some.isEmpty()
                ? some
                : some.stream().filter(gate -> gate.pool.isHeldByThisThread()).toList();
    }

    /** The wait of one thread for a worker or for the store. */
    public static final class Wait implements AutoCloseable {
        /** Of a thread that holds no connection. */
        public static final Wait NONE = new Wait("", List.of());

        private final String kind;
        private final List<PoolGate> held;

        Wait(String kind, List<PoolGate> held) {
            this.kind = kind;
            this.held = held;
        }

        String kind() {
            return kind;
        }

        /**
         * Admits another try to change a busy worker.
         *
         * @throws WorkersUnavailableException if this thread must give up to end a deadlock
         */
        public void admitRetry() {
            for (PoolGate gate : held) {
                if (!gate.callers.mayRetry(this)) {
                    throw refusal(gate.pool);
                }
            }
        }

        /** Describes the deadlock and its remedy, if this thread must stop waiting for its reply. */
        public Optional<String> findDeadlock() {
            for (PoolGate gate : held) {
                if (!gate.callers.mayAwaitReply(this)) {
                    return Optional.of("callers %s. %s".formatted(holdAll(gate.pool), REMEDY));
                }
            }
            return Optional.empty();
        }

        @Override
        public void close() {
            held.forEach(gate -> gate.callers.remove(this));
        }
    }

    private static WorkersUnavailableException refusal(ApplicationPool pool) {
        return new WorkersUnavailableException(
                "Callers %s; the call is refused. %s".formatted(holdAll(pool), REMEDY), null);
    }

    private static String holdAll(ApplicationPool pool) {
        return "hold all %d connections of the pool '%s', so the workers or the store that they wait for get none"
                .formatted(pool.size().getAsInt(), pool.bean());
    }
}
