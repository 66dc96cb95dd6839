package dev.dispatch.engine.turn;

import com.hazelcast.core.HazelcastInstance;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;

/** Runs the workers of one kind at this instance, from its start to its stop. Thread-safe. */
public final class KindRunner<S> {
    /** The beginning of the name of each map of rosters, before that of its kind. */
    public static final String MAPS = "workers.";

    /** The map of the last slot of each kind with a rate. */
    public static final String RATES = TurnRunner.RATES;

    /** The map of the stack traces of all kinds; see {@link StackTraces}. */
    public static final String STACK_TRACES = "stack-traces";

    private record Started(RosterClient client, WorkerPager pager, TurnRunner<?> loop, OutboxRelay.Kind relayed) {}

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
        return kind.observer().stackTraces().find(FailureGroup.place(cause));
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
        Committer committer = store.map(WorkerStore::committer).orElse(null);
        TurnRunner<S> loop = new TurnRunner<>(
                kind, client, new TurnRunner.Context(member, cluster, committer, gates, clock, clusterClock, failures));
        kind.observer().stackTraces().shareIn(member.getMap(STACK_TRACES));
        started = new Started(
                client,
                new WorkerPager(client.rosters(), client, WorkerEntry.SORT_KEYS),
                loop,
                new RelayedKind<>(workers, client));
        store.map(WorkerStore::outbox)
                .ifPresent(outbox -> workers.onCommit.use(new OutboxWriter(outbox, client.rosters())));
        rosters.open(store.map(opened -> opened.calls(kind.name(), client)).orElse(client), heap, cluster::isSuspended);
        loop.start();
    }

    /**
     * Begins to take turns, and to apply schedules that a deploy has changed.
     *
     * @param processes of the instances that have this kind, the youngest last
     */
    public void takeTurns(TaskScheduler background, Supplier<List<UUID>> processes) {
        Objects.requireNonNull(started).loop().takeTurns(rosters, background, processes);
    }

    /** See {@link TurnRunner#lateness}; zero before the start. */
    public Duration lateness() {
        return Optional.ofNullable(started).map(each -> each.loop().lateness()).orElse(Duration.ZERO);
    }

    /** Takes no more turns. Results are still delivered. */
    public void endTurns() {
        loop().ifPresent(TurnRunner::endTurns);
    }

    /** Takes back {@link #endTurns}. */
    public void resumeTurns() {
        loop().ifPresent(TurnRunner::resumeTurns);
    }

    public void interruptTurns() {
        loop().ifPresent(TurnRunner::interruptTurns);
    }

    /** Whether, after {@link #endTurns}, all turns have ended, and their rosters know it. */
    public boolean haveTurnsEnded() {
        return loop().map(TurnRunner::haveTurnsEnded).orElse(true);
    }

    /** Whether this instance has no rosters, and has delivered the results of all its turns. */
    public boolean isIdle() {
        return loop().map(TurnRunner::isIdle).orElse(true);
    }

    /** Refuses all further calls, with this message. */
    public void refuse(String message) {
        rosters.refuse(message);
    }

    /** After {@link #refuse}, waits for the changes that are under way, and ends the thread of this kind. */
    public void stop() {
        rosters.close();
        loop().ifPresent(TurnRunner::stop);
    }

    private Optional<TurnRunner<?>> loop() {
        return Optional.ofNullable(started).map(Started::loop);
    }
}
