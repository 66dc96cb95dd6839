package dev.dispatch.engine.boot;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.boot.KindDirectory.Description;
import dev.dispatch.engine.call.FollowUpDelivery;
import dev.dispatch.engine.call.FollowUpForwarder;
import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.cluster.BatchingRosters;
import dev.dispatch.engine.cluster.ClusterMonitor;
import dev.dispatch.engine.cluster.Delay;
import dev.dispatch.engine.cluster.HeapBudget;
import dev.dispatch.engine.cluster.HeapSurvey;
import dev.dispatch.engine.cluster.InstanceSurvey;
import dev.dispatch.engine.cluster.KindPauses;
import dev.dispatch.engine.cluster.ReplicatingClient;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.cluster.protocol.FindHeapShortage;
import dev.dispatch.engine.cluster.protocol.OwnerClocks;
import dev.dispatch.engine.model.history.FailureGroup;
import dev.dispatch.engine.model.mailbox.StoredKeys;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.save.CrashCheck;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.engine.turn.NamingStrategyCheck;
import dev.dispatch.engine.turn.RosterEventListener;
import dev.dispatch.engine.turn.TurnLoop;
import dev.dispatch.engine.turn.TurnLoopLifecycle;
import dev.dispatch.engine.turn.pool.ApplicationPool;
import dev.dispatch.engine.turn.pool.PoolGate;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.TaskFailures;
import dev.dispatch.grid.member.transport.Transport;
import dev.dispatch.grid.registry.RosterMerges;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.time.TaskThread;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Starts and stops what each kind needs at this instance: its rosters, its {@link TurnLoopLifecycle}, its
 * {@link KindClient} and its share of the store. {@link ForeignKinds} adds kinds while the instance runs. Thread-safe.
 */
final class RunningKinds {

    /** The Hazelcast map of a kind's rosters is named by this prefix and the kind. */
    static final String ROSTER_MAP_PREFIX = "workers.";

    /** The Hazelcast map of the stack traces of all kinds. */
    static final String STACK_TRACE_MAP = "stack-traces";

    private static final int FORWARDING_THREADS = 2;

    private record Running(KindClient<?> client, TurnLoopLifecycle<?> turns) {}

    final Instances instances;
    private final HazelcastInstance member;
    private final DispatchProperties properties;
    private final TaskFailures failures;
    private final InstantSource clock;
    private final InstantSource clusterClock;
    private final Optional<WorkerStore> store;
    private final KindClient.Context calls;
    private final WorkerEvents events;
    private final List<PoolGate> gates;
    private final InstanceSurvey survey;
    private final KindPauses pauses;

    /** Starts no thread before the first follow-up. After the stop, the next owners of the rosters forward the rest. */
    private final ScheduledExecutorService forwarding = new ScheduledThreadPoolExecutor(
            FORWARDING_THREADS,
            new CustomizableThreadFactory("worker-follow-ups-"),
            new ThreadPoolExecutor.DiscardPolicy());

    private final Map<String, ReplicatingClient> rosterClients = new ConcurrentHashMap<>();
    private final List<RosterMerges> merges = new CopyOnWriteArrayList<>();
    private final List<Running> all = new CopyOnWriteArrayList<>();

    /** The kinds whose Worker beans this instance has. */
    private final List<Running> own = new CopyOnWriteArrayList<>();

    // Both are empty before the start, and without kinds
    private volatile Optional<ClusterMonitor> watch = Optional.empty();
    private volatile Optional<ForeignKinds> foreign = Optional.empty();

    /** Starts nothing yet. {@code engine} has the beans of {@link EngineConfiguration}. */
    RunningKinds(
            BeanFactory engine,
            Optional<WorkerStore> store,
            List<ApplicationPool> pools,
            KindPauses pauses,
            InstantSource clock) {
        this.member = engine.getBean(HazelcastInstance.class);
        this.instances = engine.getBean(Instances.class);
        this.properties = engine.getBean(DispatchProperties.class);
        this.failures = engine.getBean(TaskFailures.class);
        this.clusterClock = engine.getBean("clusterClock", InstantSource.class);
        this.clock = clock;
        this.store = store;
        this.pauses = pauses;
        this.gates = pools.stream().map(pool -> new PoolGate(pool, clock)).toList();
        member.getUserContext().put(OwnerClocks.KEY, new OwnerClocks(clock, clusterClock));
        this.survey = new InstanceSurvey(member, this::ownDelays, this::ownFailedCalls);
        this.events = engine.getBean(WorkerEvents.class);
        HeapSurvey heaps = new HeapSurvey(
                instances, rosterClients, 1 + properties.cluster().backups(), CurrentTurn::bytesOfAllFollowUps);
        FollowUpForwarder followUps = new FollowUpForwarder(
                new FollowUpDelivery(this::findForFollowUps, clock), this::forwardLater, failures.of("follow-ups"));
        this.calls = new KindClient.Context(
                store,
                new HeapBudget(heaps::measure, System::nanoTime),
                Acknowledgments.register(member, instances.process()),
                followUps,
                gates);
    }

    private FollowUpDelivery.@Nullable Kind findForFollowUps(String kind) {
        return all.stream()
                .map(Running::client)
                .filter(client -> client.kind().name().equals(kind))
                .findAny()
                .map(client -> new FollowUpDelivery.Kind(client.kind(), client.rosters(), client::checkKey))
                .orElse(null);
    }

    private void forwardLater(Runnable task, Duration delay) {
        var unused = forwarding.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Accepts calls for these kinds, and loads and saves their rosters. Takes no scheduled turns yet.
     *
     * @throws StartRefusedException if the settings or the stored states of a kind do not fit this instance
     */
    void start(Collection<KindClient<?>> kinds, KindDirectory directory, CrashCheck crashes) {
        new MemberKinds(member.getCluster()).warnOfMissingKinds();
        for (KindClient<?> kind : kinds) {
            NamingStrategyCheck.run(
                    kind.kind(),
                    rosters(kind.kind().name()),
                    instances.processes().size() > 1,
                    store);
        }
        store.ifPresent(opened -> opened.connect(member, instances, calls.acknowledgments(), heap(), crashes));
        watch = rosterClients.values().stream()
                .findAny()
                .map(any -> ClusterMonitor.start(member, any, clock, failures.of("cluster-watch")));

        for (KindClient<?> kind : kinds) {
            Running running = startKind(kind, gates);
            running.turns().loop().answerCallsOnly();
            own.add(running);
            String name = kind.kind().name();
            store.ifPresent(opened -> opened.serve(
                    name, rosters(name), kind, kind.kind().settings().keepEnded()));
        }
        store.ifPresent(opened -> watch.ifPresent(cluster -> cluster.subscribe(opened.commitLoop()::requestReview)));
        store.ifPresent(WorkerStore::start);

        foreign = watch.map(cluster ->
                new ForeignKinds(directory, cluster, this::startForeignKind, store, failures.of("foreign-kinds")));
        foreign.ifPresent(ForeignKinds::start);
    }

    private Running startKind(KindClient<?> kind, List<PoolGate> pools) {
        ReplicatingClient rosterClient = rosterClient(kind.kind().name());
        Committer committer = store.map(WorkerStore::commitLoop).orElse(null);
        StoredKeys keys = store.map(WorkerStore::keys).orElse(null);
        RosterEventListener listener = (name, roster, happened) -> {
            kind.onEvents(roster, happened);
            events.on(name, roster, happened);
        };
        TurnLoopLifecycle<?> turns = new TurnLoopLifecycle<>(
                kind.kind(),
                rosterClient,
                new TurnLoopLifecycle.Context(
                        member, watch.orElseThrow(), committer, pools, clock, clusterClock, failures, keys, listener));
        Running running = new Running(kind, turns);
        kind.kind().observer().stackTraces().shareIn(member.getMap(STACK_TRACE_MAP));
        pauses.subscribe(kind.kind().name(), pause -> {
            kind.setPause(pause);
            turns.loop().setPause(pause);
        });
        kind.open(rosterClient, calls);
        all.add(running);
        turns.start();
        return running;
    }

    private ForeignKind startForeignKind(Description description) {
        ForeignKind kind = new ForeignKind(description, rosters(description.name()), clock);
        var unused = startKind(kind, List.of()); // it takes no turns, so it needs no connection pool
        return kind;
    }

    private List<Delay> ownDelays() {
        return turnLoops().stream().flatMap(loop -> loop.delay().stream()).toList();
    }

    private List<FailureGroup> ownFailedCalls(String kind) {
        TurnLoopLifecycle<?> turns = turnRunners().get(kind);
        return turns == null ? List.of() : turns.loop().failedCalls();
    }

    InstanceSurvey survey() {
        return survey;
    }

    KindPauses pauses() {
        return pauses;
    }

    HeapBudget heap() {
        return calls.heap();
    }

    BatchingRosters rosters(String kind) {
        return rosterClient(kind).rosters();
    }

    private ReplicatingClient rosterClient(String kind) {
        return rosterClients.computeIfAbsent(kind, this::connect);
    }

    private ReplicatingClient connect(String kind) {
        BatchingRosters rosters = new BatchingRosters(
                member,
                Transport.of(member),
                instances,
                ROSTER_MAP_PREFIX + kind,
                store.isPresent(),
                "The instance where this worker belongs has not loaded it yet");
        if (store.isEmpty()) { // with a store, an instance drops its rosters before it rejoins
            merges.add(new RosterMerges(rosters, List::of, failures).listenTo(member));
        }
        return new ReplicatingClient(rosters, instances, properties, System::nanoTime, LockSupport::parkNanos);
    }

    /** Begins the turns of this instance's own kinds. */
    void takeTurns(TaskThread background) {
        MemberKinds members = new MemberKinds(member.getCluster());
        for (Running kind : own) {
            String name = kind.client().kind().name();
            kind.turns().takeTurns(kind.client().rosters(), background, () -> members.processesWith(name));
        }
    }

    /** The runners of this instance's own kinds, in the order of their names. */
    Map<String, TurnLoopLifecycle<?>> turnRunners() {
        Map<String, TurnLoopLifecycle<?>> runners = new TreeMap<>();
        own.forEach(kind -> runners.put(kind.client().kind().name(), kind.turns()));
        return runners;
    }

    /** The loops of this instance's own kinds. */
    List<TurnLoop<?>> turnLoops() {
        return own.stream().<TurnLoop<?>>map(kind -> kind.turns().loop()).toList();
    }

    /** The kinds whose Worker beans only other instances have. */
    Stream<KindClient<?>> foreignKinds() {
        return foreign.stream().flatMap(ForeignKinds::deployed);
    }

    /** Whether this instance owns no rosters, and has delivered the results of all its turns. */
    boolean areIdle() {
        return own.stream().allMatch(kind -> kind.turns().loop().isIdle());
    }

    /** See {@link BatchingRosters#wereLoaded}. */
    boolean wereLoaded() {
        return rosterClients.values().stream()
                .allMatch(client -> client.rosters().wereLoaded());
    }

    /** Runs an action soon if rosters of any instance wait in the store for room. */
    void onHeapShortage(Runnable action) {
        for (ReplicatingClient client : rosterClients.values()) {
            var unused = client.rosters()
                    .submit(client.keys(), new FindHeapShortage())
                    .thenAccept(shortages -> {
                        if (!shortages.isEmpty()) {
                            action.run();
                        }
                    });
        }
    }

    /** The rosters of a kind whose owners lack its bean, each with the name of its owner. */
    Map<Integer, String> strandedRosters(String kind) {
        BatchingRosters rosters = rosters(kind);
        return rosters.all().stream()
                .filter(key -> rosters.owner(key)
                        .filter(owner -> !MemberKinds.of(owner).contains(kind))
                        .isPresent())
                .collect(Collectors.toMap(key -> key, rosters::ownerName));
    }

    /** Refuses all calls with this message, and interrupts all turns. */
    void abort(String message) {
        forwarding.shutdownNow();
        for (Running kind : all) {
            kind.client().refuse(message);
            kind.turns().loop().endTurns();
            kind.turns().loop().interruptTurns();
        }
    }

    /**
     * Refuses calls, stops the loops, and saves for the last time. Turns must have ended, because they may make calls.
     */
    void stop() {
        foreign.ifPresent(ForeignKinds::stop);
        all.forEach(kind -> kind.client().refuse("This instance is stopping, and accepts no more calls"));
        forwarding.shutdownNow();
        for (Running kind : all) {
            kind.client().close(); // before the last save, which must contain each acknowledged call
            kind.turns().stop();
        }
        watch.ifPresent(ClusterMonitor::stop);
        store.ifPresent(WorkerStore::stop);
        merges.forEach(RosterMerges::close);
    }
}
