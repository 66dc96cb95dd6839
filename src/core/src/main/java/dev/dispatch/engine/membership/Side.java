package dev.dispatch.engine.membership;

import dev.dispatch.engine.membership.LocalMember.Peer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The instances that are together with this one, and the rules by which they become the member list.
 *
 * @param view of this instance, by member id
 * @param lite the listed processes that held no data when this instance last saw them
 */
record Side(Snapshot snapshot, Map<UUID, Peer> view, Set<UUID> lite) {
    /** How long a smaller side leaves the list to a larger one, which may not exist. */
    static final Duration STANDSTILL = Duration.ofSeconds(10);

    /** The head start of a side that has enough instances to act. */
    private static final Duration HEAD_START = Duration.ofSeconds(2);

    static Set<UUID> processes(Map<UUID, Peer> members) {
        return members.values().stream().map(Peer::process).collect(Collectors.toUnmodifiableSet());
    }

    /** The listed processes that may be alive, and are not in the view. */
    List<UUID> missing() {
        return snapshot.livingOutside(processes(view));
    }

    boolean hasListed() {
        return processes(view).stream().anyMatch(snapshot.list()::contains);
    }

    /**
     * The members that should be listed, by id. A member that is listed or holds data always counts. So no list comes about while one of them is
     * out of reach, or still has stale rosters.
     */
    Map<UUID, Peer> members() {
        // A loss is recorded first, so that no new instance can delay a failover
        boolean admits = hasListed()
                ? processes(view).containsAll(snapshot.list().processes())
                : missing().isEmpty();
        Map<UUID, Peer> members = new LinkedHashMap<>(view);
        members.values()
                .removeIf(peer -> !snapshot.list().contains(peer.process())
                        && !peer.holdsData()
                        && !(admits && asksToJoin(peer.process())));
        return members;
    }

    /** An instance with another store, or with a rival, never reports a view in this database. */
    private boolean asksToJoin(UUID process) {
        return process.equals(snapshot.self())
                ? snapshot.rivals().isEmpty()
                : !snapshot.reportOf(process).isEmpty() && !snapshot.isQuiet(process);
    }

    /** The other {@link #members} that have not reported the same members in this epoch. */
    List<UUID> unconfirmed() {
        Set<UUID> members = processes(members());
        return members.stream()
                .filter(process -> !process.equals(snapshot.self())
                        && !snapshot.reportOf(process).equals(members))
                .sorted()
                .toList();
    }

    /** Whether this side has at least half of the living listed instances that hold data. It may then replace the list at once. */
    boolean hasHalf() {
        return missing().isEmpty()
                || (hasListed()
                        && holders()
                                >= missing().stream()
                                        .filter(process -> !lite.contains(process))
                                        .count());
    }

    /** How long the list must stand still until this side may replace it. {@code minimum} instances with data are needed to act. */
    Duration delay(int minimum) {
        if (hasHalf()) {
            return Duration.ZERO;
        }
        return holders() >= minimum ? STANDSTILL : STANDSTILL.plus(HEAD_START);
    }

    private long holders() {
        return view.values().stream()
                .filter(peer -> peer.holdsData() && snapshot.list().contains(peer.process()))
                .count();
    }
}
