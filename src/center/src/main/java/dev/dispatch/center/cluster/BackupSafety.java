package dev.dispatch.center.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.PartitionService;
import dev.dispatch.engine.cluster.TaskFailures;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Whether every superhero has all its backups. A backup is required only if there is a center to hold it, so a single center is
 * always safe. The check asks every center and can take seconds after a crash, so it runs in the background.
 */
@Component
public class BackupSafety {
    private final HazelcastInstance hazelcast;
    private final BackgroundQuery<Set<UUID>> query;
    private volatile boolean wereSafe;

    BackupSafety(HazelcastInstance hazelcast, TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.query = new BackgroundQuery<>("backup-safety", Duration.ofSeconds(1), failures);
    }

    /** False if a backup is missing, or if the check fails or takes more than half a second. */
    public boolean areBackupsSafe() {
        Set<UUID> unsafe = unsafeWithin(500);
        return unsafe != null && unsafe.isEmpty();
    }

    /** Whether a check has found all backups safe since this center started. Rebalancing is complete then, too. */
    public boolean wereBackupsSafe() {
        return wereSafe || areBackupsSafe();
    }

    /** The ids of the centers whose superheroes lack a backup; null if the check fails or takes over 50 ms, or if this center has left. */
    public @Nullable Set<UUID> unsafe() {
        return unsafeWithin(50);
    }

    private @Nullable Set<UUID> unsafeWithin(int millis) {
        if (!hazelcast.getLifecycleService().isRunning()) {
            return null;
        }
        return query.run(this::check, Duration.ofMillis(millis))
                .<@Nullable Set<UUID>>handle((unsafe, failure) -> unsafe)
                .join();
    }

    private Set<UUID> check() {
        PartitionService partitions = hazelcast.getPartitionService();
        Set<Member> members = hazelcast.getCluster().getMembers();
        if (partitions.isClusterSafe()) { // Asks all members in parallel; the next lines ask them in turn
            wereSafe = true;
            return Set.of();
        }
        return members.stream()
                .filter(member -> !partitions.isMemberSafe(member))
                .map(Member::getUuid)
                .collect(Collectors.toUnmodifiableSet());
    }
}
