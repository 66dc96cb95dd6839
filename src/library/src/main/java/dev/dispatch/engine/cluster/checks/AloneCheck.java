package dev.dispatch.engine.cluster.checks;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.member.network.MemberAddresses;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.DispatchProperties.Cluster;
import dev.dispatch.settings.DispatchProperties.Discovery;
import dev.dispatch.settings.ListenAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns while this instance is alone although its settings suggest others. Each machine would otherwise run a cluster
 * of its own, unnoticed.
 */
public class AloneCheck {
    private static final List<String> DEFAULT_MEMBERS = List.of("127.0.0.1");
    private static final Logger log = LoggerFactory.getLogger(AloneCheck.class);

    private final HazelcastInstance hazelcast;
    private final Supplier<String> name;
    private final DispatchProperties properties;
    private volatile @Nullable String warning;

    public AloneCheck(HazelcastInstance hazelcast, Supplier<String> name, DispatchProperties properties) {
        this.hazelcast = hazelcast;
        this.name = name;
        this.properties = properties;
    }

    /** Says that this instance is alone, and what to set; null if it has found others, or expects none. */
    public @Nullable String warning() {
        return warning;
    }

    /** Updates the warning, and logs when it begins or ends. May wait for the lookup of names. */
    public void run() {
        boolean alone = hazelcast.getCluster().getMembers().size() == 1;
        String advice = alone ? advice(properties.cluster(), ListenAddress.bindAddress(properties)) : null;
        String next = advice == null ? null : name.get() + " finds no other instance. " + advice;
        if (next != null && warning == null) {
            log.warn("{}", next);
        } else if (!alone && warning != null) {
            log.info("{} has found other instances", name.get());
        }
        warning = next;
    }

    /** What to do about being alone; null if these settings are those of a single instance or machine. */
    static @Nullable String advice(Cluster cluster, InetAddress bind) {
        if (cluster.discovery() == Discovery.DATABASE) {
            return null; // the database knows whether there are others
        }
        if (cluster.members().equals(DEFAULT_MEMBERS)) {
            return bind.isLoopbackAddress()
                    ? null
                    : "It listens beyond loopback without dispatch.cluster.members. Set that to the addresses of all machines,"
                            + " or to the address of this one if it is the only one.";
        }
        boolean namesOtherMachine = cluster.members().stream().anyMatch(AloneCheck::isOtherMachine);
        if (!namesOtherMachine && cluster.members().size() == 1) {
            return null;
        }
        String remedy;
        if (namesOtherMachine && bind.isLoopbackAddress()) {
            remedy = "Set dispatch.bind-address to an address that they can reach.";
        } else if (cluster.discovery() == Discovery.MULTICAST) {
            remedy = "Start them, or set dispatch.cluster.discovery=tcp if the network drops multicast.";
        } else {
            remedy =
                    "Check that they run with dispatch.cluster.name=%s, and that this machine reaches their TCP port %d."
                            .formatted(cluster.name(), cluster.port());
        }
        return "It expects others at dispatch.cluster.members=%s. %s"
                .formatted(String.join(",", cluster.members()), remedy);
    }

    private static boolean isOtherMachine(String member) {
        try {
            for (InetAddress address : InetAddress.getAllByName(MemberAddresses.host(member))) {
                if (!address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            return true; // the name of a machine that is not there yet
        }
    }
}
