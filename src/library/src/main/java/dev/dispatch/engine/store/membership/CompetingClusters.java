package dev.dispatch.engine.store.membership;

import dev.dispatch.engine.store.tables.InstanceTable;
import dev.dispatch.engine.store.tables.InstanceTable.ClusterRow;
import dev.dispatch.engine.store.tables.InstanceTable.InstanceRow;
import dev.dispatch.engine.store.tables.MemberList;
import dev.dispatch.settings.StartRefusedException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The clusters of other names that keep a kind of this instance in the same store, as after a change of
 * {@code dispatch.cluster.name}. Only one of these clusters may act. Their instances are the <em>competitors</em> of
 * this one, except for caller-only instances, which take no turns and save nothing.
 */
record CompetingClusters(Map<String, ClusterRow> clusters, List<InstanceRow> rows, Set<UUID> dead) {
    CompetingClusters {
        rows = rows.stream().filter(row -> !row.identity().isCallerOnly()).toList();
    }

    /**
     * The instances for which this one must wait. Of two instances that are not listed yet, the older one goes first.
     */
    List<InstanceRow> aheadOf(InstanceRow self) {
        // No waiting instance can take the kinds that this cluster already runs
        Set<String> unclaimed = new HashSet<>(self.identity().kinds());
        rows.stream()
                .filter(row -> isSameCluster(row, self) && isListed(row) && !dead.contains(row.process()))
                .forEach(row -> unclaimed.removeAll(row.identity().kinds()));
        return sharingAKind(self)
                .filter(row -> !dead.contains(row.process()))
                .filter(row -> isListed(row) || (rows.indexOf(row) < rows.indexOf(self) && hasAny(row, unclaimed)))
                .toList();
    }

    /** Refuses a new instance if a competitor runs. It only waits for a competitor that stops, or may have crashed. */
    static void refuseStartIfOneRuns(MembershipSnapshot read) {
        for (InstanceRow other : read.competitors()) {
            if (!read.list().contains(read.self()) && read.wasSeenAlive(other.process()) && !other.isStopping()) {
                throw new StartRefusedException("Dispatch cannot start: " + DenialMessages.competition(read, other));
            }
        }
    }

    /**
     * Empties the list of each competing cluster whose listed instances are all dead. If that cluster was only frozen,
     * it then waits for this cluster.
     */
    void evictDead(InstanceRow self, InstanceTable table) {
        sharingAKind(self).filter(this::isListed).forEach(competitor -> {
            MemberList list = listOf(competitor);
            if (rows.stream().map(InstanceRow::process).filter(list::contains).allMatch(dead::contains)) {
                table.compareAndSet(competitor.identity().cluster(), list.epoch(), list.next(Set.of()));
            }
        });
    }

    boolean isListed(InstanceRow row) {
        return listOf(row).contains(row.process());
    }

    private MemberList listOf(InstanceRow row) {
        ClusterRow cluster = clusters.get(row.identity().cluster());
        return cluster == null ? MemberList.NONE : cluster.list();
    }

    private Stream<InstanceRow> sharingAKind(InstanceRow self) {
        return rows.stream()
                .filter(row ->
                        !isSameCluster(row, self) && hasAny(row, self.identity().kinds()));
    }

    private static boolean isSameCluster(InstanceRow a, InstanceRow b) {
        return a.identity().cluster().equals(b.identity().cluster());
    }

    private static boolean hasAny(InstanceRow row, Set<String> kinds) {
        return !Collections.disjoint(row.identity().kinds(), kinds);
    }
}
