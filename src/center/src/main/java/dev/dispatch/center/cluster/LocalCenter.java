package dev.dispatch.center.cluster;

import com.sun.management.OperatingSystemMXBean;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.LocalInstance;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** This center. It announces its figures to the others with each report. Thread-safe. */
public class LocalCenter {
    private static final int KEPT_TAKEOVERS = 8;

    private record Figures(CenterReport report, double cores, List<Takeover> takeovers) {}

    private final LocalInstance instance;
    private final int port;
    private final String ownUrl;
    private final String pod;
    private final Instant startedAt;
    private final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final RollingRate cpuSeconds = new RollingRate();

    // Read under the lock of the instance, so without that of this center
    private volatile String announcedUrl;
    private volatile Figures latest = new Figures(new CenterReport(Instant.EPOCH, 0, 0, 0, 0, 0), 0, List.of());

    LocalCenter(LocalInstance instance, InstantSource clock, int port, String ownUrl, boolean isUrlPublic, String pod) {
        this.instance = instance;
        this.startedAt =
                clock.instant().minusMillis(ManagementFactory.getRuntimeMXBean().getUptime());
        this.port = port;
        this.ownUrl = ownUrl;
        this.pod = pod;
        this.announcedUrl = isUrlPublic ? ownUrl : "";
    }

    /** The id of its member; a new one after it has merged back into the cluster. */
    public UUID id() {
        return instance.id();
    }

    public String city() {
        return instance.name();
    }

    public int port() {
        return port;
    }

    /** The URL of the console: the public one, or its own while that is unknown. */
    public String url() {
        String announced = announcedUrl;
        return announced.isEmpty() ? ownUrl : announced;
    }

    /** When this process started, on the cluster's clock. */
    public Instant startedAt() {
        return startedAt;
    }

    /** Sets the public URL, which the next report announces. */
    public void learnUrl(String url) {
        announcedUrl = url;
    }

    /** Announces {@code report} and the takeovers since the last report; expected once a second. */
    public synchronized void report(CenterReport report, List<Takeover> completed) {
        List<Takeover> all =
                Stream.concat(latest.takeovers().stream(), completed.stream()).toList();
        latest = new Figures(
                report,
                cpuSeconds.perSecond(System.nanoTime(), system.getProcessCpuTime() / 1e9),
                all.subList(Math.max(0, all.size() - KEPT_TAKEOVERS), all.size()));
        instance.announce();
    }

    Center withFigures(Instance status) {
        Figures figures = latest;
        return new Center(
                status.id(),
                status.name(),
                announcedUrl,
                status.state(),
                status.state() == Instance.State.DRAINED ? 0 : figures.report().heroes(), // the report may be older
                figures.report().turnsPerSecond(),
                startedAt,
                true,
                figures.cores(),
                status.reportedAt(),
                figures.takeovers(),
                instance.lossAt(),
                status.maxHeap(),
                pod);
    }
}
