package dev.dispatch.engine.cluster.member.network;

import com.hazelcast.config.AdvancedNetworkConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.DispatchProperties.Cluster;
import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.ListenAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Configures where a member listens, and how it discovers the others. */
public final class MemberNetwork {
    /** Addresses that belong to nobody (RFC 5737, RFC 3849), so their routes are the default routes. */
    public static final List<String> DEFAULT_ROUTE_TARGETS = List.of("192.0.2.1", "2001:db8::1");

    /**
     * Orders addresses by how far they reach. A link-local address ends at the next router: on EKS with IPv6, each pod
     * has one for outgoing IPv4 connections, which other nodes cannot reach.
     */
    static final Comparator<InetAddress> WIDEST_SCOPE_FIRST =
            Comparator.comparing(InetAddress::isLoopbackAddress).thenComparing(InetAddress::isLinkLocalAddress);

    private MemberNetwork() {}

    /**
     * Uses Hazelcast's advanced network, which has an endpoint for members only. The default endpoint also serves
     * Hazelcast clients. Its connection to a frozen member keeps an I/O thread busy for good, so the live members on
     * that thread would be lost, too.
     */
    public static void configure(Config config, DispatchProperties properties, @Nullable InstanceDirectory directory) {
        Cluster cluster = properties.cluster();
        AdvancedNetworkConfig network = config.getAdvancedNetworkConfig();
        ServerSocketEndpointConfig endpoint = new ServerSocketEndpointConfig();
        endpoint.setPort(cluster.port()).setPortAutoIncrement(true).setPortCount(100);
        network.setEnabled(true).setMemberEndpointConfig(endpoint);
        JoinConfig join = network.getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        Supplier<Optional<InetAddress>> choice = () -> addressTowards(join);
        switch (cluster.discovery()) {
            case TCP, KUBERNETES -> {
                MemberAddresses addresses = new MemberAddresses(properties);
                addresses.awaitNames();
                join.setTcpIpConfig(addresses.setEnabled(true));
            }
            case DATABASE -> {
                if (directory == null) {
                    throw new InvalidSettingsException(
                            "dispatch.cluster.discovery",
                            "database",
                            "needs the store of an application; without one, choose tcp");
                }
                DatabaseAddresses addresses = new DatabaseAddresses(directory);
                join.setTcpIpConfig(addresses.setEnabled(true));
                choice = () -> Optional.of(
                        addresses.ownAddress(DatabaseAddresses.isInContainer(), MemberNetwork::addressTowards));
            }
            case MULTICAST -> join.getMulticastConfig().setEnabled(true).setLoopbackModeEnabled(true);
        }
        // How long members that start together look for an older one before one of them starts the cluster; the default
        // is 5 s
        join.getTcpIpConfig().setConnectionTimeoutSeconds(1);
        InetAddress bind = ListenAddress.bindAddress(properties);
        Optional<InetAddress> address = bind.isAnyLocalAddress() ? choice.get() : Optional.of(bind);
        // Interfaces would not match 127.0.1.1. Hazelcast finds the zone of an IPv6 address itself
        address.ifPresent(own -> config.setProperty(
                "hazelcast.local.localAddress", own.getHostAddress().replaceFirst("%.*", "")));
    }

    /**
     * The address of this machine in the network in which {@code join} looks for other members. If no interface has the
     * address of a member, Hazelcast would take the first one, such as that of a container engine.
     */
    public static Optional<InetAddress> addressTowards(JoinConfig join) {
        List<String> others = join.getMulticastConfig().isEnabled()
                ? List.of(join.getMulticastConfig().getMulticastGroup())
                : join.getTcpIpConfig().getMembers().stream()
                        .map(MemberAddresses::host)
                        .toList();
        return addressTowards(others).or(() -> addressTowards(DEFAULT_ROUTE_TARGETS));
    }

    /**
     * Chooses the address of this machine by which it reaches the {@code others}. An own address among them wins;
     * otherwise the first route decides. Link-local and loopback addresses are the last resort, because the name of a
     * machine can stand for 127.0.1.1.
     */
    static Optional<InetAddress> addressTowards(List<String> others) {
        Map<InetAddress, InetAddress> sources = new LinkedHashMap<>();
        for (String other : others) {
            // sends nothing
            try (DatagramSocket socket = new DatagramSocket()) {
                InetAddress address = InetAddress.getByName(other);
                socket.connect(address, 1);
                sources.put(address, socket.getLocalAddress());
            } catch (IOException | UncheckedIOException e) {
                // no route to this one
            }
        }
        Stream<InetAddress> own = sources.keySet().stream().filter(address -> address.equals(sources.get(address)));
        return Stream.concat(own, sources.values().stream())
                .filter(address -> !address.isAnyLocalAddress())
                .min(WIDEST_SCOPE_FIRST);
    }
}
