package dev.dispatch.grid.cluster.checks;

import com.hazelcast.cluster.Cluster;
import dev.dispatch.grid.member.MemberConfig;
import dev.dispatch.grid.roster.MembershipView;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Remembers the members that this instance has seen, so that it can tell a merge or a graceful stop from a loss.
 * Thread-safe.
 */
public final class MemberHistory {

    private static final int KEPT_PROCESSES = 1_000;

    /** The process of each present or former member, by the id of the member. */
    private final Map<UUID, String> processes = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<UUID, String> eldest) {
            return size() > KEPT_PROCESSES;
        }
    };

    /** The members that were seen, less those that have left gracefully or were replaced. */
    private final Set<UUID> expected = new HashSet<>();

    private final Cluster cluster;

    public MemberHistory(Cluster cluster) {
        this.cluster = cluster;
    }

    public synchronized void rememberProcesses() {
        cluster.getMembers().forEach(member -> {
            String process = member.getAttribute(MemberConfig.PROCESS);
            if (process != null) {
                processes.putIfAbsent(member.getUuid(), process);
            }
        });
    }

    /** The former member ids of the processes that have merged back into the cluster under a new id. */
    public synchronized Set<UUID> mergedIds(Set<UUID> present) {
        rememberProcesses(); // after a merge, this instance has a new id that it has not announced yet
        Set<String> running =
                present.stream().map(processes::get).filter(Objects::nonNull).collect(Collectors.toSet());
        return processes.entrySet().stream()
                .filter(seen -> running.contains(seen.getValue()) && !present.contains(seen.getKey()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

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
