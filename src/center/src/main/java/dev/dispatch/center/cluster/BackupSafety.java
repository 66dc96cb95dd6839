package dev.dispatch.center.cluster;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.PartitionService;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Whether every superhero has all its backups. A backup is required only if there is a center to hold it, so a single
 * center is always safe. The check asks every center and can take seconds after a crash, so it runs in the background.
 * While a check is slow, callers get the answer of the previous one.
 */
@Component
public class BackupSafety {
    /** An older answer does not allow to stop a center. */
    private static final Duration MAX_AGE = Duration.ofSeconds(2);

    /** The result of a check, which is valid only while the same centers hold data. */
    private record Answer(Set<UUID> holders, Set<UUID> unsafe, Instant at) {}

    private final HazelcastInstance hazelcast;
    private final InstantSource clock;
    private final BackgroundQuery<Answer> query;
    private volatile @Nullable Answer last;
    private volatile boolean wereSafe;

    BackupSafety(HazelcastInstance hazelcast, InstantSource clock, TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.clock = clock;
        this.query = new BackgroundQuery<>("backup-safety", Duration.ofSeconds(1), failures);
    }

    /** Whether a check of the last two seconds has found all backups. Waits for half a second at most. */
    public boolean areBackupsSafe() {
        Instant oldest = clock.instant().minus(MAX_AGE);
        Set<UUID> unsafe = unsafe(Duration.ofMillis(500), oldest);
        return unsafe != null && unsafe.isEmpty();
    }

    /** Whether a check has found all backups safe since this center started. Rebalancing is complete then, too. */
    public boolean wereBackupsSafe() {
        return wereSafe || areBackupsSafe();
    }

    /**
     * The ids of the centers whose superheroes lacked a backup at the last check, or of all if the centers have changed
     * since. Null before the first answer, and if this center has left. Waits for 50 ms at most, except for the first
     * answer.
     */
    public @Nullable Set<UUID> unsafe() {
        return unsafe(Duration.ofMillis(last == null ? 500 : 50), Instant.MIN);
    }

    private @Nullable Set<UUID> unsafe(Duration timeout, Instant oldest) {
        if (!hazelcast.getLifecycleService().isRunning()) {
            return null;
        }
        Cluster cluster = hazelcast.getCluster();
        Answer answer = query.run(this::check, timeout)
                .<@Nullable Answer>handle((fresh, failure) -> fresh != null ? fresh : lastSince(oldest))
                .join();
        if (answer == null) {
            return null;
        }
        Set<Member> members = cluster.getMembers();
        return answer.holders().equals(holders(members)) ? answer.unsafe() : ids(members.stream());
    }

    private @Nullable Answer lastSince(Instant oldest) {
        Answer answer = last;
        return answer == null || answer.at().isBefore(oldest) ? null : answer;
    }

    private Answer check() {
        PartitionService partitions = hazelcast.getPartitionService();
        Set<Member> members = hazelcast.getCluster().getMembers();
        Set<UUID> unsafe = Set.of();
        if (partitions.isClusterSafe()) { // Asks all members in parallel; isMemberSafe asks them in turn
            wereSafe |= !hazelcast.getCluster().getLocalMember().isLiteMember(); // else its share is still to come
        } else {
            // Do not ask a member that has left, because Hazelcast would retry for 10 s
            unsafe = ids(members.stream()
                    .filter(member ->
                            !hazelcast.getCluster().getMembers().contains(member) || !partitions.isMemberSafe(member)));
        }
        Answer answer = new Answer(holders(members), unsafe, clock.instant());
        last = answer;
        return answer;
    }

    private static Set<UUID> holders(Set<Member> members) {
        return ids(members.stream().filter(member -> !member.isLiteMember()));
    }

    private static Set<UUID> ids(Stream<Member> members) {
        return members.map(Member::getUuid).collect(Collectors.toUnmodifiableSet());
    }
}
