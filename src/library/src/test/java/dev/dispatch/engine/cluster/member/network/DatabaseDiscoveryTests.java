package dev.dispatch.engine.cluster.member.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.member.LoopbackMembers;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.Relay;
import dev.dispatch.engine.cluster.member.tls.MemberTls;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.FakeDirectory;
import dev.dispatch.testing.Slow;
import dev.dispatch.testing.TestSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Slow
class DatabaseDiscoveryTests {
    private static final Map<String, String> DATABASE = Map.of("dispatch.cluster.discovery", "database");

    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    private final FakeDirectory directory = new FakeDirectory();

    @Test
    void fiveMembersThatStartTogetherFormOneClusterWithoutMerge() {
        MemberTls tls = MemberTls.ofSecret(directory.secret(), "database");
        List<CompletableFuture<HazelcastInstance>> starts = Stream.generate(this::config)
                .limit(5)
                .map(config -> CompletableFuture.supplyAsync(
                        () -> members.start(config, tls, directory), task -> new Thread(task).start()))
                .toList();

        assertThat(starts)
                .allSatisfy(start -> await().untilAsserted(() ->
                        assertThat(start.join().getCluster().getMembers()).hasSize(5)));
    }

    @Test
    void memberWaitsForASlowOneThatHasAHeartbeat() throws IOException {
        try (Relay relay = new Relay(members.port())) {
            members.start(LoopbackMembers.advertising(config(), relay.address()), null, directory);
            relay.ignoreNext();

            assertThat(members.start(config(), null, directory).getCluster().getMembers())
                    .hasSize(2);
        }
    }

    @Test
    void memberPublishesItsAddressWithAnyDiscovery() {
        members.start(members.config(Map.of()), null, directory);

        assertThat(directory.rows())
                .containsExactly(new InetSocketAddress(InetAddress.getLoopbackAddress(), members.port()));
    }

    @Test
    void memberThatOthersCannotConnectToIsRefused() {
        HazelcastInstance oldest = members.start(config(), null, directory);
        int closed = members.port() + 19;
        HazelcastInstance hidden =
                members.start(LoopbackMembers.advertising(config(), "127.0.0.1:" + closed), null, directory);

        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(() -> LoopbackMembers.requireOpenPort(hidden))
                .withMessageContaining(
                        "cannot connect to this one at [127.0.0.1]:%d; open TCP port %d", closed, closed);

        LoopbackMembers.requireOpenPort(members.start(config(), null, directory));
        await().until(() -> oldest.getCluster().getMembers().size() == 2);
        assertThat(hidden.getLifecycleService().isRunning()).isFalse();
    }

    @Test
    void discoveryWithoutStoreIsRefused() {
        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(() -> members.config(DATABASE))
                .withMessageStartingWith(
                        "dispatch.cluster.discovery=database: needs the store of an application; without one, choose tcp");
    }

    @Test
    void explicitAddressWins() {
        DispatchProperties properties =
                TestSettings.of("dispatch.cluster.discovery=database", "dispatch.bind-address=127.0.0.1");

        Config config =
                MemberConfig.of(properties, new FakeDirectory(List.of(), List.of("198.51.100.7"), true), any -> {});

        assertThat(config.getProperty("hazelcast.local.localAddress")).isEqualTo("127.0.0.1");
    }

    /** In this test, each address beyond loopback is reached from 10.0.0.2, except for those of 10.9.0.0/16. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # database | row      | other hosts | container | listens on
            10.9.0.5   |          | false       | false     | 10.9.0.2
            10.9.0.5   | 10.0.0.3 | true        | true      | 10.9.0.2
            127.0.0.1  |          | false       | false     | 127.0.0.1
            127.0.0.1  |          | false       | true      | 10.0.0.2
            127.0.0.1  |          | true        | false     | 10.0.0.2
            127.0.0.1  | 10.9.0.3 | true        | false     | 10.9.0.2
                       |          | false       | true      | 127.0.0.1
            unresolved |          | false       | false     | 10.0.0.2
            """)
    void memberListensTowardsTheDatabaseOrTheOthers(
            @Nullable String database, @Nullable String row, boolean hasOtherHosts, boolean inContainer, String own) {
        List<InetSocketAddress> rows = Stream.ofNullable(row)
                .map(host -> new InetSocketAddress(host, 5701))
                .toList();
        DatabaseAddresses addresses = new DatabaseAddresses(
                new FakeDirectory(rows, Stream.ofNullable(database).toList(), hasOtherHosts));

        InetAddress chosen = addresses.ownAddress(
                inContainer,
                targets -> targets.stream()
                        .filter(target -> !target.equals("unresolved"))
                        .findFirst()
                        .map(target -> target.startsWith("127.")
                                ? target
                                : target.startsWith("10.9.") ? "10.9.0.2" : "10.0.0.2")
                        .map(source -> new InetSocketAddress(source, 0).getAddress()));

        assertThat(chosen.getHostAddress()).isEqualTo(own);
    }

    private Config config() {
        return members.listed(DATABASE, directory);
    }
}
