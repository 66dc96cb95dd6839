package dev.dispatch.engine.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.TaskFailures;
import dev.dispatch.engine.cluster.member.Directory;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.cluster.member.MemberReset;
import dev.dispatch.engine.cluster.member.ProcessShutdown;
import dev.dispatch.engine.membership.HazelcastMember.Pong;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.engine.store.InstanceTable;
import dev.dispatch.engine.store.InstanceTable.InstanceRow;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/** Runs the heartbeat, the {@link ListUpdater} and the {@link ListGate} of an instance, from before its member starts until that has shut down. */
public final class MembershipService implements Directory, MemberConfigCustomizer {
    /** How long a start or stop waits for a database or a member that does not answer. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** How long a start repeats a request that fails. */
    private static final Duration LONG_PATIENCE = Duration.ofSeconds(20);

    private static final long RETRY_MILLIS = 100;
    private static final long POLL_MILLIS = 10;
    private static final Logger log = LoggerFactory.getLogger(MembershipService.class);

    private final InstanceTable table;
    private final DispatchProperties properties;
    private final Heartbeat heartbeat;
    private final ErrorHandler failures;
    private final Semaphore beats = new Semaphore(0);
    private final Semaphore steps = new Semaphore(0);
    private final CompletableFuture<Boolean> mayReset = new CompletableFuture<>();
    private final Thread beating = Questions.daemon("membership-heartbeat", this::beat);

    /** Has a thread only while pings are sent. */
    private final Executor sender = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> Questions.daemon("membership-ping", task));

    // Null until the member has started
    private volatile @Nullable ListGate gate;
    private volatile @Nullable ListUpdater updater;

    private volatile boolean isStopped;

    /**
     * Begins the heartbeat.
     *
     * @param kinds no other cluster may keep one of these in the same store
     */
    public MembershipService(
            InstanceTable table, DispatchProperties properties, Set<String> kinds, TaskFailures failures) {
        this.table = table;
        this.properties = properties;
        this.failures = failures.of("quorum"); // a tag of a metric
        this.heartbeat = new Heartbeat(
                Host.identify(properties.cluster().name(), kinds), table, Host::isRunning, System::nanoTime);
        beating.start();
    }

    @Override
    public void customize(Config config) {
        config.getMemberAttributeConfig()
                .setAttribute(MemberConfig.PROCESS, heartbeat.self.process().toString());
        HazelcastMember.configure(config, this::answer);
    }

    private Pong answer(UUID process) {
        ListGate started = gate;
        long seenAt = heartbeat
                .latest()
                .filter(read -> !isStopped && heartbeat.failedAt().isEmpty())
                .map(read -> read.seenAt(read.self()))
                .orElse(0L);
        return new Pong(started != null && started.actsWith(process), seenAt);
    }

    private void beat() {
        repeat(beats, () -> {
            ListUpdater started = updater;
            if (started != null) {
                return started.step();
            }
            var unused = heartbeat.beat(Set.of());
            return Heartbeat.INTERVAL.toMillis();
        });
        try {
            heartbeat.end();
        } catch (StoreException e) {
            log.debug("The row of this instance stays until another one finds it dead", e);
        }
    }

    /** Runs a task, which returns its next pause in milliseconds, until the stop. A release of the semaphore ends a pause. */
    private void repeat(Semaphore wakes, LongSupplier task) {
        while (!isStopped) {
            long pause = Heartbeat.INTERVAL.toMillis();
            try {
                wakes.drainPermits();
                pause = task.getAsLong();
            } catch (RuntimeException | Error e) {
                failures.handleError(e);
            }
            try {
                var unused = isStopped || wakes.tryAcquire(pause, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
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
        if (!await(() -> heartbeat.secret() != null, PATIENCE)) {
            log.warn("{} does not answer; the start waits for it, as the instances meet there", table.place());
            while (!await(() -> heartbeat.secret() != null, PATIENCE)) {
                log.debug("Still waiting for the database");
            }
        }
    }

    @Override
    public void publish(InetSocketAddress address) {
        heartbeat.listenAt(address);
        // Without the rows of the others, this instance would start a second cluster
        await(() -> readNow().isPresent() || !isDiscovered(), LONG_PATIENCE, RETRY_MILLIS);
    }

    private boolean isDiscovered() {
        return properties.cluster().discovery() == DispatchProperties.Discovery.DATABASE;
    }

    /** What a heartbeat has read that began after this call; empty if the database does not answer. */
    private Optional<Snapshot> readNow() {
        long start = System.nanoTime();
        beats.release();
        Supplier<Optional<Snapshot>> later = () -> heartbeat.latest().filter(read -> read.readAt() - start >= 0);
        await(
                () -> later.get().isPresent() || heartbeat.failedAt().stream().anyMatch(time -> time - start >= 0),
                PATIENCE);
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
    boolean isListed(UUID process) {
        return heartbeat.latest().filter(read -> read.list().contains(process)).isPresent();
    }

    /** The rows of the other instances that may be alive, as last read. */
    Stream<InstanceRow> others() {
        return heartbeat.latest().stream()
                .flatMap(read -> read.rows().values().stream()
                        .filter(row -> !read.dead().contains(row.process())
                                && !row.process().equals(read.self())));
    }

    /**
     * Begins to decide whether this instance may act.
     *
     * @throws StartRefusedException if the members have another store
     */
    public Gate start(HazelcastInstance hazelcast, MemberReset reset) {
        HazelcastMember member =
                new HazelcastMember(hazelcast, listed -> mayReset.thenCompose(now -> reset.rejoin(listed)), sender);
        requireSameStore(member);
        DispatchProperties.Cluster settings = properties.cluster();
        ListGate started = new ListGate(
                heartbeat.self.process(),
                member,
                settings.failureDetection(),
                isDiscovered(),
                System::nanoTime,
                beats::release);
        gate = started;
        updater = new ListUpdater(heartbeat, started, member, settings.minimumInstances(), System::nanoTime);
        member.onViewChange(steps::release);
        Questions.daemon("membership-gate", () -> repeat(steps, started::step)).start();
        return started;
    }

    /** Must be called when the engine has started. An earlier reset of the member would fail the operations of the start. */
    public void allowResets() {
        mayReset.complete(true);
    }

    /** The heartbeat that the oldest member has written must be in this database. A copy of its database has only an earlier one. */
    private void requireSameStore(HazelcastMember member) {
        await(
                () -> member.oldestOther()
                        .map(oldest -> compareStores(member, oldest))
                        .orElse(true),
                LONG_PATIENCE,
                RETRY_MILLIS);
    }

    /** Returns false if the other member does not answer. */
    private boolean compareStores(HazelcastMember member, Member other) {
        try {
            long written = member.ask(other.getUuid()).join().seenAt();
            boolean isMissing = written != 0
                    && readNow()
                            .filter(read -> read.seenAt(HazelcastMember.process(other)) < written)
                            .isPresent();
            // Asks again, because an instance that has just stopped has deleted its row
            if (isMissing && member.ask(other.getUuid()).join().seenAt() != 0) {
                throw new StartRefusedException(
                        "The instance at %s has another store than this one (%s); give all instances of the cluster %s the same store, or set another dispatch.cluster.name. If this store is a copy, as for staging, empty its table dispatch_instances, and clear the secret in dispatch_cluster"
                                .formatted(other.getAddress(), table.place(), heartbeat.self.cluster()));
            }
            return true;
        } catch (CompletionException e) {
            log.debug("{} has not told its last heartbeat; retrying", other, e);
            return false;
        }
    }

    /** Waits until this instance may act, and returns true. Also does so if the database has never answered, so that the application can start. */
    public boolean awaitPermit(Duration patience) {
        Gate started = Objects.requireNonNull(gate);
        return await(
                () -> started.permit().isGranted() || (heartbeat.failedAt().isPresent() && heartbeat.secret() == null),
                patience);
    }

    private boolean await(BooleanSupplier condition, Duration patience) {
        return await(condition, patience, POLL_MILLIS);
    }

    private boolean await(BooleanSupplier condition, Duration patience, long pauseMillis) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            ProcessShutdown.requireNone();
            if (isStopped || Thread.currentThread().isInterrupted()) {
                throw new StartRefusedException("Stopped during the start");
            }
            if (System.nanoTime() - start > patience.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
        }
        return true;
    }

    /** Closes the gate, and deletes the row. Idempotent. The member must have shut down, because the others need its reports until then. */
    public synchronized void stop() {
        if (isStopped) {
            return;
        }
        Optional.ofNullable(gate).ifPresent(ListGate::close);
        isStopped = true;
        beats.release();
        steps.release();
        try {
            beating.join(PATIENCE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
