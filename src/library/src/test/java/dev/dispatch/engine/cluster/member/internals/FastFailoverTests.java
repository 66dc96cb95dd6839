package dev.dispatch.engine.cluster.member.internals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.MemberLeftException;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.operations.FetchMembersViewOp;
import com.hazelcast.partition.Partition;
import com.hazelcast.test.Accessors;
import dev.dispatch.engine.cluster.member.LoopbackMembers;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.Relay;
import dev.dispatch.testing.FakeDirectory;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** In each test, Hazelcast by itself would go on waiting. */
@Slow
class FastFailoverTests {

    private static final int HOUR = 3_600;

    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    private final FakeDirectory rows = new FakeDirectory();

    @Test
    void silentMemberIsRemovedBetweenTheChecksOfHazelcast() {
        HazelcastInstance master = start(config().setProperty("hazelcast.max.no.heartbeat.seconds", "3"));
        start(config());

        await().until(() -> master.getCluster().getMembers().size() == 1);
    }

    /** The third member still hears the oldest, and so keeps the claim of the second open. */
    @Test
    void newMasterDoesNotWaitForTheAnswerOfASuspect() throws IOException {
        try (Relay toOldest = new Relay(members.port());
                Relay toSecond = new Relay(members.port() + 1)) {
            Member oldest = start(LoopbackMembers.advertising(config(), toOldest.address()))
                    .getCluster()
                    .getLocalMember();
            Node second = Accessors.getNode(start(LoopbackMembers.advertising(config(), toSecond.address())));
            start(config());
            ClusterServiceImpl cluster = second.getClusterService();
            await().until(() -> cluster.getSize() == 3);
            toOldest.cut(second.getThisUuid());
            toSecond.cut(oldest.getUuid());
            CompletableFuture<?> answer = second.getNodeEngine()
                    .getOperationService()
                    .invokeOnTarget(
                            ClusterServiceImpl.SERVICE_NAME,
                            new FetchMembersViewOp(oldest.getUuid()),
                            oldest.getAddress());

            cluster.suspectMember(cluster.getMember(oldest.getUuid()), "cut off by a test", true);

            await().until(answer::isDone);
            assertThatThrownBy(answer::join).hasCauseInstanceOf(MemberLeftException.class);
            assertThat(cluster.getSize()).isEqualTo(3);
        }
    }

    @Test
    void backupsArePromotedWhileMigrationsPause() {
        assertPromotesDuringPause(start(config()), start(config()));
    }

    @Test
    void backupsOfAnApplicationWithoutAStoreArePromotedWhileMigrationsPause() {
        Config application = members.config(Map.of());
        application.getMemberAttributeConfig().setAttribute(MemberConfig.KINDS, "devices");

        assertPromotesDuringPause(members.start(application), members.start());
    }

    private static void assertPromotesDuringPause(HazelcastInstance master, HazelcastInstance other) {
        Set<Partition> partitions = master.getPartitionService().getPartitions();
        LoopbackMembers.awaitPartitionTable(List.of(master, other));
        Accessors.getPartitionService(master).pauseMigration();

        other.getLifecycleService().terminate();

        await().until(() -> partitions.stream()
                .map(Partition::getOwner)
                .allMatch(master.getCluster().getLocalMember()::equals));
    }

    /** A member that sends no regular heartbeats, and expects none. */
    private Config config() {
        return members.listed(Map.of("dispatch.cluster.discovery", "database"), rows)
                .setProperty("hazelcast.heartbeat.interval.seconds", "" + HOUR / 10)
                .setProperty("hazelcast.max.no.heartbeat.seconds", "" + HOUR)
                .setProperty("hazelcast.connection.monitor.max.faults", "100000");
    }

    private HazelcastInstance start(Config config) {
        return members.start(config, null, rows);
    }
}
