package dev.dispatch.engine.cluster.checks;

import dev.dispatch.engine.cluster.member.internals.MembershipView;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** Remembers the members that this instance has seen, so that it can tell a graceful stop from a loss. Thread-safe. */
public final class MemberHistory {

    /** The members that were seen, less those that have left gracefully or were replaced. */
    private final Set<UUID> expected = new HashSet<>();

    /**
     * Whether more members were lost than are left. Counts only the members that were present at an earlier call. Each
     * new member replaces one lost member.
     */
    public synchronized boolean isOutnumbered(Supplier<MembershipView> view) {
        MembershipView members = view.get();
        expected.removeIf(
                id -> !members.present().contains(id) && members.leaving().contains(id));
        for (UUID id : members.present()) {
            if (expected.add(id)) {
                expected.stream()
                        .filter(old -> !members.present().contains(old))
                        .findAny()
                        .ifPresent(expected::remove);
            }
        }
        return 2 * members.present().size() < expected.size();
    }
}
