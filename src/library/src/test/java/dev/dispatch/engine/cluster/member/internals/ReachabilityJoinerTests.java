package dev.dispatch.engine.cluster.member.internals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.test.Accessors;
import dev.dispatch.engine.cluster.member.LoopbackMembers;
import dev.dispatch.engine.cluster.member.network.Probes;
import dev.dispatch.testing.NeedsIpv6;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class ReachabilityJoinerTests {
    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    @Test
    void membersThatStartAtTheSameTimeFormOneCluster() {
        List<CompletableFuture<HazelcastInstance>> starts = Stream.generate(
                        () -> CompletableFuture.supplyAsync(members::start, task -> new Thread(task).start()))
                .limit(4)
                .toList();

        assertThat(starts)
                .allSatisfy(start -> await().untilAsserted(() ->
                        assertThat(start.join().getCluster().getMembers()).hasSize(4)));
    }

    /** Such as another cluster, and a frozen center or another program. */
    @Test
    void membersFindEachOtherPastPortsThatOthersUse() throws IOException {
        HazelcastInstance stranger = members.start(members.config(Map.of("dispatch.cluster.name", "stranger")));
        HazelcastInstance oldest;
        try (ServerSocket silent = new ServerSocket(members.port() + 1, 50, InetAddress.getLoopbackAddress())) {
            oldest = members.start();
            assertThat(silent.isBound()).isTrue();
        }
        assertThat(joiner(oldest).getFilteredPossibleAddresses())
                .containsExactly(stranger.getCluster().getLocalMember().getAddress());

        members.start();

        assertThat(oldest.getCluster().getMembers()).hasSize(2);
    }

    /** Spring interrupts a start that waits without a time limit when the process is told to stop. */
    @Test
    void searchAtStartWaitsWithTimeLimit() throws Exception {
        try (ServerSocket silent = new ServerSocket(members.port() + 1, 50, InetAddress.getLoopbackAddress())) {
            assertThat(silent.isBound()).isTrue();
            Thread start = new Thread(members::start);
            start.start();
            await().until(() -> Stream.of(start.getStackTrace())
                    .anyMatch(call -> call.getClassName().equals(Probes.class.getName())));

            await().during(Duration.ofMillis(200)).until(() -> start.getState() != Thread.State.WAITING);

            start.join();
        }
    }

    /** A frozen process has a full queue. Connecting to it without a timeout takes two minutes. */
    @Test
    @Timeout(115)
    void portWithFullQueueIsSkipped() throws IOException {
        HazelcastInstance member = members.start();
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Address address = new Address("127.0.0.1", frozen.getLocalPort());
            // closed connections stay in the queue
            await().until(() -> !Probes.isReachable(address, 200));

            assertThat(new HandshakeProbe(Accessors.getNode(member), null).isMember(address))
                    .isFalse();
        }
    }

    @Test
    @NeedsIpv6
    void membersJoinByIpv6() {
        Config config = members.config(
                Map.of("dispatch.bind-address", "::1", "dispatch.cluster.members", "[::1]:" + members.port() + ",::1"));
        members.start(config);

        assertThat(members.start(config).getCluster().getMembers())
                .hasSize(2)
                .allMatch(member -> member.getAddress().isIPv6());
    }

    /** Debian's address for the name of the machine. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void membersFindEachOtherOnAnyLoopbackAddress() {
        Config config = members.config(Map.of("dispatch.bind-address", "127.0.1.1"));
        members.start(config);

        assertThat(members.start(config).getCluster().getMembers())
                .extracting(member -> member.getAddress().getHost())
                .containsExactly("127.0.1.1", "127.0.1.1");
    }

    private static ReachabilityJoiner joiner(HazelcastInstance member) {
        return (ReachabilityJoiner) Accessors.getNode(member).getJoiner();
    }
}
