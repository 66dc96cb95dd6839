package dev.dispatch.engine.turn;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import dev.dispatch.engine.call.KindWorkers;
import dev.dispatch.engine.call.RelayedKind;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.TaskFailures;
import dev.dispatch.engine.history.FailureGroup;
import dev.dispatch.engine.outbox.OutboxRelay;
import dev.dispatch.engine.outbox.OutboxWriter;
import dev.dispatch.engine.pool.PoolGate;
import dev.dispatch.engine.registry.ClusterWatch;
import dev.dispatch.engine.registry.HeapBudget;
import dev.dispatch.engine.registry.PageRequest;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.RosterMerges;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.WorkerPage;
import dev.dispatch.engine.registry.WorkerPager;
import dev.dispatch.engine.registry.protocol.Committer;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerQuery;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.util.ErrorHandler;

/** Runs the workers of one kind at this instance, from its start to its stop. Thread-safe. */
public final class KindRunner<S> {
    /** The beginning of the name of each map of rosters, before that of its kind. */
    public static final String MAPS = "workers.";

    /** The map of the last slot of each kind with a rate; see {@link RateLimit}. */
    public static final String RATES = "rates";

    /** The map of the stack traces of all kinds; see {@link StackTraces}. */
    public static final String STACK_TRACES = "stack-traces";

    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(2);
    private static final int IDLE_SECONDS = 30;
    private static final int JAVA_WITH_VIRTUAL_THREADS = 21;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private record Started(
            RosterClient client,
            WorkerPager pager,
            TurnLoop<?> loop,
            KindMetrics metrics,
            OutboxRelay.Kind relayed,
            IMap<String, String> stackTraces) {}

    private final WorkerKind<S> kind;
    private final InstantSource clock;
    private final ClusterRosters rosters = new ClusterRosters();
    private final KindWorkers<S> workers;

    private volatile @Nullable Started started;

    /** Starts nothing yet. */
    public KindRunner(WorkerKind<S> kind, InstantSource clock) {
        this.kind = kind;
        this.clock = clock;
        this.workers = new KindWorkers<>(kind, rosters, clock);
    }

    public WorkerKind<S> kind() {
        return kind;
    }

    /** What the application injects. Its calls fail until {@link #start}. */
    public Workers<S> workers() {
        return workers;
    }

    /** Only after {@link #start}. */
    public OutboxRelay.Kind relayed() {
        return Objects.requireNonNull(started).relayed();
    }

    /** For callers that do not read states. */
    public RosterAccess rosters() {
        return rosters;
    }

    /** See {@link KindWorkers#edit}. */
    public WorkerRoster.Update edit(WorkerSnapshot worker, byte[] json) {
        return workers.edit(worker, json);
    }

    /** Null if the stack trace of this cause is no longer kept, or its instance does not answer within a second. */
    public @Nullable String stackTrace(long cause) {
        return Objects.requireNonNull(started)
                .stackTraces()
                .getAsync(stackTraceKey(FailureGroup.place(cause)))
                .toCompletableFuture()
                .thenApply(Optional::ofNullable)
                .orTimeout(1, TimeUnit.SECONDS)
                .exceptionally(failure -> {
                    log.debug("A stack trace is out of reach", failure);
                    return Optional.empty();
                })
                .join()
                .orElse(null);
    }

    private String stackTraceKey(int fingerprint) {
        return kind.name() + "/" + fingerprint;
    }

    /** {@code filter} is null for all workers. */
    public WorkerPage page(PageRequest request, WorkerQuery.@Nullable Filter filter) {
        WorkerQuery query = new WorkerQuery(request.search(), request.order(), request.descending(), null, filter);
        return Objects.requireNonNull(started).pager().page(query, request.page(), request.size());
    }

    /** Creates a client of the rosters of this kind, which the caller must close. */
    public RosterClient connect(
            HazelcastInstance member,
            Instances instances,
            boolean stored,
            DispatchProperties properties,
            TaskFailures failures) {
        Rosters all = new Rosters(
                member,
                instances,
                MAPS + kind.name(),
                stored,
                "The instance where this worker belongs has not loaded it yet");
        RosterMerges merges = new RosterMerges(all, List::of, failures);
        // With a store, an instance drops its rosters before it rejoins
        return new RosterClient(all, instances, stored ? merges : merges.listenTo(member), properties);
    }

    /** See {@link SpellingCheck}; must be called before the store starts. */
    public void checkSpelling(RosterClient client, Optional<WorkerStore> store) {
        SpellingCheck.run(kind, client.rosters(), client.instances().processes().size() > 1, store);
    }

    /**
     * Accepts calls and looks after the rosters that live here, but takes no turns yet.
     *
     * @throws StartRefusedException if the settings of the kind do not fit this instance
     */
    public void start(
            HazelcastInstance member,
            RosterClient client,
            ClusterWatch cluster,
            HeapBudget heap,
            Optional<WorkerStore> store,
            List<PoolGate> gates,
            InstantSource clusterClock,
            TaskFailures failures) {
        if (kind.settings().awaitStore() && store.isEmpty()) {
            throw new StartRefusedException(
                    "dispatch.workers.%s.await-store=true: needs a store; set dispatch.store.type"
                            .formatted(kind.name()));
        }

        KindMetrics metrics = new KindMetrics(failures.meters(), kind, () -> countOwn(client.rosters()));
        Executor threads = threads(kind);
        ErrorHandler handler = failures.of("workers-" + kind.name());
        double perSecond = kind.settings().rate();
        RateLimit<RunningTurn<?>> rate = Double.isInfinite(perSecond)
                ? null
                : new RateLimit<>(kind.name(), perSecond, member.getMap(RATES), clusterClock, threads, handler);
        Committer committer = store.map(WorkerStore::committer).orElse(null);
        TurnLoop<S> loop =
                new TurnLoop<>(kind, client, cluster, committer, clock, threads, gates, rate, metrics, handler);
        cluster.subscribe(loop::noticeChange);
        IMap<String, String> stackTraces = member.getMap(STACK_TRACES);
        kind.observer().stackTraces.sendTo((fingerprint, text) -> {
            var unused = stackTraces.setAsync(stackTraceKey(fingerprint), text);
        });
        started = new Started(
                client,
                new WorkerPager(client.rosters(), client, WorkerEntry.SORT_KEYS),
                loop,
                metrics,
                new RelayedKind<>(workers, client),
                stackTraces);
        store.map(WorkerStore::outbox)
                .ifPresent(outbox -> workers.onCommit.use(new OutboxWriter(outbox, client.rosters())));
        rosters.open(store.map(opened -> opened.calls(kind.name(), client)).orElse(client), heap, cluster::isSuspended);
        loop.start();
    }

    private static WorkerRoster.Count countOwn(Rosters rosters) {
        return rosters
                .submit(rosters.own(), new WorkerCommand.CountWorkers())
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.SECONDS)
                .join()
                .values()
                .stream()
                .reduce(WorkerRoster.Count.NONE, WorkerRoster.Count::plus);
    }

    private static Executor threads(WorkerKind<?> kind) {
        String prefix = kind.name() + "-";
        if (kind.settings().virtualThreads()) {
            if (Runtime.version().feature() < JAVA_WITH_VIRTUAL_THREADS) {
                throw new StartRefusedException("dispatch.workers.%s.virtual-threads=true: needs Java %d or newer"
                        .formatted(kind.name(), JAVA_WITH_VIRTUAL_THREADS));
            }
            SimpleAsyncTaskExecutor virtual = new SimpleAsyncTaskExecutor(prefix);
            virtual.setVirtualThreads(true);
            return virtual;
        }
        CustomizableThreadFactory factory = new CustomizableThreadFactory(prefix);
        factory.setDaemon(true); // a turn that ignores its interrupt must not keep the process
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    /**
     * Begins to take turns, and to apply schedules that a deploy has changed.
     *
     * @param processes of the instances that have this kind, the youngest last
     */
    public void takeTurns(TaskScheduler background, Supplier<List<UUID>> processes) {
        Started running = Objects.requireNonNull(started);
        running.loop().takeTurns();
        RosterClient client = running.client();
        ScheduleReview<S> review = new ScheduleReview<>(kind, rosters, clock);
        var unused = background.scheduleWithFixedDelay(
                () -> review.run(client.keys(), client.instances().process(), processes.get()), REVIEW_INTERVAL);
    }

    /** See {@link KindMetrics#lateness}; zero before the start. */
    public Duration lateness() {
        return Optional.ofNullable(started)
                .map(each -> each.metrics().lateness())
                .orElse(Duration.ZERO);
    }

    /** Takes no more turns. Results are still delivered. */
    public void endTurns() {
        loop().ifPresent(TurnLoop::endTurns);
    }

    /** Takes back {@link #endTurns}. */
    public void resumeTurns() {
        loop().ifPresent(TurnLoop::resumeTurns);
    }

    public void interruptTurns() {
        loop().ifPresent(TurnLoop::interruptTurns);
    }

    /** Whether, after {@link #endTurns}, all turns have ended, and their rosters know it. */
    public boolean haveTurnsEnded() {
        return loop().map(TurnLoop::haveTurnsEnded).orElse(true);
    }

    /** Whether this instance has no rosters, and has delivered the results of all its turns. */
    public boolean isIdle() {
        return loop().map(TurnLoop::isIdle).orElse(true);
    }

    /** Refuses all further calls, with this message. */
    public void refuse(String message) {
        rosters.refuse(message);
    }

    /** After {@link #refuse}, waits for the changes that are under way, and ends the thread of this kind. */
    public void stop() {
        rosters.close();
        loop().ifPresent(TurnLoop::stop);
    }

    private Optional<TurnLoop<?>> loop() {
        return Optional.ofNullable(started).map(Started::loop);
    }
}
