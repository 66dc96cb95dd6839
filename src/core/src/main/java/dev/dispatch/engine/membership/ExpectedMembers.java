package dev.dispatch.engine.membership;

import dev.dispatch.engine.membership.LocalMember.Peer;
import dev.dispatch.engine.store.MemberList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The members that this instance must not lose without a new epoch. These are the listed members, and those that it has reported: another instance
 * may have listed them by now. They are known by member id, because a process that rejoins has dropped its data. Not thread-safe.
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

    void report(Map<UUID, Peer> members) {
        reported.putAll(members);
        expected.putAll(members);
    }

    /** Moves to a later epoch. A member that was lost after it was reported still counts, because the list may be older than that loss. */
    void advance(MemberList next) {
        if (!reported.isEmpty()) {
            expected.keySet().retainAll(reported.keySet());
        }
        expected.values().removeIf(peer -> !next.contains(peer.process()));
        reported.clear();
        lite.retainAll(next.processes());
        list = next;
    }

    /** Notes the members of a view. Returns false if the view lacks an expected member or a listed process. */
    boolean see(Map<UUID, Peer> view) {
        view.forEach((id, peer) -> {
            if (peer.holdsData()) {
                expected.put(id, peer);
                lite.remove(peer.process());
            } else if (list.contains(peer.process())) {
                expected.put(id, peer);
                lite.add(peer.process());
            }
        });
        return view.keySet().containsAll(expected.keySet())
                && Side.processes(view).containsAll(list.processes());
    }
}
