package dev.dispatch.engine;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.cluster.BatchingRosters;
import dev.dispatch.engine.cluster.ClusterMonitor;
import dev.dispatch.engine.cluster.InstanceSurvey;
import dev.dispatch.engine.cluster.KindPauses;
import dev.dispatch.engine.cluster.ReplicatingClient;
import dev.dispatch.engine.cluster.protocol.FindHeapShortage;
import dev.dispatch.engine.lifecycle.WorkerEvents;
import dev.dispatch.engine.model.value.RosterEvents;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.turn.deploy.NamingStrategyCheck;
import dev.dispatch.engine.turn.TurnLoop;
import dev.dispatch.engine.turn.TurnLoopLifecycle;
import dev.dispatch.grid.cluster.GridMember;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.member.transport.Transport;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.registry.RosterMerges;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.time.TaskThread;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * One kind of workers at this instance: its rosters, the client through which calls reach them, and the loop that takes
 * their turns. Thread-safe.
 */
public final class RunningKind {

    /** The Hazelcast map of a kind's rosters is named by this prefix and the kind. */
    static final String ROSTER_MAP_PREFIX = "workers.";

    /** The Hazelcast map of the stack traces of all kinds. */
    static final String STACK_TRACE_MAP = "stack-traces";

    /** The parts of an instance that all its kinds share. */
    record Shared(
            GridMember member,
            DispatchProperties properties,
            InstantSource clock,
            TaskFailures failures,
            KindClient.Context calls,
            KindPauses pauses,
            KindDirectory directory,
            InstanceSurvey survey,
            WorkerEvents events) {}

    private final KindClient<?> client;
    private final Shared shared;
    private final Optional<WorkerStore> store;
    private final BatchingRosters rosters;
    private final ReplicatingClient replicas;
    private final TurnLoopLifecycle<?> turns;

    /** Empty with a store, because an instance then drops its rosters before it rejoins the others after a split. */
    private final Optional<RosterMerges> merges;

    /**
     * Starts nothing yet.
     *
     * @throws StartRefusedException if the settings of the kind do not fit this instance
     */
    RunningKind(KindClient<?> client, Shared shared) {
        HazelcastInstance hazelcast = shared.member().hazelcast();
        Instances instances = shared.member().instances();
        this.client = client;
        this.shared = shared;
        this.store = shared.calls().store();
        this.rosters = new BatchingRosters(
                hazelcast,
                Transport.of(hazelcast),
                instances,
                ROSTER_MAP_PREFIX + name(),
                store.isPresent(),
                "The instance where this worker belongs has not loaded it yet");
        this.replicas = new ReplicatingClient(
                rosters, instances, shared.properties(), System::nanoTime, LockSupport::parkNanos);
        this.turns = new TurnLoopLifecycle<>(
                client.kind(),
                replicas,
                new TurnLoopLifecycle.Context(
                        hazelcast,
                        store.map(WorkerStore::commitLoop).orElse(null),
                        hasBean() ? shared.calls().gates() : List.of(),
                        shared.clock(),
                        shared.member().clusterClock(),
                        shared.failures(),
                        store.map(WorkerStore::keys).orElse(null),
                        this::onEvents));
        this.merges = store.isPresent()
                ? Optional.empty()
                : Optional.of(new RosterMerges(rosters, List::of, shared.failures()).listenTo(hazelcast));
    }

    /** Refuses the start if this instance would misread the states that exist. Must precede {@link #start}. */
    void checkNamingStrategy() {
        boolean hasOthers = replicas.instances().processes().size() > 1;
        NamingStrategyCheck.run(client.kind(), rosters, hasOthers, store);
    }

    /** Accepts calls, and has the rosters of this instance loaded and saved. No scheduled turn runs yet. */
    void start(ClusterMonitor monitor) {
        HazelcastInstance hazelcast = shared.member().hazelcast();
        client.kind().observer().stackTraces().shareIn(hazelcast.getMap(STACK_TRACE_MAP));
        shared.pauses().subscribe(name(), pause -> {
            client.setPause(pause);
            loop().setPause(pause);
        });
        client.open(replicas, shared.calls());
        turns.start(monitor);
        if (hasBean()) {
            loop().answerCallsOnly();
        }
        keepEnded(client.kind().settings().keepEnded());
    }

    /** Sets how long the store keeps the workers that have ended. */
    void keepEnded(Duration retention) {
        store.ifPresent(opened -> opened.serve(name(), rosters, client, retention));
    }

    /** Begins to take scheduled turns, and to apply the schedules that a deploy has changed. */
    void takeTurns(TaskThread background) {
        turns.takeTurns(client, background, () -> shared.directory().processesWith(name()));
    }

    /** The turn loop has fetched these events from a roster, such as replies and dead letters. */
    private void onEvents(String kind, int roster, RosterEvents events) {
        client.onEvents(roster, events);
        shared.events().on(kind, roster, events);
    }

    /** Waits for the calls that are under way, and ends the loop. The client must refuse further calls by now. */
    void stop() {
        client.awaitChanges();
        turns.stop();
    }

    /** Stops merging rosters after splits. */
    void close() {
        merges.ifPresent(RosterMerges::close);
    }

    /** Refuses all calls with this message, and interrupts all turns. */
    void abort(String message) {
        client.refuse(message);
        loop().endTurns();
        loop().interruptTurns();
    }

    /** Runs an action soon if rosters of any instance wait in the store for room. */
    void onHeapShortage(Runnable action) {
        var unused = rosters.submit(replicas.keys(), new FindHeapShortage()).thenAccept(shortages -> {
            if (!shortages.isEmpty()) {
                action.run();
            }
        });
    }

    /** The rosters whose owners lack the bean of this kind, each with the name of its owner. */
    public Map<Integer, String> strandedRosters() {
        return rosters.all().stream()
                .filter(key -> rosters.owner(key)
                        .filter(owner -> !KindDirectory.kindsOf(owner).contains(name()))
                        .isPresent())
                .collect(Collectors.toMap(key -> key, rosters::ownerName));
    }

    /** How late the turns of this kind are at this instance. */
    public Duration lateness() {
        return turns.lateness();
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
        return turns.loop();
    }

    ReplicatingClient replicas() {
        return replicas;
    }

    public BatchingRosters rosters() {
        return rosters;
    }
}
