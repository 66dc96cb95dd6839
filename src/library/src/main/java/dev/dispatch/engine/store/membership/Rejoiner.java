package dev.dispatch.engine.store.membership;

import dev.dispatch.engine.store.tables.InstanceTable.InstanceRow;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings an unlisted instance back into the cluster: the instance drops its rosters, and joins the listed instances.
 * Retries with backoff. Nothing is merged. Not thread-safe.
 */
final class Rejoiner {
    private static final Duration MIN_BACKOFF = Duration.ofMillis(500);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);
    private static final Logger log = LoggerFactory.getLogger(Rejoiner.class);

    private final MemberListPermits permits;
    private final LocalMember member;
    private final LongSupplier nanoTime;

    /** The epoch at the last attempt. A new epoch resets the backoff. */
    private long epoch = -1;

    private long backoff;
    private volatile long endedAt;

    Rejoiner(MemberListPermits permits, LocalMember member, LongSupplier nanoTime) {
        this.permits = permits;
        this.member = member;
        this.nanoTime = nanoTime;
    }

    /** Begins an attempt if one is due. Returns whether this instance needs to rejoin. */
    boolean rejoinIfNeeded(ClusterSide side) {
        // A side with a listed member will replace the list or lose that member, so it stays together until then
        boolean isNeeded = permits.isEvicted()
                || (!side.hasListedMember()
                        && side.missing().stream().anyMatch(process -> mayAnswer(side.snapshot(), process)));
        boolean isFirst = side.snapshot().list().epoch() != epoch;
        if (isNeeded && !member.isLeaving() && (isFirst || nanoTime.getAsLong() - endedAt >= backoff)) {
            epoch = side.snapshot().list().epoch();
            backoff = isFirst ? MIN_BACKOFF.toNanos() : Math.min(2 * backoff, MAX_BACKOFF.toNanos());
            rejoin(side.snapshot());
        }
        return isNeeded;
    }

    /**
     * Whether it is worth trying to join a process. A process without a heartbeat since the start of this one has
     * probably crashed. Each attempt leaves the present cluster, so attempts would only separate the new instances from
     * each other.
     */
    private static boolean mayAnswer(MembershipSnapshot snapshot, UUID process) {
        return snapshot.wasSeenAlive(process) && !snapshot.hasOlderVersion(process);
    }

    private void rejoin(MembershipSnapshot snapshot) {
        List<UUID> listed = snapshot.livingOutside(Set.of(snapshot.self()));
        List<InetSocketAddress> addresses = snapshot.rows().values().stream()
                .filter(row -> listed.contains(row.process()))
                .map(InstanceRow::address)
                .filter(Objects::nonNull)
                .toList();
        permits.beginRejoin();
        member.rejoin(addresses).whenComplete((joined, failure) -> {
            if (failure != null && !member.isLeaving()) {
                log.warn("Could not join the cluster again; retrying", failure);
            }
            endedAt = nanoTime.getAsLong();
            permits.endRejoin(failure == null);
        });
    }
}
