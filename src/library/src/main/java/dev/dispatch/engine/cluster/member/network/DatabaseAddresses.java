package dev.dispatch.engine.cluster.member.network;

import com.hazelcast.config.TcpIpConfig;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Where to search for other members with the discovery {@code database}, and where to listen. Thread-safe. */
final class DatabaseAddresses extends TcpIpConfig {
    /** Set by Kubernetes, Amazon ECS, Cloud Run, and Podman or systemd. */
    private static final List<String> CONTAINER_VARIABLES =
            List.of("KUBERNETES_SERVICE_HOST", "ECS_CONTAINER_METADATA_URI_V4", "K_SERVICE", "container");

    private final InstanceDirectory directory;

    DatabaseAddresses(InstanceDirectory directory) {
        this.directory = directory;
    }

    @Override
    public List<String> getMembers() {
        return directory.addresses().stream()
                .map(other -> MemberAddresses.text(other.getAddress(), other.getPort()))
                .toList();
    }

    /**
     * The address of this machine that leads to the database, or else to the other instances, or else to the default
     * route. A link-local address is the last resort.
     *
     * <p>It is loopback only if the database is known to be on this machine, and there is no sign of other hosts. A
     * database on loopback is either that of a developer, or a proxy beside one of several instances. The first of
     * these instances has no row to learn from, so a container counts as a sign of others, too.
     */
    InetAddress ownAddress(boolean inContainer, Function<List<String>, Optional<InetAddress>> addressTowards) {
        List<String> servers = directory.databaseHosts();
        Optional<InetAddress> towardsDatabase = addressTowards.apply(servers);
        boolean isOnLoopback =
                towardsDatabase.filter(InetAddress::isLoopbackAddress).isPresent();
        if (!directory.hasOtherHosts() && (servers.isEmpty() || (isOnLoopback && !inContainer))) {
            return InetAddress.getLoopbackAddress();
        }
        Stream<List<String>> targets = Stream.concat(
                Stream.of(getMembers().stream().map(MemberAddresses::host).toList()),
                MemberNetwork.DEFAULT_ROUTE_TARGETS.stream().map(List::of));
        return Stream.concat(towardsDatabase.stream(), targets.flatMap(hosts -> addressTowards.apply(hosts).stream()))
                .min(MemberNetwork.WIDEST_SCOPE_FIRST)
                .orElse(InetAddress.getLoopbackAddress());
    }

    static boolean isInContainer() {
        return Files.exists(Path.of("/.dockerenv"))
                || CONTAINER_VARIABLES.stream().anyMatch(System.getenv()::containsKey);
    }
}
