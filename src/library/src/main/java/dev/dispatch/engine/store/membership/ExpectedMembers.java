package dev.dispatch.engine.store.membership;

import dev.dispatch.engine.store.membership.LocalMember.Peer;
import dev.dispatch.engine.store.tables.MemberList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The members whose absence from the view counts as a loss. These are the listed members, and the members that this
 * instance has reported, because another instance may have listed them by now.
 *
 * <p>They are tracked by member id, not by process. A process that rejoins has a new member id and no data, so that is
 * a loss, too. Not thread-safe.
 */
final class ExpectedMembers {
    private final Map<UUID, Peer> expected = new TreeMap<>();
    private final Map<UUID, Peer> reported = new HashMap<>();
    private final Set<UUID> lite = new HashSet<>();
    private MemberList list = MemberList.NONE;

    /** The latest list that this instance has read. Its epoch never falls. */
    MemberList list() {
        return list;
    }

    Set<UUID> ids() {
        return expected.keySet();
    }

    /** The listed processes that held no data when they were last seen. */
    Set<UUID> lite() {
        return Set.copyOf(lite);
    }

    /** Expects the members that this instance is about to report as its side. */
    void report(Map<UUID, Peer> members) {
        reported.putAll(members);
        expected.putAll(members);
    }

    /**
     * Moves to a later epoch. A member that was lost after it was reported still counts, because the list may be older
     * than that loss.
     */
    void advance(MemberList next) {
        if (!reported.isEmpty()) {
            expected.keySet().retainAll(reported.keySet());
        }
        expected.values().removeIf(peer -> !next.contains(peer.process()));
        reported.clear();
        lite.retainAll(next.processes());
        list = next;
    }

    /** Expects each member of the view that is listed or holds data. */
    void observe(Map<UUID, Peer> view) {
        view.forEach((id, peer) -> {
            if (peer.holdsData()) {
                expected.put(id, peer);
                lite.remove(peer.process());
            } else if (list.contains(peer.process())) {
                expected.put(id, peer);
                lite.add(peer.process());
            }
        });
    }

    /** Whether the view has all expected members and all listed processes. */
    boolean areAllIn(Map<UUID, Peer> view) {
        return view.keySet().containsAll(expected.keySet())
                && ClusterSide.processes(view).containsAll(list.processes());
    }
}
