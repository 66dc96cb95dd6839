package dev.dispatch.engine.membership;

import dev.dispatch.engine.store.InstanceTable.Identity;
import dev.dispatch.engine.store.InstanceTable.InstanceRow;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Tells from the heartbeats in the database which instances are dead, so that no side waits for them. It does not remove members from the
 * view; Hazelcast does that. Not thread-safe.
 *
 * <p>An instance is dead if it has stopped gracefully, if its process is known to be gone, or if its heartbeat has timed out.
 */
final class DeadInstanceDetector {
    /** A heartbeat times out at this age, provided that this instance has watched it for {@link #MIN_OBSERVATION}. */
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    /**
     * How long this instance must see a heartbeat stand still. The age alone proves nothing, because all heartbeats are old after an outage.
     * A live instance writes again within 6 s: the timeout of a statement, and one interval.
     */
    static final Duration MIN_OBSERVATION = Duration.ofSeconds(10);

    /** A heartbeat that is younger outweighs all signs that its process is gone, because two hosts can have the same name or private address. */
    private static final long RECENT_MILLIS = 2_000;

    private record Silence(long seenAt, long since) {}

    private final LongPredicate isRunning;
    private Map<UUID, Silence> silences = Map.of();

    /** The processes whose rows the database may have lost, each with the time when that was noticed. */
    private final Map<UUID, Long> lostRows = new HashMap<>();

    /** {@code isRunning} says whether this host has a process with an id. */
    DeadInstanceDetector(LongPredicate isRunning) {
        this.isRunning = isRunning;
    }

    /** Begins anew: while the database was away, no instance could write a heartbeat. */
    void reset() {
        silences = Map.of();
    }

    /** Notes that the database may have lost the rows of these processes. For a while, a missing row then does not mean a graceful stop. */
    void expectRows(Set<UUID> processes, long now) {
        processes.forEach(process -> lostRows.put(process, now));
    }

    /** The listed processes that have stopped gracefully, which deletes the row. */
    List<UUID> findStopped(Set<UUID> listed, Set<UUID> withRow, long now) {
        lostRows.keySet().removeAll(withRow);
        lostRows.values().removeIf(noticedAt -> now - noticedAt >= MIN_OBSERVATION.toNanos());
        return listed.stream()
                .filter(process -> !withRow.contains(process) && !lostRows.containsKey(process))
                .toList();
    }

    /**
     * Finds the dead among the rows, which were read at the {@code nanoTime} {@code now}. The heartbeats of the {@code members} in the view
     * never time out, because these instances may only lack the database.
     */
    Set<UUID> findDead(List<InstanceRow> rows, InstanceRow self, Set<UUID> members, long now) {
        Map<UUID, Silence> next = new HashMap<>();
        Set<UUID> dead = new HashSet<>();
        for (InstanceRow row : rows) {
            Silence before = members.contains(row.process()) ? null : silences.get(row.process());
            Silence silence =
                    before != null && before.seenAt() == row.seenAt() ? before : new Silence(row.seenAt(), now);
            next.put(row.process(), silence);
            long watched = TimeUnit.NANOSECONDS.toMillis(now - silence.since());
            long age = self.seenAt() - row.seenAt();
            boolean hasMissedHeartbeats = age >= RECENT_MILLIS;
            // The age is too low if the clock of the database was set back
            if ((watched >= MIN_OBSERVATION.toMillis() && Math.max(age, watched) >= TIMEOUT.toMillis())
                    || (hasMissedHeartbeats
                            && (hasExitedOnThisHost(row.identity(), self.identity())
                                    || rows.stream().anyMatch(other -> hasTakenAddress(other, row))))) {
                dead.add(row.process());
            }
        }
        silences = next;
        return dead;
    }

    private boolean hasExitedOnThisHost(Identity other, Identity self) {
        return LocalProcesses.shareHost(other, self) && !isRunning.test(other.pid());
    }

    /** Whether a later instance listens where another one did. Two that have run side by side are on different networks. */
    private static boolean hasTakenAddress(InstanceRow later, InstanceRow row) {
        InetSocketAddress address = row.address();
        return address != null
                && address.equals(later.address())
                && later.startedAt() > row.startedAt()
                && row.seenAt() - later.startedAt() < RECENT_MILLIS
                && (!address.getAddress().isLoopbackAddress()
                        || later.identity().host().equals(row.identity().host()));
    }
}
