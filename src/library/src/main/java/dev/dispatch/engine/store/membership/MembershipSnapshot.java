package dev.dispatch.engine.store.membership;

import dev.dispatch.engine.cluster.shards.KindPause;
import dev.dispatch.engine.store.tables.HeartbeatTimes;
import dev.dispatch.engine.store.tables.InstanceTable.InstanceRow;
import dev.dispatch.engine.store.tables.MemberList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * What a heartbeat has read in the database.
 *
 * @param readAt the {@code nanoTime} before the read
 * @param answersSince the {@code nanoTime} since which the database has answered without a gap
 * @param rows of all instances of this cluster, by process, the oldest first
 * @param reports the view that each process has reported last
 * @param dead the processes that are known to be dead, among those that are listed or have a row
 * @param competitors the instances of other clusters for which this one must wait; see {@link CompetingClusters}
 */
record MembershipSnapshot(
        UUID self,
        long readAt,
        long answersSince,
        MemberList list,
        Map<UUID, InstanceRow> rows,
        Map<UUID, DeadInstanceDetector.Pulse> pulses,
        Map<UUID, MemberList> reports,
        Set<UUID> dead,
        List<InstanceRow> competitors,
        List<KindPause> pauses) {

    /** The last heartbeat of a process, by the clock of the database; 0 if it is unknown. */
    long seenAt(UUID process) {
        InstanceRow row = rows.get(process);
        return row == null ? 0 : row.seenAt();
    }

    /** Whether a process has missed some heartbeats. */
    boolean hasMissedHeartbeats(UUID process) {
        DeadInstanceDetector.Pulse pulse = pulses.get(process);
        return pulse == null || readAt - pulse.changedAt() > HeartbeatTimes.MISSED.toNanos();
    }

    /** Whether this instance has ever seen the heartbeat of a process change. */
    boolean wasSeenAlive(UUID process) {
        DeadInstanceDetector.Pulse pulse = pulses.get(process);
        return pulse != null && pulse.hasChanged();
    }

    /** The view that a process has reported in the epoch of the list; empty if there is none. */
    Set<UUID> reportOf(UUID process) {
        MemberList report = reports.getOrDefault(process, MemberList.NONE);
        return report.epoch() == list.epoch() ? report.processes() : Set.of();
    }

    /** Whether the row of a process shows that it cannot share a cluster with this one. */
    boolean hasOtherProtocol(UUID process) {
        InstanceRow row = rows.get(process);
        return row != null && row.hasOtherProtocol();
    }

    /** Whether the rows of all these processes show that they never hold workers. */
    boolean areCallers(Set<UUID> processes) {
        return processes.stream()
                .map(rows::get)
                .allMatch(row -> row != null && row.identity().isCallerOnly());
    }

    /** The listed processes that may be alive, and are not among these. */
    List<UUID> livingOutside(Set<UUID> processes) {
        return list.processes().stream()
                .filter(process -> !processes.contains(process) && !dead.contains(process))
                .sorted()
                .toList();
    }
}
