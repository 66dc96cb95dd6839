package dev.dispatch.bench.workers;

import java.time.Instant;
import java.util.Map;

/** An instance of a system that runs a {@link Workload}. Each of its turns calls {@link Application#turn}. */
interface WorkerSystem {

    /** Whether this instance has found the others. */
    default boolean isReady() {
        return true;
    }

    /**
     * Has SIGTERM stop this instance gracefully, and then run an action. Only for systems that are measured with stops.
     */
    default void stopOnExit(Runnable afterwards) {}

    /** The same instance, with the workers of the {@linkplain Workload#secondKind second kind}. */
    default WorkerSystem secondKind() {
        throw new UnsupportedOperationException("This system is not measured with two kinds");
    }

    void enlist(String name, Device device);

    default void enlist(Map<String, Device> devices) {
        devices.forEach(this::enlist);
    }

    /** Begins a transaction on the system's database, enlists a worker in that transaction, and commits. */
    default void enlistInTransaction(String name, Device device) {
        throw new UnsupportedOperationException("This system is not measured with transactions");
    }

    /** Sends a message to a worker, and waits for its result if the workload says so. */
    default void send(String name, Instant sentAt) {
        throw new UnsupportedOperationException("This system is not measured with messages");
    }
}
