package dev.dispatch.engine.cluster.member.internals;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.partition.InternalPartition;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.PartitionReplica;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Has the master run the migrations of a join or a drain one at a time, with a pause between them.
 *
 * <p>A migration goes ahead of all other work of its partition thread. So migrations without a pause would delay all
 * shards, and not only the one that moves. Hazelcast's own interval has whole seconds, and also applies after a crash.
 *
 * <p>Hazelcast plans all migrations of a rebalancing at once. The rest of a plan runs at full speed as soon as it is
 * {@linkplain #isUrgent urgent}, or has reached its time limit.
 *
 * <p>Hazelcast could also migrate all shards of a partition in one message. That needs more heap, and does not reduce
 * lateness.
 *
 * <p>The pauses make a join or a stop take longer. So a cluster that has just started has none.
 */
public final class MigrationPacer implements MigrationInterceptor {
    private static final Duration MIN_PAUSE = Duration.ofMillis(50);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** Half of the time for which a stopping instance takes turns while its shards move. */
    private static final Duration PLAN_LIMIT = Duration.ofSeconds(15);

    /**
     * For this long, a cluster counts as starting. Its turns are late anyway, so its instances get their shares at
     * once.
     */
    public static final Duration COLD_START = Duration.ofSeconds(20);

    private static final Duration POLL = Duration.ofMillis(10);

    private final Node node;
    private final MigrationInterceptor publisher;
    private final int backups;
    private final Supplier<MembershipView> membership;
    private final Duration minPause;
    private final Duration planLimit;
    private final Duration coldStart;
    private final AtomicInteger running = new AtomicInteger();
    private volatile long lastStartedAt;
    private volatile long pauseEndsAt = System.nanoTime();

    // Only Hazelcast's migration thread uses these
    private Instant lastPlannedAt = Instant.MIN;
    private long pacedUntil;

    MigrationPacer(
            Node node,
            int backups,
            Supplier<MembershipView> membership,
            Duration minPause,
            Duration planLimit,
            Duration coldStart) {
        this.coldStart = coldStart;
        this.node = node;
        this.publisher = node.partitionService.getMigrationInterceptor();
        this.backups = backups;
        this.membership = membership;
        this.minPause = minPause;
        this.planLimit = planLimit;
    }

    /** Takes effect whenever this member is the master. */
    public static void install(HazelcastInstance member, int backups, Supplier<MembershipView> membership) {
        Node node = HazelcastInternals.node(member);
        node.partitionService.setMigrationInterceptor(
                new MigrationPacer(node, backups, membership, MIN_PAUSE, PLAN_LIMIT, COLD_START));
    }

    /** Blocks the thread that also promotes backups after a crash, so the wait must notice a crash. */
    @Override
    public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
        if (!copiesShards(participant, migration)) {
            return;
        }
        notePlan();
        awaitEndOfPause();
        lastStartedAt = System.nanoTime();
        running.incrementAndGet();
    }

    @Override
    public void onMigrationCommit(MigrationParticipant participant, MigrationInfo migration) {
        noteEnd(participant, migration);
        publisher.onMigrationCommit(participant, migration);
    }

    @Override
    public void onMigrationRollback(MigrationParticipant participant, MigrationInfo migration) {
        noteEnd(participant, migration);
    }

    /**
     * False except at the master. Hazelcast assigns up to seven replicas, but only the owner and the backups hold
     * shards.
     */
    private boolean copiesShards(MigrationParticipant participant, MigrationInfo migration) {
        return participant == MigrationParticipant.MASTER && migration.getDestinationNewReplicaIndex() <= backups;
    }

    private void noteEnd(MigrationParticipant participant, MigrationInfo migration) {
        if (copiesShards(participant, migration)) {
            long now = System.nanoTime();
            // A slow migration shows a cold or busy instance, which needs more time to catch up
            pauseEndsAt = now + Math.max(minPause.toNanos(), Math.min(now - lastStartedAt, MAX_PAUSE.toNanos()));
            running.decrementAndGet();
        }
    }

    /** A plan begins only after the last migration of the previous plan has ended. */
    private void notePlan() {
        Instant plannedAt = node.partitionService
                .getMigrationManager()
                .getStats()
                .getLastRepartitionTime()
                .toInstant();
        if (!plannedAt.equals(lastPlannedAt)) {
            lastPlannedAt = plannedAt;
            boolean isCold = node.getClusterService().getClusterClock().getClusterUpTime() < coldStart.toMillis();
            pacedUntil = System.nanoTime() + (isCold ? 0 : planLimit.toNanos());
            pauseEndsAt = System.nanoTime();
            running.set(0);
        }
    }

    private void awaitEndOfPause() {
        while (System.nanoTime() - pacedUntil < 0) {
            if (isUrgent() || Thread.currentThread().isInterrupted()) {
                pacedUntil = System.nanoTime();
            } else if (running.get() == 0 && System.nanoTime() - pauseEndsAt >= 0) {
                return;
            } else {
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    /** Whether a partition lacks a backup, or has a replica at an instance that is lost or leaves without a drain. */
    private boolean isUrgent() {
        MembershipView view = membership.get();
        long staying = node.getClusterService().getMembers().stream()
                .filter(member -> !member.isLiteMember())
                .map(Member::getUuid)
                .filter(id -> !view.drained().contains(id))
                .count();
        return Stream.of(node.partitionService.getInternalPartitions())
                .map(this::holders)
                .anyMatch(holders -> holders.size() < Math.min(backups + 1L, staying)
                        || !view.present().containsAll(holders)
                        || holders.stream().anyMatch(view.leaving()::contains));
    }

    private List<UUID> holders(InternalPartition partition) {
        return Stream.of(partition.getReplicasCopy())
                .limit(backups + 1L)
                .filter(Objects::nonNull)
                .map(PartitionReplica::uuid)
                .toList();
    }
}
