package dev.dispatch.engine.cluster.member.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.FakeDirectory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The routes are fake. On EKS with IPv6, a pod reaches IPv4 hosts from a link-local address, which other nodes cannot
 * reach.
 */
class LinkLocalAddressTests {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # database | container | source of IPv4 | source of IPv6 | listens on
            10.9.0.5   | true      | 169.254.172.2  | fd00::7        | fd00::7
            10.9.0.5   | false     | 169.254.172.2  | fd00::7        | fd00::7
            127.0.0.1  | true      | 169.254.172.2  | fd00::7        | fd00::7
            127.0.0.1  | true      | 10.0.0.2       | fd00::7        | 10.0.0.2
            fd00::5    | true      | 10.0.0.2       | fe80::7        | 10.0.0.2
            10.9.0.5   | true      | 169.254.172.2  | fe80::7        | 169.254.172.2
            """)
    void linkLocalAddressIsTheLastResort(String database, boolean inContainer, String ipv4, String ipv6, String own) {
        DatabaseAddresses addresses = new DatabaseAddresses(new FakeDirectory(List.of(), List.of(database), false));

        InetAddress chosen = addresses.ownAddress(
                inContainer, hosts -> hosts.stream().findFirst().flatMap(host -> source(address(host), ipv4, ipv6)));

        assertThat(chosen).isEqualTo(address(own));
    }

    private static Optional<InetAddress> source(InetAddress target, String ipv4, String ipv6) {
        return Optional.of(
                target.isLoopbackAddress() ? target : address(target.getAddress().length == 4 ? ipv4 : ipv6));
    }

    private static InetAddress address(String literal) {
        return new InetSocketAddress(literal, 0).getAddress();
    }
}
