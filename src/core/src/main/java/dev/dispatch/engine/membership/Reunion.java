package dev.dispatch.engine.membership;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Has an instance that Hazelcast has reset for a merge wait for the others of its side. They rejoin one by one. A reset drops all backups, so
 * an instance that is still on its way has the only copies of its rosters. Not thread-safe.
 */
final class Reunion {
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /** Those that held data at the end of the last term. */
    private List<UUID> companions = List.of();

    private boolean isUnderWay;
    private long resetAt;

    void termEnded(List<UUID> holders) {
        companions = holders;
    }

    void termBegan() {
        isUnderWay = false;
    }

    /** {@code now} is a {@code nanoTime}, here and below. */
    void begin(long now) {
        isUnderWay = true;
        resetAt = now;
    }

    boolean awaitsOthers(Electorate electorate, Set<UUID> together, long now) {
        return isUnderWay
                && now - resetAt < MAX_WAIT.toNanos()
                && !(electorate.missing(together).isEmpty() && together.containsAll(companions));
    }
}
