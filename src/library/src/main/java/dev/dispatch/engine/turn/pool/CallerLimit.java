package dev.dispatch.engine.turn.pool;

import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Ends the deadlock in which callers hold all connections of a pool, while the workers that they wait for need one.
 * Each kind has its own limit, and {@link PoolCallers} has the rules. Thread-safe.
 */
public final class CallerLimit {
    /** Refuses nothing. */
    public static final CallerLimit NONE = new CallerLimit("", List.of(), null, false);

    private static final String REMEDY = "Call outside the transaction, and with JPA set spring.jpa.open-in-view=false";

    private final String kind;
    private final List<PoolGate> gates;
    private final @Nullable DataSource borrowedPool;
    private final boolean awaitsStore;

    /**
     * Creates the limit of a kind.
     *
     * @param borrowedPool the bean from which the store borrows its connections; null if there is none
     * @param awaitsStore whether each call of this kind needs the store
     */
    public CallerLimit(String kind, List<PoolGate> gates, @Nullable DataSource borrowedPool, boolean awaitsStore) {
        this.kind = kind;
        this.gates = gates;
        this.borrowedPool = borrowedPool;
        this.awaitsStore = awaitsStore;
    }

    /** Counts this thread as a caller of each pool of which it holds a connection, until the result is closed. */
    public Wait begin() {
        Wait wait = new Wait(heldByThisThread());
        wait.held.forEach(gate -> gate.callers.add(wait));
        return wait;
    }

    /**
     * Whether this thread holds connections of known pools, and each of those pools has half of its connections free.
     */
    public boolean canSpareConnection() {
        List<PoolGate> held = heldByThisThread();
        return !held.isEmpty() && held.stream().allMatch(gate -> gate.pool.isHalfFree());
    }

    private List<PoolGate> heldByThisThread() {
        return gates.stream().filter(gate -> gate.pool.isHeldByThisThread()).toList();
    }

    /** The wait of one thread for a worker. */
    public final class Wait implements AutoCloseable {
        private final List<PoolGate> held;

        private Wait(List<PoolGate> held) {
            this.held = held;
        }

        String kind() {
            return kind;
        }

        /**
         * Admits a message whose reply this thread will wait for. May block for a second.
         *
         * @param hasKey whether the store must look up an idempotency key
         * @throws WorkersUnavailableException if the message would cause a deadlock
         */
        public void admitMessage(boolean hasKey) {
            for (PoolGate gate : held) {
                boolean needsConnection =
                        (hasKey || awaitsStore) && gate.pool.keys().contains(borrowedPool);
                try {
                    if (!(needsConnection ? gate.callers.awaitSpareConnection(this) : gate.callers.maySend(this))) {
                        throw refusal(gate.pool);
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new WorkersUnavailableException("Interrupted; the call is refused", e);
                }
            }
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
        return "hold all %d connections of the pool '%s', so the workers that they wait for get none"
                .formatted(pool.size().getAsInt(), pool.bean());
    }
}
