package dev.dispatch.engine.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.sun.management.OperatingSystemMXBean;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.DispatchProperties.Discovery;
import dev.dispatch.engine.settings.ListenAddress;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This center. It announces its status to the others with each report. Thread-safe. */
public class LocalInstance {
    private static final int KEPT_TAKEOVERS = 8;
    /** A loss of many partitions is logged once. */
    private static final int LOSS_LOG_MILLIS = 10_000;

    private static final Logger log = LoggerFactory.getLogger(LocalInstance.class);

    private final HazelcastInstance hazelcast;
    private final Consumer<Instance> announcer;
    private final InstantSource clock;
    private final String city;
    private final int port;
    private final InetAddress address;
    private final String ownUrl;
    private final Instant startedAt;
    private final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final RollingRate cpuSeconds = new RollingRate();
    private final Deque<Takeover> takeovers = new ArrayDeque<>();

    private String announcedUrl;
    private Instance.State state = Instance.State.ACTIVE;
    private CenterReport latest = new CenterReport(Instant.EPOCH, 0, 0, 0, 0, 0);
    private double cores;
    private long lossAt;

    LocalInstance(
            HazelcastInstance hazelcast,
            InstantSource clock,
            DispatchProperties properties,
            String city,
            int port,
            Consumer<Instance> announcer) {
        this.hazelcast = hazelcast;
        this.announcer = announcer;
        this.clock = clock;
        this.startedAt =
                clock.instant().minusMillis(ManagementFactory.getRuntimeMXBean().getUptime());
        this.city = city;
        this.port = port;
        this.address =
                hazelcast.getCluster().getLocalMember().getSocketAddress().getAddress();
        this.ownUrl = ListenAddress.url(properties, address, port);
        // Behind published ports, the public URL is known only once a browser uses it; behind a service, all centers
        // have its URL
        boolean isUnknown = properties.publicUrl() == null
                && (properties.publishedPorts() != null || properties.cluster().discovery() == Discovery.KUBERNETES);
        this.announcedUrl = isUnknown ? "" : ownUrl;
    }

    /** The id of the cluster member; a new one after this center has merged back into the cluster. */
    public UUID id() {
        return hazelcast.getCluster().getLocalMember().getUuid();
    }

    public String city() {
        return city;
    }

    public int port() {
        return port;
    }

    /** The address at which other centers reach this one. It stays the same until the process ends. */
    public String address() {
        return address.getHostAddress();
    }

    /** Whether this machine still has {@link #address()}. Otherwise, no other center can reach this one. */
    public boolean hasAddress() {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return true; // unknown, for example because too many files are open
        }
    }

    /** The URL of the console: the public one, or its own while that is unknown. */
    public synchronized String url() {
        return announcedUrl.isEmpty() ? ownUrl : announcedUrl;
    }

    /** When this process started, on the cluster's clock. */
    public Instant startedAt() {
        return startedAt;
    }

    /** Sets the public URL, which the next report announces. */
    public synchronized void learnUrl(String url) {
        announcedUrl = url;
    }

    /** Announces {@code report} and the takeovers since the last report; expected once a second. */
    public synchronized void report(CenterReport report, List<Takeover> completed) {
        latest = report;
        cores = cpuSeconds.perSecond(System.nanoTime(), system.getProcessCpuTime() / 1e9);
        takeovers.addAll(completed);
        while (takeovers.size() > KEPT_TAKEOVERS) {
            takeovers.removeFirst();
        }
        announce();
    }

    /** Records that a partition has lost all its copies. The next report announces it. */
    synchronized void noteLoss() {
        long now = clock.millis();
        if (now - lossAt > LOSS_LOG_MILLIS) {
            log.warn(
                    "Some partitions have lost all their copies; their workers are gone, unless a store or the other half of a split has them");
        }
        lossAt = now;
    }

    void announceArrival() {
        report(new CenterReport(clock.instant(), 0, 0, 0, 0, 0), List.of());
    }

    public synchronized Instance.State state() {
        return state;
    }

    /** Changes the state and announces it. A center that is leaving stays so. */
    synchronized void become(Instance.State next) {
        if (state == Instance.State.LEAVING) {
            return;
        }
        state = next;
        try {
            announce();
        } catch (HazelcastInstanceNotActiveException e) {
            log.debug("The member has ended before it could announce that it is {}", next, e);
        }
    }

    /** Announces the latest report again, after a center has joined or rejoined; a no-op before the first report. */
    synchronized void announceAgain() {
        if (!latest.at().equals(Instant.EPOCH)) {
            announce();
        }
    }

    /** Called with the lock held, so that no status is sent after a newer one. */
    private void announce() {
        announcer.accept(new Instance(
                id(),
                city,
                announcedUrl,
                state,
                state == Instance.State.DRAINED ? 0 : latest.heroes(), // the report may be older
                latest.turnsPerSecond(),
                startedAt,
                true,
                cores,
                latest.at(),
                List.copyOf(takeovers),
                lossAt,
                Runtime.getRuntime().maxMemory()));
    }
}
