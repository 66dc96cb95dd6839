package dev.dispatch.engine.membership;

import dev.dispatch.engine.store.InstanceTable.InstanceRow;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has an unlisted instance drop its rosters and join the listed ones, with backoff. Nothing is merged. Not thread-safe. */
final class Rejoiner {
    private static final Duration MIN_BACKOFF = Duration.ofMillis(500);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);
    private static final Logger log = LoggerFactory.getLogger(Rejoiner.class);

    private final ListGate gate;
    private final LocalMember member;
    private final LongSupplier nanoTime;

    /** Of the last attempt. Another list is worth an attempt at once. */
    private long epoch = -1;

    private long backoff;
    private volatile long endedAt;

    Rejoiner(ListGate gate, LocalMember member, LongSupplier nanoTime) {
        this.gate = gate;
        this.member = member;
        this.nanoTime = nanoTime;
    }

    /** Begins an attempt if one is due. Returns whether this instance needs to rejoin. */
    boolean rejoinIfNeeded(Side side) {
        // A side with a listed member will get the list or lose that member, so it stays together until then
        boolean isNeeded = gate.isEvicted()
                || (!side.hasListed()
                        && side.missing().stream().anyMatch(process -> mayAnswer(side.snapshot(), process)));
        boolean isFirst = side.snapshot().list().epoch() != epoch;
        if (isNeeded && !member.isLeaving() && (isFirst || nanoTime.getAsLong() - endedAt >= backoff)) {
            epoch = side.snapshot().list().epoch();
            backoff = isFirst ? MIN_BACKOFF.toNanos() : Math.min(2 * backoff, MAX_BACKOFF.toNanos());
            rejoin(side.snapshot());
        }
        return isNeeded;
    }

    /** An instance that was silent ever since this one started has probably crashed. Attempts would only scatter the instances that replace it. */
    private static boolean mayAnswer(Snapshot snapshot, UUID process) {
        InstanceRow own = Objects.requireNonNull(snapshot.rows().get(snapshot.self()));
        return snapshot.seenAt(process) >= own.startedAt() && !snapshot.hasOlderVersion(process);
    }

    private void rejoin(Snapshot snapshot) {
        List<UUID> listed = snapshot.livingOutside(Set.of(snapshot.self()));
        List<InetSocketAddress> addresses = snapshot.rows().values().stream()
                .filter(row -> listed.contains(row.process()))
                .map(InstanceRow::address)
                .filter(Objects::nonNull)
                .toList();
        gate.beginRejoin();
        member.rejoin(addresses).whenComplete((joined, failure) -> {
            if (failure != null && !member.isLeaving()) {
                log.warn("Could not join the cluster again; retrying", failure);
            }
            endedAt = nanoTime.getAsLong();
            gate.endRejoin(failure == null);
        });
    }
}
