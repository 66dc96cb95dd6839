package dev.dispatch.engine.state;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether an instance of the cluster has another type for the states of a kind, and which attempts wait until no
 * such instance is left. Thread-safe.
 */
public final class OtherVersions {
    private record Wait(String task, int stateHash, String reason) {}

    /** By the name of the worker. Without this map, each check would repeat the side effects of the turn. */
    private final Map<String, Wait> waits = new ConcurrentHashMap<>();

    /** An instance is alone until it has joined its cluster. */
    private volatile BooleanSupplier arePresent = () -> false;

    public void lookUpIn(BooleanSupplier cluster) {
        arePresent = cluster;
    }

    public boolean arePresent() {
        return arePresent.getAsBoolean();
    }

    /** Notes that a turn or message, which began with this state, had a result that this version cannot store. */
    public void addWait(String worker, String task, byte[] state, String reason) {
        waits.put(worker, new Wait(task, Arrays.hashCode(state), reason));
    }

    /** Returns why a turn or message still waits; null if it may run. */
    public @Nullable String reasonToWait(String worker, Supplier<String> task, byte[] state) {
        if (!waits.isEmpty() && !arePresent()) {
            waits.clear();
        }
        Wait wait = waits.get(worker);
        return wait != null && wait.task().equals(task.get()) && wait.stateHash() == Arrays.hashCode(state)
                ? wait.reason()
                : null;
    }
}
