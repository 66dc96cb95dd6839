package dev.dispatch.engine.cluster.member.internals;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import dev.dispatch.engine.cluster.member.LoopbackMembers;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real members with one backup. With an endless pause, a test ends only if the migrations run at full speed. */
@Slow
class MigrationPacerTests {
    private static final Duration ENDLESS = Duration.ofDays(1);
    private static final Duration SHORT = Duration.ofMillis(20);

    private record Event(boolean isStart, long nanoTime) {}

    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    private final HazelcastInstance master = start();
    private final Set<UUID> leaving = ConcurrentHashMap.newKeySet();
    private final Set<UUID> drained = ConcurrentHashMap.newKeySet();

    /** Of the migrations that copy shards. */
    private final List<Event> events = new CopyOnWriteArrayList<>();

    @Test
    void migrationsOfAJoinRunOneAtATimeWithPauses() {
        HazelcastInstance second = startSecond();
        pace(SHORT, ENDLESS);

        awaitSafe(second, start());

        assertPaced();
    }

    /** The backups end with this drain, so nothing could restore them. */
    @Test
    void drainToASingleMemberIsPaced() {
        HazelcastInstance second = startSecond();
        pace(SHORT, ENDLESS);
        drained.add(id(second));

        await().atMost(Duration.ofMinutes(1)).until(() -> MemberPromotion.demote(second));

        assertPaced();
    }

    @Test
    void secondMemberGetsTheBackupsAtFullSpeed() {
        LoopbackMembers.awaitPartitionTable(List.of(master));
        pace(ENDLESS, ENDLESS);

        awaitSafe(start());

        assertThat(events).hasSizeGreaterThan(2);
    }

    @Test
    void crashEndsThePause() {
        HazelcastInstance second = startSecond();
        HazelcastInstance third = joinUntilPause();

        second.getLifecycleService().terminate();

        await().until(() -> master.getCluster().getMembers().size() == 2);
        awaitSafe(third);
    }

    @Test
    void memberThatLeavesWithoutADrainEndsThePause() {
        HazelcastInstance second = startSecond();
        HazelcastInstance third = joinUntilPause();

        leaving.add(id(second));

        awaitSafe(second, third);
    }

    @Test
    void planRunsAtFullSpeedAfterItsLimit() {
        HazelcastInstance second = startSecond();
        pace(ENDLESS, Duration.ofMillis(500));

        awaitSafe(second, start());

        assertThat(events).hasSizeGreaterThan(2);
    }

    @Test
    void clusterThatHasJustStartedMigratesAtFullSpeed() {
        HazelcastInstance second = startSecond();
        pace(ENDLESS, ENDLESS, ENDLESS);

        awaitSafe(second, start());

        assertThat(events).hasSizeGreaterThan(2);
    }

    @Test
    void masterShutsDownDuringAPause() {
        startSecond();
        joinUntilPause();

        CompletableFuture<Void> end = CompletableFuture.runAsync(
                master.getLifecycleService()::terminate, Thread.ofPlatform().daemon()::start);

        await().until(end::isDone);
    }

    private HazelcastInstance joinUntilPause() {
        pace(ENDLESS, ENDLESS);
        HazelcastInstance joined = start();
        await().during(Duration.ofMillis(300)).until(() -> events.size() == 2);
        return joined;
    }

    private void assertPaced() {
        assertThat(events).hasSizeGreaterThan(20);
        for (int index = 2; index < events.size(); index += 2) {
            Event end = events.get(index - 1);
            Event start = events.get(index);
            assertThat(List.of(end.isStart(), start.isStart())).containsExactly(false, true);
            assertThat(Duration.ofNanos(start.nanoTime() - end.nanoTime())).isGreaterThanOrEqualTo(SHORT);
        }
    }

    private void pace(Duration pause, Duration planLimit) {
        pace(pause, planLimit, Duration.ZERO);
    }

    private void pace(Duration pause, Duration planLimit, Duration coldStart) {
        Node node = HazelcastInternals.node(master);
        node.partitionService.setMigrationInterceptor(new PartitionTablePublisher(node));
        MigrationPacer pacer = new MigrationPacer(node, 1, this::view, pause, planLimit, coldStart);
        node.partitionService.setMigrationInterceptor(new MigrationInterceptor() {
            @Override
            public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
                pacer.onMigrationStart(participant, migration);
                record(true, participant, migration);
            }

            @Override
            public void onMigrationCommit(MigrationParticipant participant, MigrationInfo migration) {
                record(false, participant, migration);
                pacer.onMigrationCommit(participant, migration);
            }

            @Override
            public void onMigrationRollback(MigrationParticipant participant, MigrationInfo migration) {
                record(false, participant, migration);
                pacer.onMigrationRollback(participant, migration);
            }

            private void record(boolean isStart, MigrationParticipant participant, MigrationInfo migration) {
                if (participant == MigrationParticipant.MASTER && migration.getDestinationNewReplicaIndex() <= 1) {
                    events.add(new Event(isStart, System.nanoTime()));
                }
            }
        });
    }

    private MembershipView view() {
        Set<UUID> present =
                master.getCluster().getMembers().stream().map(Member::getUuid).collect(toSet());
        return new MembershipView(present, leaving, drained);
    }

    private HazelcastInstance start() {
        return members.start(members.config(Map.of("dispatch.cluster.failure-detection", "30s")));
    }

    private HazelcastInstance startSecond() {
        HazelcastInstance second = start();
        awaitSafe(second);
        return second;
    }

    /** Waits until the rebalancing is over, and each of these members owns partitions. */
    private void awaitSafe(HazelcastInstance... others) {
        for (HazelcastInstance other : others) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> master.getPartitionService().getPartitions().stream()
                            .anyMatch(
                                    each -> other.getCluster().getLocalMember().equals(each.getOwner())));
        }
        LoopbackMembers.awaitPartitionTable(List.of(master));
    }

    private static UUID id(HazelcastInstance member) {
        return member.getCluster().getLocalMember().getUuid();
    }
}
