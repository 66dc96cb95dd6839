package dev.dispatch.engine.store.membership;

import dev.dispatch.engine.store.tables.InstanceTable.InstanceRow;
import dev.dispatch.grid.member.network.InstanceDirectory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells what the {@link Heartbeat} has read about the other instances. A starting member finds its cluster by these
 * answers. Thread-safe.
 */
public final class DatabaseDirectory implements InstanceDirectory {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Logger log = LoggerFactory.getLogger(DatabaseDirectory.class);

    private final Heartbeat heartbeat;
    private final Runnable beatNow;
    private final StartupWait wait;
    private final boolean usesDatabaseDiscovery;

    DatabaseDirectory(Heartbeat heartbeat, Runnable beatNow, StartupWait wait, boolean usesDatabaseDiscovery) {
        this.heartbeat = heartbeat;
        this.beatNow = beatNow;
        this.wait = wait;
        this.usesDatabaseDiscovery = usesDatabaseDiscovery;
    }

    @Override
    public byte[] secret() {
        awaitDatabase();
        return HexFormat.of().parseHex(Objects.requireNonNull(heartbeat.secret()));
    }

    @Override
    public List<String> databaseHosts() {
        awaitDatabase();
        return heartbeat.hosts();
    }

    private void awaitDatabase() {
        if (!wait.until(() -> heartbeat.secret() != null, TIMEOUT)) {
            log.warn("{}; the start waits for it, as the instances meet in the database", heartbeat.obstacle());
            while (!wait.until(() -> heartbeat.secret() != null, TIMEOUT)) {
                log.debug("Still waiting for the database");
            }
        }
    }

    @Override
    public void publish(InetSocketAddress address) {
        heartbeat.listenAt(address);
        // Without the rows of the others, this instance would start a second cluster
        wait.retry(() -> readNow().isPresent() || !usesDatabaseDiscovery);
    }

    /** Triggers a heartbeat, and waits for what it reads; empty if the database does not answer. */
    Optional<MembershipSnapshot> readNow() {
        long start = System.nanoTime();
        beatNow.run();
        Supplier<Optional<MembershipSnapshot>> later =
                () -> heartbeat.latest().filter(read -> read.readAt() - start >= 0);
        wait.until(
                () -> later.get().isPresent() || heartbeat.failedAt().stream().anyMatch(time -> time - start >= 0),
                TIMEOUT);
        return later.get();
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return others().map(InstanceRow::address).filter(Objects::nonNull).toList();
    }

    @Override
    public boolean hasOtherHosts() {
        return others().anyMatch(row -> !row.identity().host().equals(heartbeat.self.host()));
    }

    /** Whether a process is on the member list, as last read. */
    public boolean isListed(UUID process) {
        return heartbeat.latest().filter(read -> read.list().contains(process)).isPresent();
    }

    /** The rows of the other instances that may be alive, as last read. */
    public Stream<InstanceRow> others() {
        return heartbeat.latest().stream()
                .flatMap(read -> read.rows().values().stream()
                        .filter(row -> !read.dead().contains(row.process())
                                && !row.process().equals(read.self())));
    }
}
