package dev.dispatch.engine.cluster.member.network;

import com.hazelcast.config.TcpIpConfig;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.DispatchProperties.Cluster;
import dev.dispatch.settings.DispatchProperties.Discovery;
import dev.dispatch.settings.ListenAddress;
import dev.dispatch.settings.ProcessShutdown;
import dev.dispatch.settings.StartRefusedException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.Security;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where to search for other members. Names are resolved anew before each search. Thread-safe. */
public class MemberAddresses extends TcpIpConfig {
    /**
     * How long a start waits for names that cannot be resolved. A JVM remembers a failed lookup for 10 s, unless it is
     * told otherwise.
     */
    private static final Duration LOOKUP_TIMEOUT =
            Duration.ofSeconds("1".equals(Security.getProperty("networkaddress.cache.negative.ttl")) ? 15 : 25);

    /**
     * How long a start waits for a headless service. CoreDNS can cache an answer for 30 s, and the JVM for 30 s more.
     */
    private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(65);

    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);

    /** Room for several clusters on one machine. A cluster without a member on one of these ports is not found. */
    private static final int LOOPBACK_PORTS = 20;

    private static final int MAX_PORT = 65_535;

    /** All other texts with colons are IPv6 addresses without a port. */
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]+):(\\d{1,5})");

    /** Not an address, which would never be found. */
    private static final Pattern NAME = Pattern.compile("(?![\\d.]+$)[\\w.-]+");

    private static final Logger log = LoggerFactory.getLogger(MemberAddresses.class);

    private final Cluster cluster;
    private final InetAddress bind;
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();
    private final long createdAt = System.nanoTime();

    MemberAddresses(DispatchProperties properties) {
        this.cluster = properties.cluster();
        this.bind = ListenAddress.bindAddress(properties);
    }

    @Override
    public List<String> getMembers() {
        return cluster.members().stream().flatMap(this::addresses).distinct().toList();
    }

    /**
     * Waits until all names are known: after one failed lookup, a member would start a cluster of its own. After a
     * timeout it does, because the other members may never have run.
     *
     * @throws StartRefusedException if an address is invalid, or if the name of a headless service is still unknown,
     *     which includes this member
     */
    void awaitNames() {
        getMembers();
        if (!unknown.isEmpty()) {
            log.info("Waiting up to {} s for DNS to resolve {}", timeout().toSeconds(), String.join(",", unknown));
        }
        while (!unknown.isEmpty() && mayWait()) {
            pause();
            getMembers();
        }
        if (!unknown.isEmpty() && cluster.discovery() == Discovery.KUBERNETES) {
            throw new StartRefusedException(
                    "dispatch.cluster.members=%s: must be the DNS name of a headless service with publishNotReadyAddresses"
                            .formatted(String.join(",", cluster.members())));
        }
    }

    /**
     * Searches for members, and repeats that while none answers and DNS does not list this pod. Otherwise pods that
     * start together would each form a cluster. After a timeout the start goes on, because some services list only
     * ready pods.
     *
     * @param search returns whether it has found a member
     */
    public void searchUntilCurrent(BooleanSupplier search) {
        for (int attempt = 1; ; attempt++) {
            boolean isStale = isStale(); // before the search, because the answer can change meanwhile
            if (search.getAsBoolean() || !isStale || !mayWait()) {
                return;
            }
            if (attempt == 1) {
                log.info(
                        "No instance answers at {}; waiting up to {} s for DNS to list this pod there",
                        String.join(",", cluster.members()),
                        timeout().minus(elapsed()).toSeconds());
            }
            pause();
        }
    }

    /** Whether the headless service lacks this pod. It can then lack other new pods too. */
    private boolean isStale() {
        List<String> hosts =
                cluster.members().stream().map(MemberAddresses::host).toList();
        return cluster.discovery() == Discovery.KUBERNETES
                && hosts.stream().anyMatch(NAME.asMatchPredicate())
                && hosts.stream().flatMap(this::resolve).noneMatch(MemberAddresses::isOwn);
    }

    /** Whether this machine has the address. True if that is unknown, for example because too many files are open. */
    public static boolean isOwn(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return true;
        }
    }

    /** All waits of a start share one timeout, so that they fit into a startup probe. */
    private boolean mayWait() {
        return elapsed().compareTo(timeout()) < 0;
    }

    private Duration timeout() {
        return cluster.discovery() == Discovery.KUBERNETES ? SERVICE_TIMEOUT : LOOKUP_TIMEOUT;
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - createdAt);
    }

    void pause() {
        LockSupport.parkNanos(LOOKUP_INTERVAL.toNanos());
        ProcessShutdown.refuseStartIfInProgress();
    }

    /** An entry of {@code dispatch.cluster.members} without its port. */
    public static String host(String member) {
        Matcher matcher = HOST_AND_PORT.matcher(member);
        return matcher.matches() ? matcher.group(1) : member;
    }

    /**
     * All addresses of a host, and 20 ports on loopback. By default, Hazelcast uses one address and tries three ports.
     */
    private Stream<String> addresses(String member) {
        Matcher matcher = HOST_AND_PORT.matcher(member);
        if (matcher.matches()) {
            int port = Integer.parseInt(matcher.group(2));
            if (port < 1 || port > MAX_PORT) {
                throw refused(member);
            }
            return resolve(matcher.group(1)).map(address -> text(address, port));
        }
        return resolve(member)
                .flatMap(address -> address.isLoopbackAddress()
                        ? onThisMachine(address)
                        : Stream.of(text(address, cluster.port())));
    }

    /**
     * Includes the own loopback address, such as 127.0.1.1, where the other members of this machine are likely to be.
     */
    private Stream<String> onThisMachine(InetAddress loopback) {
        return Stream.of(loopback, bind)
                .filter(InetAddress::isLoopbackAddress)
                .flatMap(address -> IntStream.range(cluster.port(), cluster.port() + LOOPBACK_PORTS)
                        .filter(port -> port <= MAX_PORT)
                        .mapToObj(port -> text(address, port)));
    }

    /** A name may be unknown for a while, such as that of a container that has not started. */
    private Stream<InetAddress> resolve(String host) {
        try {
            InetAddress[] addresses = lookUp(host);
            if (unknown.remove(host)) {
                log.info("dispatch.cluster.members: {} is resolved", host);
            }
            return Arrays.stream(addresses);
        } catch (UnknownHostException e) {
            if (!NAME.matcher(host).matches()) {
                throw refused(host);
            }
            if (unknown.add(host)) {
                log.warn("dispatch.cluster.members: cannot resolve {}; trying again with each search", host);
            }
            return Stream.of();
        }
    }

    InetAddress[] lookUp(String host) throws UnknownHostException {
        return InetAddress.getAllByName(host);
    }

    static String text(InetAddress address, int port) {
        String host = address.getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private StartRefusedException refused(String wrong) {
        return new StartRefusedException(
                "dispatch.cluster.members=%s: must be host names or addresses, each with or without :port, such as [::1]:5701; invalid: %s"
                        .formatted(String.join(",", cluster.members()), wrong));
    }
}
