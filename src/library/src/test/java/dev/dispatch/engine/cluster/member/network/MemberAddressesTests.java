package dev.dispatch.engine.cluster.member.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.TestSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class MemberAddressesTests {
    @RegisterExtension
    final LoggedWarnings logged = new LoggedWarnings(MemberAddresses.class);

    @ParameterizedTest
    @CsvSource({
        "10.0.0.7, 10.0.0.7:5701",
        "10.0.0.7:5711, 10.0.0.7:5711",
        "127.0.0.1:5711, 127.0.0.1:5711",
        "fd00::7, [fd00:0:0:0:0:0:0:7]:5701",
        "[fd00::7], [fd00:0:0:0:0:0:0:7]:5701",
        "[fd00::7]:5711, [fd00:0:0:0:0:0:0:7]:5711",
        "[::1]:5711, [0:0:0:0:0:0:0:1]:5711",
    })
    void addressCanHavePort(String member, String address) {
        assertThat(new MemberAddresses(searching(member)).getMembers()).containsExactly(address);
    }

    @Test
    void loopbackAddressStandsForTwentyPorts() {
        assertThat(new MemberAddresses(searching("127.0.0.1")).getMembers())
                .hasSize(20)
                .contains("127.0.0.1:5701", "127.0.0.1:5720");
        assertThat(new MemberAddresses(
                                TestSettings.of("dispatch.cluster.members=::1", "dispatch.bind-address=127.0.1.1"))
                        .getMembers())
                .hasSize(40)
                .contains("[0:0:0:0:0:0:0:1]:5701", "[0:0:0:0:0:0:0:1]:5720", "127.0.1.1:5701", "127.0.1.1:5720");
    }

    @Test
    void portsEndWithTheLastOne() {
        assertThat(new MemberAddresses(TestSettings.of("dispatch.cluster.port=65530")).getMembers())
                .hasSize(6)
                .endsWith("127.0.0.1:65535");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[::1",
                "::1::2",
                ":5701",
                "[]:5701",
                "10.0.0.7:0",
                "10.0.0.7:65536",
                "two words",
                "a:b",
                "10.0.0.256"
            })
    void malformedAddressIsRefused(String member) {
        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(new MemberAddresses(searching("10.0.0.7," + member))::getMembers)
                .withMessageStartingWith("dispatch.cluster.members=10.0.0.7," + member + ": must be");
    }

    @Test
    void unknownNameIsWarnedOfOnceAndLookedUpAgain(CapturedOutput output) {
        CachedName addresses = new CachedName("tcp", "metropolis:5711,10.0.0.7", "", 1, "10.0.0.8 10.0.0.9");
        assertThat(addresses.getMembers()).containsExactly("10.0.0.7:5701");
        assertThat(addresses.getMembers()).containsExactly("10.0.0.7:5701");
        addresses.pause();
        assertThat(addresses.getMembers()).containsExactly("10.0.0.8:5711", "10.0.0.9:5711", "10.0.0.7:5701");

        assertThat(output.getAll().lines().filter(line -> line.contains("MemberAddresses")))
                .singleElement()
                .asString()
                .contains("cannot resolve metropolis; trying again");
    }

    @ParameterizedTest
    @CsvSource({"tcp, 0, 0", "tcp, 10, 10", "tcp, 99, 25", "kubernetes, 0, 0", "kubernetes, 40, 40"})
    void startWaitsForAnUnknownName(String discovery, int cachedSeconds, int waitedSeconds) {
        CachedName addresses = new CachedName(discovery, "metropolis", "", cachedSeconds, "127.0.0.1");

        addresses.awaitNames();

        assertThat(addresses.elapsed()).hasSeconds(waitedSeconds);
    }

    @Test
    void startIsRefusedWithoutTheNameOfAHeadlessService() {
        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(new CachedName("kubernetes", "metropolis", "", 0, "")::awaitNames)
                .withMessageStartingWith("dispatch.cluster.members=metropolis: must be");
    }

    /** This pod is 127.0.0.1, a member runs at 203.0.113.1, and the pod at 203.0.113.2 is gone. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # discovery, members, cached answer, answer after 60 s, time of the last search
            kubernetes, metropolis,      203.0.113.2,           127.0.0.1,   60
            kubernetes, metropolis:5701, 203.0.113.2,           127.0.0.1,   60
            kubernetes, metropolis,      203.0.113.2 127.0.0.1, '',          0
            # A service that lists only ready pods
            kubernetes, metropolis,      203.0.113.1,           '',          0
            kubernetes, metropolis,      203.0.113.2,           203.0.113.1, 60
            kubernetes, metropolis,      203.0.113.2,           '',          65
            kubernetes, metropolis,      '',                    203.0.113.2, 65
            # No service
            kubernetes, 203.0.113.2,     '',                    '',          0
            tcp,        metropolis,      203.0.113.2,           127.0.0.1,   0
            """)
    void podSearchesUntilItFindsAMemberOrItself(
            String discovery, String members, String cached, String current, int seconds) {
        CachedName addresses = new CachedName(discovery, members, cached, 60, current);
        List<Duration> searches = new ArrayList<>();

        addresses.awaitNames();
        addresses.searchUntilCurrent(() -> {
            searches.add(addresses.elapsed());
            return addresses.getMembers().contains("203.0.113.1:5701");
        });

        assertThat(searches).endsWith(Duration.ofSeconds(seconds));
    }

    /**
     * Resolves the name "metropolis" through a cache, in virtual time. An empty answer means that the name is unknown.
     */
    private static final class CachedName extends MemberAddresses {
        private final Supplier<String> answer;
        private int seconds;

        CachedName(String discovery, String members, String cached, int cachedSeconds, String current) {
            super(TestSettings.of("dispatch.cluster.discovery=" + discovery, "dispatch.cluster.members=" + members));
            answer = () -> seconds < cachedSeconds ? cached : current;
        }

        @Override
        Duration elapsed() {
            return Duration.ofSeconds(seconds);
        }

        @Override
        void pause() {
            seconds++;
        }

        @Override
        InetAddress[] lookUp(String host) throws UnknownHostException {
            if (!host.equals("metropolis")) {
                return super.lookUp(host);
            }
            if (answer.get().isEmpty()) {
                throw new UnknownHostException(host);
            }
            List<InetAddress> addresses = new ArrayList<>();
            for (String address : answer.get().split(" ", -1)) {
                addresses.add(InetAddress.getByName(address));
            }
            return addresses.toArray(InetAddress[]::new);
        }
    }

    private static DispatchProperties searching(String members) {
        return TestSettings.of("dispatch.cluster.members=" + members);
    }
}
