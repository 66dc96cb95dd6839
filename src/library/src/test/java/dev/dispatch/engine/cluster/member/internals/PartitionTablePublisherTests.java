package dev.dispatch.engine.cluster.member.internals;

import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.test.Accessors;
import dev.dispatch.engine.cluster.member.LoopbackMembers;
import dev.dispatch.testing.FakeDirectory;
import dev.dispatch.testing.Slow;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class PartitionTablePublisherTests {
    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    private final FakeDirectory rows = new FakeDirectory();

    @Test
    void ownerLearnsOfAMigrationBeforeTheNextOneEnds() {
        InternalPartitionServiceImpl master =
                Accessors.getNode(members.start(config().setLiteMember(true), null, rows)).partitionService;
        Semaphore starts = new Semaphore(0);
        master.setMigrationInterceptor(new GatedMigrations(master.getMigrationInterceptor(), starts));
        HazelcastInstance owner = members.start(config(), null, rows);
        await().until(() -> owner.getPartitionService().getPartition(0).getOwner() != null);

        HazelcastInstance joined = members.start(config(), null, rows);
        Address newcomer = Accessors.getAddress(joined);
        // A migration fails unless both of its members know each other, and have the partition table
        await().until(() -> owner.getCluster().getMembers().size() == 3
                && Accessors.getPartitionService(joined).getPartitionStateStamp() == master.getPartitionStateStamp());

        starts.release();

        await().until(() -> Stream.of(Accessors.getPartitionService(owner).getInternalPartitions())
                .anyMatch(partition -> partition.isOwnerOrBackup(newcomer) && !partition.isMigrating()));
    }

    /** Each migration waits for a permit, or until the member ends. */
    private record GatedMigrations(MigrationInterceptor original, Semaphore starts) implements MigrationInterceptor {
        @Override
        public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
            try {
                starts.acquire();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void onMigrationCommit(MigrationParticipant participant, MigrationInfo migration) {
            original.onMigrationCommit(participant, migration);
        }
    }

    /** The master does not repeat the partition table by itself. */
    private Config config() {
        return members.listed(
                        Map.of("dispatch.cluster.discovery", "database", "dispatch.cluster.failure-detection", "60s"),
                        rows)
                .setProperty("hazelcast.partition.migration.timeout", "300")
                .setProperty("hazelcast.partition.table.send.interval", "3600");
    }
}
