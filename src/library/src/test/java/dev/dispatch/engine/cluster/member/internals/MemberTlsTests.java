package dev.dispatch.engine.cluster.member.internals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.test.Accessors;
import dev.dispatch.engine.cluster.member.LoopbackMembers;
import dev.dispatch.engine.cluster.member.Relay;
import dev.dispatch.engine.cluster.member.tls.DerivedKeys;
import dev.dispatch.engine.cluster.member.tls.MemberTls;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslStoreBundle;

@Slow
class MemberTlsTests {
    private static final MemberTls KEY = MemberTls.ofSecret(secret(1), "dispatch.password");
    private static final MemberTls OTHER_KEY = MemberTls.ofSecret(secret(2), "dispatch.password");

    @RegisterExtension
    final LoopbackMembers members = new LoopbackMembers();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void trafficShowsStatesOnlyWithoutTls(boolean secure) throws IOException {
        MemberTls tls = secure ? KEY : null;
        String state = "a marker in a state ".repeat(50_000);
        try (Relay first = new Relay(members.port());
                Relay second = new Relay(members.port() + 1)) {
            Map<String, String> settings = Map.of("dispatch.cluster.members", first.address());
            HazelcastInstance writer =
                    members.start(LoopbackMembers.advertising(members.config(settings), first.address()), tls, null);
            HazelcastInstance reader =
                    members.start(LoopbackMembers.advertising(members.config(settings), second.address()), tls, null);
            LoopbackMembers.awaitPartitionTable(List.of(writer, reader));

            writer.getMap("states").set("worker", state);

            assertThat(state.equals(reader.getMap("states").get("worker"))).isTrue();
            String traffic = first.traffic() + second.traffic();
            assertThat(traffic.length()).isGreaterThan(state.length());
            assertThat(traffic.contains("a marker in a state")).isEqualTo(!secure);
        }
    }

    @Test
    void memberWithAnotherKeyOrWithoutTlsIsRefused() {
        HazelcastInstance running = start(KEY);

        assertRefused(
                OTHER_KEY,
                "The TLS key differs from that of the instance at [127.0.0.1]:%d; all instances of a cluster must have the same dispatch.password.");
        assertRefused(null, "dispatch.cluster.tls is false, but true at the instance at [127.0.0.1]:%d;");

        start(KEY);
        assertThat(running.getCluster().getMembers()).hasSize(2);
    }

    @Test
    void memberWithTlsIsRefusedByClusterWithout() {
        HazelcastInstance running = start(null);

        assertRefused(KEY, "dispatch.cluster.tls is true, but false at the instance at [127.0.0.1]:%d;");

        assertThat(running.getCluster().getMembers()).hasSize(1);
    }

    /** A member without TLS closes the connection only when its I/O threads have other work. */
    @Test
    void memberWithoutTlsIsNotSentAHandshake() throws IOException {
        start(null);
        try (Relay relay = new Relay(members.port())) {
            Config config = members.config(Map.of("dispatch.cluster.members", relay.address()));

            assertThatExceptionOfType(StartRefusedException.class).isThrownBy(() -> members.start(config, KEY, null));

            assertThat(relay.traffic()).startsWith("HZC").doesNotContain("HZX");
        }
    }

    @Test
    void memberThatTrustsTheClusterButIsNotTrustedIsRefused() {
        start(KEY);

        assertRefused(
                MemberTls.ofBundle(new DefaultSslBundleRegistry("members", bundle(2, 1)), "members"),
                "The TLS key differs from that of the instance at [127.0.0.1]:%d; all instances of a cluster must trust each other by dispatch.cluster.ssl-bundle.");
    }

    @Test
    void clientWithoutCertificateGetsNoAnswer() throws IOException {
        start(KEY);
        SslBundle anonymous = SslBundle.of(SslStoreBundle.of(null, null, DerivedKeys.store(secret(1))));

        try (Socket socket =
                anonymous.createSslContext().getSocketFactory().createSocket("127.0.0.1", members.port())) {
            assertThatExceptionOfType(IOException.class).isThrownBy(() -> {
                socket.getOutputStream().write("HZC".getBytes(StandardCharsets.US_ASCII));
                new DataInputStream(socket.getInputStream()).readByte();
            });
        }
    }

    @Test
    void newConnectionsUseReloadedBundle() {
        DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("members", bundle(1, 1));
        HazelcastInstance running = start(MemberTls.ofBundle(bundles, "members"));

        bundles.updateBundle("members", bundle(2, 2));

        start(OTHER_KEY);
        assertThat(running.getCluster().getMembers()).hasSize(2);
    }

    @Test
    void otherClustersAndProgramsDoNotStopAStart() throws IOException {
        members.start(members.config(Map.of("dispatch.cluster.name", "plain")));
        members.start(members.config(Map.of("dispatch.cluster.name", "secure")), OTHER_KEY, null);
        assertThat(members.start(members.config(Map.of("dispatch.cluster.name", "late")))
                        .getCluster()
                        .getMembers())
                .hasSize(1);
        HazelcastInstance oldest;
        try (ServerSocket frozen = new ServerSocket(members.port() + 10, 50, InetAddress.getLoopbackAddress());
                Relay closing = new Relay(members.port() + 19)) {
            oldest = members.start(
                    members.config(Map.of("dispatch.cluster.members", "127.0.0.1," + closing.address())), KEY, null);
            assertThat(frozen.isBound()).isTrue();
        }

        start(KEY);

        assertThat(oldest.getCluster().getMembers()).hasSize(2);
    }

    /** The stranger does not search, but the running member finds it in its search for the other half of a split. */
    @Test
    void memberWithAnotherKeyDoesNotStopRunningOne() {
        HazelcastInstance running = start(KEY);
        members.start(
                members.config(Map.of("dispatch.cluster.members", "127.0.0.1:" + (members.port() + 19))),
                OTHER_KEY,
                null);
        ReachabilityJoiner joiner =
                (ReachabilityJoiner) Accessors.getNode(running).getJoiner();

        joiner.searchForOtherClusters();

        assertThat(joiner.getPossibleAddressesForInitialJoin())
                .as("the candidates of a join after a split")
                .isEmpty();
        assertThat(running.getLifecycleService().isRunning()).isTrue();
        assertThat(running.getCluster().getMembers()).hasSize(1);
    }

    @Test
    void connectionWithoutHandshakeIsClosed() throws IOException {
        start(KEY);

        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), members.port())) {
            silent.setSoTimeout(60_000);
            assertThatExceptionOfType(SocketException.class)
                    .isThrownBy(silent.getInputStream()::read); // Hazelcast resets it
        }
    }

    @Test
    void memberThatFindsAnotherKeyByMulticastIsRefused() {
        Map<String, String> multicast = Map.of("dispatch.cluster.discovery", "multicast");
        members.start(members.config(multicast), KEY, null);

        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(() -> members.start(members.config(multicast), OTHER_KEY, null))
                .withMessageStartingWith("The TLS key differs")
                .withMessageEndingWith("(on Kubernetes, scale to 0)");
    }

    private HazelcastInstance start(@Nullable MemberTls tls) {
        return members.start(members.config(Map.of()), tls, null);
    }

    private void assertRefused(@Nullable MemberTls tls, String reason) {
        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(() -> start(tls))
                .withMessageStartingWith(reason.formatted(members.port()));
    }

    private static SslBundle bundle(int own, int trusted) {
        return SslBundle.of(
                SslStoreBundle.of(DerivedKeys.store(secret(own)), "", DerivedKeys.store(secret(trusted))),
                SslBundleKey.of(""));
    }

    private static byte[] secret(int number) {
        return Arrays.copyOf(new byte[] {(byte) number}, 32);
    }
}
