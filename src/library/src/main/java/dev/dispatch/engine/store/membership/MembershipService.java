package dev.dispatch.engine.store.membership;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.KindPauses;
import dev.dispatch.engine.store.CrashCheck;
import dev.dispatch.engine.store.membership.HazelcastMember.Pong;
import dev.dispatch.engine.store.tables.HeartbeatTimes;
import dev.dispatch.engine.store.tables.InstanceTable;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.cluster.PermitSource;
import dev.dispatch.grid.member.MemberConfig;
import dev.dispatch.grid.member.internals.MemberReset;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.time.Loop;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Starts and stops the parts of this package. It lives longer than the Hazelcast member: the member needs the rows of
 * the others to find them, and the others need the reports of this instance until its member has left.
 */
public final class MembershipService {
    /** How long a stop waits for a database that does not answer. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(MembershipService.class);

    private final DispatchProperties.Cluster settings;
    private final Heartbeat heartbeat;
    private final DatabaseDirectory directory;
    private final StartupWait wait;
    private final CompletableFuture<Boolean> resetsAllowed = new CompletableFuture<>();
    private final Loop heartbeatLoop;

    /** Has its own thread, because the heartbeat can hang in the database. */
    private final Loop permitLoop;

    // Null until the member has started
    private volatile @Nullable MemberListPermits permits;
    private volatile @Nullable MemberListUpdater updater;

    private volatile boolean isStopped;

    /**
     * Begins the heartbeat.
     *
     * @param kinds no other cluster may keep one of these in the same store
     */
    public MembershipService(
            InstanceTable table, DispatchProperties properties, Set<String> kinds, TaskFailures failures) {
        ErrorHandler handler = failures.of("quorum"); // the released tag of a metric
        settings = properties.cluster();
        heartbeat = new Heartbeat(
                LocalProcesses.identify(settings.name(), kinds), table, LocalProcesses::isRunning, System::nanoTime);
        long retryMillis = HeartbeatTimes.INTERVAL.toMillis();
        heartbeatLoop = new Loop("membership-heartbeat", this::beat, retryMillis, handler);
        permitLoop = new Loop(
                "membership-permit", () -> Objects.requireNonNull(permits).step(), retryMillis, handler);
        wait = new StartupWait(() -> isStopped);
        directory = new DatabaseDirectory(heartbeat, heartbeatLoop::wake, wait, usesDatabaseDiscovery());
        heartbeatLoop.start();
    }

    /** Identifies the row of this instance. */
    public UUID process() {
        return heartbeat.self.process();
    }

    /** The time of the database at the last heartbeat that it has confirmed; 0 if there is none. */
    public long lastHeartbeat() {
        return heartbeat.latest().map(read -> read.seenAt(read.self())).orElse(0L);
    }

    public DatabaseDirectory directory() {
        return directory;
    }

    /** Whether the instances find each other in a database that has never answered. */
    public boolean awaitsDatabase() {
        return usesDatabaseDiscovery() && heartbeat.secret() == null;
    }

    /** Lets each heartbeat load the pauses of the kinds. */
    public void keepCurrent(KindPauses pauses) {
        heartbeat.subscribe(read -> pauses.load(read.pauses(), read.readAt()));
    }

    public CrashCheck crashCheck() {
        return new CrashCheck(heartbeat::hasSeenCrash, heartbeat::wasLastLossAStop);
    }

    /** Records in the store that this instance has begun a graceful stop. Does not wait. */
    public void announceStop() {
        heartbeat.announceStop();
        heartbeatLoop.wake();
    }

    public void configure(Config config) {
        config.getMemberAttributeConfig()
                .setAttribute(MemberConfig.PROCESS, heartbeat.self.process().toString());
        HazelcastMember.configure(config, this::answerPing);
    }

    /**
     * Begins to decide whether this instance may act.
     *
     * @throws StartRefusedException if the members have another store
     */
    public void start(HazelcastInstance hazelcast) {
        MemberReset reset = new MemberReset(hazelcast);
        HazelcastMember member = new HazelcastMember(hazelcast, resetsAllowed.thenApply(allowed -> reset));
        wait.retry(new SameStoreCheck(member, heartbeat, directory)::tryToVerify);
        MemberListPermits started = new MemberListPermits(
                heartbeat.self.process(),
                member,
                settings.failureDetection(),
                usesDatabaseDiscovery(),
                System::nanoTime,
                heartbeatLoop::wake);
        permits = started;
        updater = new MemberListUpdater(heartbeat, started, member, settings.minimumInstances(), System::nanoTime);
        member.onViewChange(permitLoop::wake);
        permitLoop.start();
    }

    /** Tells whether this instance may act. The permit is pending until {@link #start}. */
    public PermitSource permits() {
        PermitSource started = permits;
        return started != null ? started : () -> Permit.PENDING;
    }

    /**
     * Must be called when the engine has started. An earlier reset of the member would fail the operations of the
     * start.
     */
    public void allowResets() {
        resetsAllowed.complete(true);
    }

    /**
     * Waits until this instance may act, and returns false after the timeout. It does not wait for a database that has
     * never answered, so that the application can start during an outage.
     */
    public boolean awaitPermit(Duration timeout) {
        PermitSource started = Objects.requireNonNull(permits);
        return wait.until(
                () -> started.permit().isGranted() || (heartbeat.failedAt().isPresent() && heartbeat.secret() == null),
                timeout);
    }

    /**
     * Denies the permit for good, and deletes the rows of this instance. Idempotent. The member must have shut down.
     */
    public synchronized void stop() {
        if (!isStopped) {
            Optional.ofNullable(permits).ifPresent(MemberListPermits::close);
            isStopped = true;
            permitLoop.stop();
            heartbeatLoop.wake();
            heartbeatLoop.awaitEnd(STOP_TIMEOUT);
        }
    }

    private boolean usesDatabaseDiscovery() {
        return settings.discovery() == DispatchProperties.Discovery.DATABASE;
    }

    private long beat() {
        if (isStopped) {
            heartbeatLoop.stop();
            deregister();
            return 0;
        }
        MemberListUpdater started = updater;
        if (started != null) {
            return started.step();
        }
        var unused = heartbeat.beat(Set.of());
        return HeartbeatTimes.INTERVAL.toMillis();
    }

    private void deregister() {
        try {
            heartbeat.deregister();
        } catch (StoreException e) {
            log.debug("The row of this instance stays until another one finds it dead", e);
        }
    }

    private Pong answerPing(UUID sender) {
        MemberListPermits started = permits;
        long seenAt = heartbeat
                .latest()
                .filter(read -> !isStopped && heartbeat.failedAt().isEmpty())
                .map(read -> read.seenAt(read.self()))
                .orElse(0L);
        return new Pong(started != null && started.actsWith(sender), seenAt);
    }
}
