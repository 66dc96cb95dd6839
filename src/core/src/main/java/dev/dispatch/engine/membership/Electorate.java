package dev.dispatch.engine.membership;

import dev.dispatch.engine.store.InstanceTable.Voters;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** The voters as an instance knows them, and the rules for counting them. Not thread-safe. */
final class Electorate {
    private Voters voters = Voters.NONE;

    /** An instance announces a list before it writes it. So those that cannot read the database know each list that may count. */
    private final Set<Voters> proposals = new LinkedHashSet<>();

    private final Set<UUID> resigned = new HashSet<>();

    Voters voters() {
        return voters;
    }

    List<Voters> proposals() {
        return List.copyOf(proposals);
    }

    /** Of two lists with the same epoch, which a failover can cause, that of the database counts. */
    void learn(Voters other, boolean isFromDatabase) {
        if (other.epoch() > voters.epoch() || (isFromDatabase && other.epoch() == voters.epoch())) {
            voters = other;
            proposals.removeIf(proposal -> proposal.epoch() <= other.epoch());
        }
    }

    void propose(Voters next) {
        if (next.epoch() > voters.epoch()) {
            proposals.add(next);
        }
    }

    void resign(UUID process) {
        resigned.add(process);
    }

    boolean hasResigned(UUID process) {
        return resigned.contains(process);
    }

    /** Forgets the resignations of processes that are neither among these nor in a list. */
    void retain(Set<UUID> members) {
        resigned.removeIf(process -> !members.contains(process) && !mayVote(process));
    }

    boolean isVoter(UUID process) {
        return voters.processes().contains(process);
    }

    boolean mayVote(UUID process) {
        return isVoter(process)
                || proposals.stream().anyMatch(list -> list.processes().contains(process));
    }

    /** The voters that are not among these processes. */
    List<UUID> missing(Set<UUID> together) {
        return voters.processes().stream()
                .filter(process -> !hasResigned(process) && !together.contains(process))
                .sorted()
                .toList();
    }

    /** Whether these processes may go on without the database. */
    boolean isMajority(Set<UUID> together) {
        return lead(voters, together) > 0 && proposals.stream().allMatch(list -> lead(list, together) > 0);
    }

    boolean isAtLeastHalf(Set<UUID> together) {
        return lead(voters, together) >= 0 && hasVoter(together);
    }

    boolean hasVoter(Set<UUID> together) {
        return together.stream().anyMatch(process -> isVoter(process) && !hasResigned(process));
    }

    /** How many more of a list are together than missing. */
    private int lead(Voters list, Set<UUID> together) {
        return list.processes().stream()
                .filter(process -> !hasResigned(process))
                .mapToInt(process -> together.contains(process) ? 1 : -1)
                .sum();
    }
}
