package dev.dispatch.engine.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.cluster.TaskFailures;
import dev.dispatch.engine.cluster.member.Directory;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.cluster.member.ProcessShutdown;
import dev.dispatch.engine.membership.Peers.Stance;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.store.InstanceTable;
import dev.dispatch.engine.store.InstanceTable.InstanceRow;
import dev.dispatch.engine.store.InstanceTable.Voters;
import dev.dispatch.engine.store.StoreException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.support.DelegatingErrorHandlingRunnable;
import org.springframework.util.ErrorHandler;

/** The part of an instance in "one cluster a database", from before its member starts until it stops. Runs a heartbeat and a quorum. */
public final class Candidacy implements Directory, MemberConfigCustomizer {
    /** How long a start or stop waits for a database or a member that does not answer. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final long POLL_MILLIS = 10;
    private static final Logger log = LoggerFactory.getLogger(Candidacy.class);

    private final InstanceTable table;
    private final DispatchProperties properties;
    private final Heartbeat heartbeat;
    private final ErrorHandler failures;
    private final Semaphore beats = new Semaphore(0);
    private final Semaphore steps = new Semaphore(0);
    private final Thread beating = new Thread(this::beat, "quorum-heartbeat");
    private volatile @Nullable Quorum quorum;
    private volatile boolean isStopped;

    /**
     * Begins the heartbeat.
     *
     * @param kinds no other cluster may keep one of these in the same store
     */
    public Candidacy(InstanceTable table, DispatchProperties properties, Set<String> kinds, TaskFailures failures) {
        this.table = table;
        this.properties = properties;
        this.failures = failures.of("quorum");
        this.heartbeat = new Heartbeat(
                Host.identify(properties.cluster().name(), kinds), table, Host::isRunning, System::nanoTime);
        beating.setDaemon(true);
        beating.start();
    }

    @Override
    public void customize(Config config) {
        config.getMemberAttributeConfig()
                .setAttribute(MemberConfig.PROCESS, heartbeat.self.process().toString());
        MemberPeers.configure(config);
    }

    private void beat() {
        repeat(beats, () -> {
            heartbeat.beat();
            steps.release();
            return Heartbeat.INTERVAL.toMillis();
        });
        try {
            heartbeat.end();
        } catch (StoreException e) {
            log.debug("The row of this instance stays until another one finds it dead", e);
        }
    }

    /** Runs a task, which returns its next pause in milliseconds, until the stop. A permit ends a pause. */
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
        var unused = readNow();
    }

    /** What a heartbeat has read that began after this call; null if the database does not answer. */
    private @Nullable Roll readNow() {
        long start = System.nanoTime();
        beats.release();
        Supplier<Optional<Roll>> later =
                () -> Optional.ofNullable(heartbeat.roll()).filter(roll -> roll.readAt() - start >= 0);
        await(() -> later.get().isPresent(), PATIENCE);
        return later.get().filter(roll -> roll.failure() == null).orElse(null);
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return others().map(InstanceRow::address).filter(Objects::nonNull).toList();
    }

    @Override
    public boolean hasOtherHosts() {
        return others().anyMatch(row -> !row.identity().host().equals(heartbeat.self.host()));
    }

    /** Whether a process is in the latest list of voters that this instance knows. */
    boolean isVoter(UUID process) {
        return heartbeat.known().processes().contains(process);
    }

    /** The rows of the other instances that may be alive, as last read. */
    Stream<InstanceRow> others() {
        Roll roll = heartbeat.roll();
        return roll == null
                ? Stream.of()
                : roll.rows().values().stream()
                        .filter(row ->
                                !roll.isDead(row.process()) && !row.identity().equals(heartbeat.self));
    }

    /**
     * Begins to decide whether this instance may act.
     *
     * @param kinds may grow later
     * @param onRefused called if this instance later merges into a cluster with another store
     * @throws StartRefusedException if the members have another store
     */
    public void start(
            HazelcastInstance member, Collection<RosterClient> kinds, Consumer<StartRefusedException> onRefused) {
        MemberPeers peers = new MemberPeers(member, kinds, properties.cluster().backups());
        requireSameStore(member, peers);
        member.getLifecycleService().addLifecycleListener(event -> {
            if (event.getState() == LifecycleState.MERGED) {
                startThread("quorum-merged", () -> checkStore(member, peers, onRefused));
            }
        });
        boolean isDiscovered = properties.cluster().discovery() == DispatchProperties.Discovery.DATABASE;
        Quorum started = new Quorum(peers, heartbeat, isDiscovered, System::nanoTime, steps::release, beats::release);
        quorum = started;
        peers.listen(started);
        startThread("quorum", () -> repeat(steps, started::step));
    }

    private void startThread(String name, Runnable task) {
        Thread thread = new Thread(new DelegatingErrorHandlingRunnable(task, failures), name);
        thread.setDaemon(true);
        thread.start();
    }

    private void checkStore(HazelcastInstance member, Peers peers, Consumer<StartRefusedException> onRefused) {
        try {
            requireSameStore(member, peers);
        } catch (StartRefusedException e) {
            if (!isStopped && !ProcessShutdown.inProgress()) {
                onRefused.accept(e);
            }
        }
    }

    /** The heartbeat that the oldest member has written must be in this database. A copy of its database has only an earlier one. */
    private void requireSameStore(HazelcastInstance member, Peers peers) {
        Stance blank = new Stance(heartbeat.self.process(), 0, Voters.NONE, List.of(), Set.of(), false, false, 0);
        AtomicReference<@Nullable Stance> answer = new AtomicReference<>();
        Supplier<Member> oldest =
                () -> member.getCluster().getMembers().iterator().next();
        BooleanSupplier hasAnswered = () -> {
            Member asked = oldest.get();
            answer.set(
                    asked.localMember()
                            ? blank
                            : peers.ask(asked.getUuid(), blank)
                                    .toCompletableFuture()
                                    .exceptionally(starting -> null)
                                    .join());
            return answer.get() != null;
        };
        await(hasAnswered, PATIENCE.multipliedBy(4));
        Stance other = answer.get();
        Roll roll = other == null || other.seenAt() == 0 ? null : readNow();
        if (other != null
                && roll != null
                && roll.seenAt(other.process()) < other.seenAt()
                && peers.members().values().stream()
                        .anyMatch(peer -> peer.process().equals(other.process()))
                && !other.hasResigned()) {
            throw new StartRefusedException(
                    "The instance at %s has another store than this one (%s); give all instances of the cluster %s the same store, or set another dispatch.cluster.name. If this store is a copy, as for staging, empty its table dispatch_instances, and clear the secret in dispatch_cluster"
                            .formatted(oldest.get().getAddress(), table.place(), heartbeat.self.cluster()));
        }
    }

    /** See {@link Quorum#mandate}. */
    public Mandate mandate() {
        Quorum started = quorum;
        return started == null ? Mandate.PENDING : started.mandate();
    }

    /** Waits until this instance may act, and returns true. Also does so if the database has never answered, so that the application can start. */
    public boolean awaitMandate(Duration patience) {
        return await(
                () -> {
                    Roll roll = heartbeat.roll();
                    return mandate().isGranted()
                            || (roll != null && roll.failure() != null && heartbeat.secret() == null);
                },
                patience);
    }

    private boolean await(BooleanSupplier condition, Duration patience) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            ProcessShutdown.requireNone();
            if (isStopped || Thread.currentThread().isInterrupted()) {
                throw new StartRefusedException("Stopped during the start");
            }
            if (System.nanoTime() - start > patience.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        return true;
    }

    /** Resigns, and deletes the row. This instance must have saved its rest. Idempotent. */
    public synchronized void stop() {
        if (isStopped) {
            return;
        }
        Quorum started = quorum;
        if (started != null) {
            long start = System.nanoTime();
            while (started.lacksSuccessor() && System.nanoTime() - start < PATIENCE.toNanos()) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            }
            started.resign()
                    .toCompletableFuture()
                    .whenComplete((told, failure) -> log.debug("Resigned", failure))
                    .exceptionally(failure -> null)
                    .join();
        }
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
