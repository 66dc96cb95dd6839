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

/** Tells from the rows of instances which of them are known to be dead. Not thread-safe. */
final class FailureDetector {
    /** A heartbeat of this age has ended, if this instance has watched it. */
    static final Duration SILENCE = Duration.ofSeconds(15);

    /** After an outage all heartbeats are old. A live instance writes again within 6 s: the timeout of a statement, and one interval. */
    static final Duration WATCH = Duration.ofSeconds(10);

    /** Two hosts can have the same name or private address. So no evidence counts against an instance with a later heartbeat. */
    private static final long RECENT_MILLIS = 2_000;

    private record Silence(long seenAt, long since) {}

    private final LongPredicate isRunning;
    private Map<UUID, Silence> silences = Map.of();

    /** The processes whose rows the database may have lost, each with the time when that was noticed. */
    private final Map<UUID, Long> lostRows = new HashMap<>();

    /** {@code isRunning} says whether this host has a process with an id. */
    FailureDetector(LongPredicate isRunning) {
        this.isRunning = isRunning;
    }

    /** Begins anew: while the database was away, no instance could write a heartbeat. */
    void reset() {
        silences = Map.of();
    }

    /** Gives these processes the time of a watch to write their rows again. */
    void expectRows(Set<UUID> processes, long now) {
        processes.forEach(process -> lostRows.put(process, now));
    }

    /** The listed processes that have stopped gracefully, which deletes the row. */
    List<UUID> findStopped(Set<UUID> listed, Set<UUID> withRow, long now) {
        lostRows.keySet().removeAll(withRow);
        lostRows.values().removeIf(noticedAt -> now - noticedAt >= WATCH.toNanos());
        return listed.stream()
                .filter(process -> !withRow.contains(process) && !lostRows.containsKey(process))
                .toList();
    }

    /** The dead among all rows, which were read at this {@code nanoTime}. A member may only lack the database, so its watch begins with its loss. */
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
            boolean isQuiet = age >= RECENT_MILLIS;
            // The age is too low if the clock of the database was set back
            if ((watched >= WATCH.toMillis() && Math.max(age, watched) >= SILENCE.toMillis())
                    || (isQuiet
                            && (hasEndedHere(row.identity(), self.identity())
                                    || rows.stream().anyMatch(other -> replaces(other, row))))) {
                dead.add(row.process());
            }
        }
        silences = next;
        return dead;
    }

    private boolean hasEndedHere(Identity other, Identity self) {
        return Host.isSame(other, self) && !isRunning.test(other.pid());
    }

    /** Whether a later instance listens where another one did. Two that have run side by side are on different networks. */
    private static boolean replaces(InstanceRow later, InstanceRow row) {
        InetSocketAddress address = row.address();
        return address != null
                && address.equals(later.address())
                && later.startedAt() > row.startedAt()
                && row.seenAt() - later.startedAt() < RECENT_MILLIS
                && (!address.getAddress().isLoopbackAddress()
                        || later.identity().host().equals(row.identity().host()));
    }
}
