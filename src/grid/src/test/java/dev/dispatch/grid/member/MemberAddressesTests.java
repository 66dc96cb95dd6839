package dev.dispatch.grid.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.testing.TestSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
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
        ToggledNames addresses = new ToggledNames("metropolis:5711,10.0.0.7");
        assertThat(addresses.getMembers()).containsExactly("10.0.0.7:5701");
        assertThat(addresses.getMembers()).containsExactly("10.0.0.7:5701");
        addresses.known = true;
        assertThat(addresses.getMembers()).containsExactly("10.0.0.8:5711", "10.0.0.9:5711", "10.0.0.7:5701");

        assertThat(output.getAll().lines().filter(line -> line.contains("MemberAddresses")))
                .singleElement()
                .asString()
                .contains("cannot resolve metropolis; trying again");
    }

    @Test
    void startWaitsForNamesAndGoesOnWithoutThem() {
        ToggledNames addresses = new ToggledNames("metropolis");

        addresses.awaitNames(Duration.ofMillis(1));
        assertThat(addresses.getMembers()).isEmpty();

        addresses.known = true;
        addresses.awaitNames(MemberAddresses.LOOKUP_TIMEOUT);
        assertThat(addresses.getMembers()).hasSize(2);
    }

    @Test
    void startIsRefusedWithoutTheNameOfAHeadlessService() {
        MemberAddresses addresses = new MemberAddresses(
                TestSettings.of("dispatch.cluster.discovery=kubernetes", "dispatch.cluster.members=unknown.invalid"));

        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(() -> addresses.awaitNames(Duration.ofMillis(1)))
                .withMessageStartingWith("dispatch.cluster.members=unknown.invalid: must be");
    }

    private static final class ToggledNames extends MemberAddresses {
        boolean known;

        ToggledNames(String members) {
            super(searching(members));
        }

        @Override
        InetAddress[] lookUp(String host) throws UnknownHostException {
            if (!host.equals("metropolis")) {
                return super.lookUp(host);
            }
            if (!known) {
                throw new UnknownHostException(host);
            }
            return new InetAddress[] {InetAddress.getByName("10.0.0.8"), InetAddress.getByName("10.0.0.9")};
        }
    }

    private static DispatchProperties searching(String members) {
        return TestSettings.of("dispatch.cluster.members=" + members);
    }
}
