package dev.dispatch.engine.membership;

import dev.dispatch.engine.store.InstanceTable.InstanceRow;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Says in one line why an instance may not act, and what helps.
 *
 * @param isDiscovered whether instances find each other by the database
 */
record Denials(UUID self, boolean isDiscovered) {
    private static final long QUIET_MILLIS = 3_000;
    private static final String EFFECT = "This instance takes no turns and no changes: ";

    /** {@code isFresh} says whether the database answers; {@code hasActed}, whether this instance has ever had a mandate. */
    String explain(
            Electorate electorate, Set<UUID> together, boolean hasData, Roll roll, boolean isFresh, boolean hasActed) {
        List<UUID> missing = electorate.missing(together).stream()
                .filter(process -> !isFresh || !roll.isDead(process))
                .toList();
        String names = missing.stream()
                .map(process -> Objects.toString(roll.rows().get(process), "an instance"))
                .collect(Collectors.joining(", "));
        if (!isFresh) {
            return EFFECT
                    + (missing.isEmpty()
                            ? "it waits for the database, which decides who acts"
                            : "it reaches neither the database nor %s. Check its network".formatted(names));
        }
        if (missing.isEmpty() && !roll.rivals().isEmpty()) {
            InstanceRow rival = roll.rivals().get(0);
            return EFFECT
                    + "the cluster %s at %s keeps the same kinds of workers in this store. Stop that cluster, or give each its own store"
                            .formatted(rival.identity().cluster(), rival);
        }
        if (missing.isEmpty() && !hasData) {
            return EFFECT + "all remaining instances are drained. Resume or start one";
        }
        if (missing.isEmpty() || electorate.isAtLeastHalf(together)) {
            return EFFECT + "it waits until the database has recorded who acts";
        }
        if (missing.stream().allMatch(process -> roll.seenAt(self) - roll.seenAt(process) > QUIET_MILLIS)) {
            return EFFECT
                    + "it waits for %s, and takes over if there is no heartbeat for %d s"
                            .formatted(names, DeathWatch.SILENCE.toSeconds());
        }
        String remedy = hasActed
                ? "Check the network between the instances"
                : isDiscovered
                        ? "Let the instances reach these ports of each other"
                        : "Set dispatch.cluster.discovery=database at all instances that share the database";
        return EFFECT + "the database lists %s, which it cannot reach. %s".formatted(names, remedy);
    }
}
