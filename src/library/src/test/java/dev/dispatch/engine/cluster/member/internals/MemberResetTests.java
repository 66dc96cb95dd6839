package dev.dispatch.engine.cluster.member.internals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.MigrationListener;
import com.hazelcast.test.Accessors;
import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.cluster.member.LoopbackMembers;
import dev.dispatch.engine.cluster.member.RecordCodec;
import dev.dispatch.engine.cluster.member.network.InstanceDirectory;
import dev.dispatch.engine.cluster.member.tls.MemberTls;
import dev.dispatch.testing.FakeDirectory;
import dev.dispatch.testing.Slow;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;

@Slow
class MemberResetTests {

    public record Note(String text) {}

    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    @Test
    void memberJoinsAsALiteMemberWithoutItsData() {
        HazelcastInstance listed = startApart();
        HazelcastInstance member = startApart();
        listed.getMap("notes").set("kept", "");
        member.getMap("notes").set("dropped", "");
        Member before = self(member);

        rejoin(member, listed).join();

        assertThat(listed.getCluster().getMembers())
                .extracting(Member::isLiteMember)
                .containsExactly(false, true);
        assertThat(self(member).getUuid()).isNotEqualTo(before.getUuid());
        assertThat(self(member).getAttributes()).isEqualTo(before.getAttributes());
        MemberPromotion.promote(member);
        listed.shutdown();
        assertThat(member.getMap("notes").keySet()).containsExactly("kept");
    }

    @Test
    void schemasAndListenersOutliveRepeatedResets() {
        HazelcastInstance listed = startApart();
        HazelcastInstance member = startApart();
        CompactType.replicateSchemas(member);
        MigrationListener migrations = Mockito.mock();
        MembershipListener membership = Mockito.mock();
        member.getPartitionService().addMigrationListener(migrations);
        member.getCluster().addMembershipListener(membership);

        rejoin(member).join();
        rejoin(member, listed).join();
        rejoin(member, listed).join();

        member.getMap("notes").set("new", new Note("Hello"));
        assertThat(listed.getMap("notes").get("new")).isEqualTo(new Note("Hello"));
        MemberPromotion.promote(member);
        await().untilAsserted(
                        () -> Mockito.verify(migrations, Mockito.atLeastOnce()).migrationFinished(Mockito.any()));
        listed.shutdown();
        await().untilAsserted(() -> Mockito.verify(membership).memberRemoved(Mockito.any()));
    }

    @Test
    void memberStaysAloneUnlessItReachesAllListedOnes() {
        HazelcastInstance member = startApart();
        List<InetSocketAddress> listed = List.of(
                self(startApart()).getSocketAddress(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), members.port() + 19));
        member.getMap("notes").set("dropped", "");
        MemberReset reset = new MemberReset(member);

        reset.rejoin(listed).join();
        Member alone = self(member);
        reset.rejoin(listed).join();

        assertThat(member.getCluster().getMembers()).containsExactly(alone).allMatch(Member::isLiteMember);
        MemberPromotion.promote(member);
        assertThat(member.getMap("notes").keySet()).isEmpty();
    }

    @Test
    void allMembersOfOneSideRejoinTogether() {
        HazelcastInstance listed = startApart();
        FakeDirectory rows = new FakeDirectory();
        List<HazelcastInstance> side =
                Stream.generate(() -> start(config(rows), rows)).limit(3).toList();
        LoopbackMembers.awaitPartitionTable(side);
        side.get(0).getMap("notes").set("dropped", "");

        side.stream().map(member -> rejoin(member, listed)).toList().forEach(CompletableFuture::join);

        await().until(() -> side.stream()
                .allMatch(member -> member.getCluster().getMembers().size() == 4));
        side.forEach(MemberPromotion::promote);
        assertThat(listed.getMap("notes").keySet()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "multicast"})
    void memberJoinsOnlyTheGivenMembersWithAnyDiscovery(String discovery) {
        FakeDirectory rows = new FakeDirectory();
        Config config = members.listed(
                Map.of("dispatch.cluster.discovery", discovery, "dispatch.bind-address", "127.0.0.1"), rows);
        HazelcastInstance member = start(config, rows);
        HazelcastInstance listed = start(config, rows);

        rejoin(member).join();
        assertThat(member.getCluster().getMembers()).hasSize(1);
        await().until(() -> listed.getCluster().getMembers().size() == 1);

        rejoin(member, listed).join();
        assertThat(member.getCluster().getMembers()).containsExactly(self(listed), self(member));
    }

    @Test
    void memberThatIsResetDuringItsDemotionCanHoldDataAgain() {
        FakeDirectory theirs = new FakeDirectory();
        HazelcastInstance listed = start(config(theirs), theirs);
        listed.getMap("notes").set("kept", "");
        start(config(theirs), theirs);
        FakeDirectory ours = new FakeDirectory();
        HazelcastInstance member = start(config(ours), ours);
        member.getMap("notes").set("dropped", "");
        LoopbackMembers.awaitPartitionTable(List.of(member, start(config(ours), ours)));
        Accessors.getPartitionService(member).pauseMigration();
        Thread demotion = new Thread(() -> MemberPromotion.demote(member));
        demotion.start();
        await().until(() -> demotion.getState() == Thread.State.TIMED_WAITING || !demotion.isAlive());

        rejoin(member, listed).join();
        await().until(() -> !demotion.isAlive());
        MemberPromotion.promote(member);

        await().until(() -> member.getPartitionService().getPartitions().stream()
                .anyMatch(partition -> self(member).equals(partition.getOwner())));
    }

    /** The target answers, but never admits the member. */
    @Test
    void memberStopsDuringAResetAndStaysStopped() {
        FakeDirectory rows = new FakeDirectory();
        List<InetSocketAddress> stranger = List.of(
                self(members.start(config(rows).setClusterName("stranger"))).getSocketAddress());
        HazelcastInstance member = members.start(config(rows));
        Member before = self(member);
        MemberReset reset = new MemberReset(member);

        CompletableFuture<Void> first = reset.rejoin(stranger);
        assertThat(reset.rejoin(List.of())).isSameAs(first);
        await().until(() -> !self(member).equals(before));
        member.shutdown();

        first.join();
        reset.rejoin(stranger).join();
        assertThat(member.getLifecycleService().isRunning()).isFalse();
    }

    @Test
    void clustersDoNotMergeByThemselves() {
        FakeDirectory rows = new FakeDirectory();
        Config config = config(rows)
                .setProperty("hazelcast.merge.first.run.delay.seconds", "1")
                .setProperty("hazelcast.merge.next.run.delay.seconds", "1");
        MemberReset.enable(config);
        List<HazelcastInstance> apart = List.of(members.start(config), members.start(config));

        apart.forEach(member -> rows.publish(self(member).getSocketAddress()));

        await().during(Duration.ofSeconds(3))
                .until(() -> apart.get(0).getCluster().getMembers().size() == 1);
    }

    private HazelcastInstance startApart() {
        FakeDirectory rows = new FakeDirectory();
        return start(config(rows), rows);
    }

    private Config config(InstanceDirectory rows) {
        Config config = members.listed(Map.of("dispatch.cluster.discovery", "database"), rows);
        CompactType.register(config, List.of(RecordCodec.recordType("test.note", Note.class)));
        return config;
    }

    private HazelcastInstance start(Config config, InstanceDirectory rows) {
        return members.start(config, MemberTls.ofSecret(rows.secret(), "database"), rows);
    }

    private static CompletableFuture<Void> rejoin(HazelcastInstance member, HazelcastInstance... listed) {
        return new MemberReset(member)
                .rejoin(Stream.of(listed)
                        .map(other -> self(other).getSocketAddress())
                        .toList());
    }

    private static Member self(HazelcastInstance member) {
        return member.getCluster().getLocalMember();
    }
}
