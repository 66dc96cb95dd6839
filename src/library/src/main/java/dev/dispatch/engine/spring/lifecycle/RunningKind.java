package dev.dispatch.engine.spring.lifecycle;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.background.TaskThread;
import dev.dispatch.engine.client.KindClient;
import dev.dispatch.engine.cluster.GridMember;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.member.transport.Transport;
import dev.dispatch.engine.cluster.protocol.FindHeapShortage;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.shards.ClusterMonitor;
import dev.dispatch.engine.cluster.shards.InstanceSurvey;
import dev.dispatch.engine.cluster.shards.KindPause;
import dev.dispatch.engine.cluster.shards.KindPauses;
import dev.dispatch.engine.cluster.shards.ReplicatingClient;
import dev.dispatch.engine.cluster.shards.ShardMerges;
import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.shard.history.ShardCount;
import dev.dispatch.engine.shard.poll.ShardEvents;
import dev.dispatch.engine.shard.schedule.WallClock;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.turn.TurnLoop;
import dev.dispatch.engine.turn.TurnStore;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.deploy.NamingStrategyCheck;
import dev.dispatch.engine.turn.deploy.ScheduleReview;
import dev.dispatch.engine.turn.limits.HeapThrottle;
import dev.dispatch.engine.turn.limits.RateLimit;
import dev.dispatch.engine.turn.observation.KindMetrics;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StartRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.util.ErrorHandler;

/**
 * One kind of workers at this instance. It builds and connects the three parts that each kind needs: its shards in the
 * cluster, the {@link KindClient} through which calls reach them, and the {@link TurnLoop} that takes their turns. The
 * commit loop is not among these parts, because all kinds share one. Thread-safe.
 */
public final class RunningKind {

    /** The Hazelcast map of a kind's shards is named by this prefix and the kind. */
    static final String SHARD_MAP_PREFIX = "workers.";

    /** The Hazelcast map of the stack traces of all kinds. */
    static final String STACK_TRACE_MAP = "stack-traces";

    /** The Hazelcast map in which the instances share the {@link RateLimit} of each kind. */
    static final String RATE_MAP = "rates";

    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(2);
    private static final int IDLE_SECONDS = 30;

    /** The parts of an instance that all its kinds share. */
    record Shared(
            GridMember member,
            DispatchProperties properties,
            WallClock clock,
            TaskFailures failures,
            KindClient.Context calls,
            KindPauses pauses,
            KindDirectory directory,
            InstanceSurvey survey,
            WorkerEvents events) {}

    private final KindClient<?> client;
    private final Shared shared;
    private final Shards shards;
    private final ReplicatingClient replicas;
    private final KindMetrics metrics;
    private final Executor threads;
    private final TurnLoop<?> loop;

    /** Empty with a store, because an instance then drops its shards before it rejoins the others after a split. */
    private final Optional<ShardMerges> merges;

    /** How long the store keeps the workers that have ended. For a foreign kind, other instances decide that. */
    volatile Duration keepEnded;

    /**
     * Builds the parts, and starts nothing yet.
     *
     * @throws StartRefusedException if the settings or the existing states of the kind do not fit this instance
     */
    RunningKind(KindClient<?> client, Shared shared) {
        WorkerKind<?> kind = client.kind();
        HazelcastInstance hazelcast = shared.member().hazelcast();
        Instances instances = shared.member().instances();
        Optional<WorkerStore> store = shared.calls().store().workers();
        this.client = client;
        this.shared = shared;
        this.keepEnded = kind.settings().keepEnded();
        this.shards = new Shards(
                hazelcast,
                Transport.of(hazelcast),
                instances,
                SHARD_MAP_PREFIX + kind.name(),
                store.isPresent(),
                "The instance where this worker belongs has not loaded it yet");
        if (hasBean()) {
            NamingStrategyCheck.run(
                    kind,
                    shards,
                    instances.processes().size() > 1,
                    shared.calls().store());
            String stateType = kind.codec().fingerprint();
            kind.codec().otherVersions().lookUpIn(() -> shared.directory().hasOtherStateType(kind.name(), stateType));
        }
        this.replicas = new ReplicatingClient(
                kind.name(),
                shards,
                instances,
                shared.properties(),
                store.isPresent() ? shared.calls().acknowledgments() : null,
                System::nanoTime,
                LockSupport::parkNanos);
        this.metrics = new KindMetrics(
                shared.failures().meters(), kind.name(), kind.isRecurring(), kind.receives(), this::countOwnWorkers);
        this.threads = newExecutor(kind);
        ErrorHandler errors = shared.failures().of("workers-" + kind.name());
        double rate = kind.settings().rate();
        this.loop = new TurnLoop<>(
                kind,
                replicas,
                store.map(present -> turnStore(kind.name(), present)).orElse(TurnStore.NONE),
                shared.clock(),
                threads,
                hasBean() ? shared.calls().gates() : List.of(),
                HeapThrottle::freeHeap,
                Double.isInfinite(rate)
                        ? null
                        : new RateLimit<>(
                                kind.name(),
                                rate,
                                hazelcast.getMap(RATE_MAP),
                                shared.member().clusterClock(),
                                threads,
                                errors),
                metrics,
                errors,
                this::onEvents);
        kind.observer().stackTraces().shareIn(hazelcast.getMap(STACK_TRACE_MAP));
        this.merges = store.isPresent()
                ? Optional.empty()
                : Optional.of(new ShardMerges(shards, shared.failures()).listenTo(hazelcast));
        shared.pauses().subscribe(kind.name(), this::setPause);
    }

    private static TurnStore turnStore(String kind, WorkerStore store) {
        return new TurnStore.OfKind(
                kind, store.commitLoop(), store.keys(), store.reader().outboxLookups());
    }

    private static Executor newExecutor(WorkerKind<?> kind) {
        String prefix = kind.name() + "-";
        if (kind.settings().virtualThreads()) {
            return Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name(prefix, 1).factory());
        }
        CustomizableThreadFactory factory = new CustomizableThreadFactory(prefix);
        factory.setDaemon(true); // a turn that ignores its interrupt must not keep the process
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    /** Lets the client accept calls. */
    void open() {
        client.open(replicas, shared.calls());
    }

    /** Starts the loop. It maintains the shards of this instance and answers callers, but takes no scheduled turns. */
    void start(ClusterMonitor monitor) {
        monitor.subscribe(loop::noticeChange);
        shards.onLoad(loop::noticeChange);
        loop.start();
        if (hasBean()) {
            loop.phases().answerCallsOnly();
        }
    }

    /** Begins to take scheduled turns, and to apply the schedules that a deploy has changed. */
    void takeTurns(TaskThread background) {
        loop.phases().takeTurns();
        ScheduleReview<?> review = new ScheduleReview<>(client.kind(), client, shared.clock());
        Supplier<List<UUID>> processes = () -> shared.directory().processesWith(name());
        // A review reads all workers. After a join, the turns of the arriving shards come first
        Duration delay = processes.get().size() > 1 ? REVIEW_INTERVAL : Duration.ZERO;
        var _ = background.repeat(
                () -> review.run(shards.all(), replicas.instances().process(), processes.get()),
                delay,
                REVIEW_INTERVAL);
    }

    /** While an operator has paused the kind, the loop asks for no turns, and {@code Workers.call} is refused. */
    private void setPause(@Nullable KindPause pause) {
        client.setPause(pause);
        loop.setPause(pause);
    }

    /** The loop has fetched these events from a shard, such as replies and dead letters. */
    private void onEvents(String kind, int shard, ShardEvents events) {
        client.onEvents(shard, events);
        shared.events().on(kind, shard, events);
    }

    /**
     * Waits for the calls that are under way; the client must refuse further calls by now. Then ends the loop, and each
     * thread of turns as soon as it is idle.
     */
    void stop() {
        client.awaitChanges();
        loop.stop();
        if (threads instanceof ThreadPoolExecutor pool) {
            // A shutdown would reject a task from the last step of the loop
            pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        }
    }

    /** Stops merging shards after splits. */
    void close() {
        merges.ifPresent(ShardMerges::close);
    }

    /** Refuses all calls with this message, and interrupts all turns. */
    void abort(String message) {
        client.refuse(message);
        loop.phases().endTurns();
        loop.phases().interruptTurns();
    }

    /** Runs an action soon if shards of any instance wait in the store for room. */
    void onHeapShortage(Runnable action) {
        var _ = shards.submit(shards.all(), new FindHeapShortage()).thenAccept(shortages -> {
            if (!shortages.isEmpty()) {
                action.run();
            }
        });
    }

    /** The shards whose owners lack the bean of this kind, each with the name of its owner. */
    public Map<Integer, String> strandedShards() {
        return shards.all().stream()
                .filter(key -> shards.owner(key)
                        .filter(owner -> !KindDirectory.hasKind(owner, name()))
                        .isPresent())
                .collect(Collectors.toMap(key -> key, shards::ownerName));
    }

    /** How late the turns of this kind are at this instance. */
    public Duration lateness() {
        return metrics.lateness();
    }

    private ShardCount countOwnWorkers() {
        return shards
                .submit(shards.own(), new ShardQuery.CountWorkers())
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.SECONDS)
                .join()
                .values()
                .stream()
                .reduce(ShardCount.NONE, ShardCount::plus);
    }

    /** Whether this instance has the Worker bean, and so takes turns. */
    boolean hasBean() {
        return !(client instanceof ForeignKinds.Client);
    }

    /** Whether any instance of the cluster has the Worker bean. */
    boolean isDeployed() {
        return !(client instanceof ForeignKinds.Client foreign) || foreign.isDeployed;
    }

    String name() {
        return client.kind().name();
    }

    KindClient<?> client() {
        return client;
    }

    TurnLoop<?> loop() {
        return loop;
    }

    ReplicatingClient replicas() {
        return replicas;
    }

    public Shards shards() {
        return shards;
    }
}
