package dev.dispatch.bench.workers;

import java.util.Map;

/** An instance of a system that runs a {@link Workload}. Each of its turns calls {@link Application#turn}. */
interface WorkerSystem {

    /** Whether this instance has found the others. */
    default boolean isReady() {
        return true;
    }

    void enlist(String name, Device device);

    default void enlist(Map<String, Device> devices) {
        devices.forEach(this::enlist);
    }

    /** Changes the state of a worker, by an update or a message as the workload says. */
    default void change(String name) {
        throw new UnsupportedOperationException("Only Dispatch is measured with updates and messages");
    }
}
