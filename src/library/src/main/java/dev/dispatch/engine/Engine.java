package dev.dispatch.engine;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.call.FollowUpDelivery;
import dev.dispatch.engine.call.FollowUpForwarder;
import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.cluster.ClusterMonitor;
import dev.dispatch.engine.cluster.Delay;
import dev.dispatch.engine.cluster.InstanceSurvey;
import dev.dispatch.engine.cluster.KindPauses;
import dev.dispatch.engine.cluster.QueryGate;
import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.heap.HeapSurvey;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.OwnerClocks;
import dev.dispatch.engine.instances.Drain;
import dev.dispatch.engine.instances.Gate;
import dev.dispatch.engine.instances.GridMember;
import dev.dispatch.engine.instances.Handover;
import dev.dispatch.engine.instances.Instance;
import dev.dispatch.engine.instances.Instances;
import dev.dispatch.engine.instances.NameClaims;
import dev.dispatch.engine.instances.PermitSource;
import dev.dispatch.engine.lifecycle.MinimumInstancesLog;
import dev.dispatch.engine.lifecycle.OutageDrain;
import dev.dispatch.engine.lifecycle.Rehearsal;
import dev.dispatch.engine.lifecycle.ShutdownShield;
import dev.dispatch.engine.lifecycle.StartupLog;
import dev.dispatch.engine.lifecycle.WorkerEvents;
import dev.dispatch.engine.member.ClusterClock;
import dev.dispatch.engine.member.internals.HazelcastInternals;
import dev.dispatch.engine.member.internals.MigrationPacer;
import dev.dispatch.engine.member.tls.PasswordKey;
import dev.dispatch.engine.metrics.Meters;
import dev.dispatch.engine.metrics.TaskFailures;
import dev.dispatch.engine.model.history.FailureGroup;
import dev.dispatch.engine.model.query.NameFilter;
import dev.dispatch.engine.model.schedule.WallClock;
import dev.dispatch.engine.overview.Overview;
import dev.dispatch.engine.settings.EngineSettings;
import dev.dispatch.engine.store.CrashCheck;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.membership.Heartbeat;
import dev.dispatch.engine.store.membership.MembershipService;
import dev.dispatch.engine.store.outbox.writer.CurrentTransaction;
import dev.dispatch.engine.store.tables.KindTable;
import dev.dispatch.engine.store.tables.PauseTable;
import dev.dispatch.engine.store.tables.WorkerImport;
import dev.dispatch.engine.time.TaskThread;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.engine.turn.TurnLoop;
import dev.dispatch.engine.turn.TurnPhases;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.pool.ApplicationPool;
import dev.dispatch.engine.turn.pool.PoolGate;
import dev.dispatch.engine.turn.recurring.JobReconciler;
import dev.dispatch.hook.Program;
import dev.dispatch.hook.StoreImport;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.ProcessShutdown;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.scheduling.support.DelegatingErrorHandlingRunnable;
import org.springframework.util.function.SingletonSupplier;

/**
 * One instance of an application in its cluster. This class builds the parts of the instance, starts them and stops
 * them. Thread-safe.
 *
 * <p>Spring calls these steps, in this order:
 *
 * <ol>
 *   <li>{@link #add} for each kind, while the application creates its beans.
 *   <li>{@link #start}, before the executors and the web server of the application start, so that those can use
 *       workers.
 *   <li>{@link #takeTurnsWhenReady}, after the executors have started.
 *   <li>{@link #awaitWorkers}, before the runners of the application.
 *   <li>{@link #onReady}. Scheduled turns begin only now, because they run the code of the application.
 *   <li>{@link #announceStop}, as soon as the application begins to close.
 *   <li>{@link #endTurns}, after the web server has stopped, and while the executors that turns may use still work.
 *   <li>{@link #stop}, after those executors, because their last tasks may use workers.
 * </ol>
 *
 * <p>Nothing here handles the crash of another instance. Hazelcast then promotes the backups of the lost rosters, and
 * the {@link MembershipService} records the survivors in the store. The {@link ClusterMonitor} wakes the loops, which
 * find that this instance now owns more rosters.
 *
 * <p>The marker {@link AopInfrastructureBean} hides this bean from the application's aspects. A pointcut that matches
 * it by chance would fail the start, because Spring cannot proxy a final class.
 */
public final class Engine implements AopInfrastructureBean {

    /** How long the start waits for a permit. That is long enough to take over from instances on crashed hosts. */
    private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(20);

    /** How long the start waits for the rosters that other instances load. */
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(30);

    /** How long turns wait for the application. An {@code ApplicationRunner} may never return, or wait for a turn. */
    private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(30);

    /** How long a stopping instance tries to find out whether other instances stay. */
    private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(5);

    /** How long a stopping instance goes on taking turns while its rosters migrate. */
    private static final Duration MIGRATION_TIMEOUT = Duration.ofSeconds(30);

    /** How long turns may take to end after their interrupt. */
    private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(2);

    private static final int FORWARDING_THREADS = 2;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final ConfigurableApplicationContext application;
    private final Optional<Program> program;
    private final EngineSettings settings;
    private final MemberSetup memberSetup;
    private final WallClock clock = new WallClock(InstantSource.system());
    private final StartupLog startup = new StartupLog(Duration.ofSeconds(10));

    /** First called at the start, because the registry of meters may depend on beans that inject {@code Workers}. */
    private final Supplier<TaskFailures> failures;

    /** Starts no thread before the first follow-up. After the stop, the next owners of the rosters forward the rest. */
    private final ScheduledExecutorService forwarding = new ScheduledThreadPoolExecutor(
            FORWARDING_THREADS,
            new CustomizableThreadFactory("worker-follow-ups-"),
            new ThreadPoolExecutor.DiscardPolicy());

    /** The kinds that the application has {@linkplain #add added}, in the order of their names. */
    private final Map<String, KindClient<?>> declared = new ConcurrentSkipListMap<>();

    /** All kinds that run here, by name. Besides the declared kinds, those are the {@link ForeignKinds}. */
    private final Map<String, RunningKind> kinds = new ConcurrentHashMap<>();

    // The start sets these in this order. The first two stay empty without a store, and the last two without kinds
    private volatile Optional<WorkerStore> store = Optional.empty();
    private volatile Optional<MembershipService> membership = Optional.empty();
    private volatile @Nullable GridMember member;
    private volatile RunningKind.@Nullable Shared shared;
    private volatile Optional<ClusterMonitor> monitor = Optional.empty();
    private volatile Optional<ForeignKinds> foreignKinds = Optional.empty();

    // The join sets these
    private volatile @Nullable Overview overview;
    private volatile @Nullable TaskThread background;

    private volatile Consumer<Object> programListener = event -> {};

    private volatile boolean isRunning;
    private volatile boolean isStopped;
    private volatile boolean needsRestart;

    /** Whether the start no longer waits for the workers. */
    private volatile boolean isWaitOver;

    /** True from {@link #takeTurnsWhenReady} until {@link #endTurns}. */
    private volatile boolean mayTakeTurns;

    /** True from the join until the turns begin. Guarded by this object. */
    private boolean turnsAreWaiting;

    /**
     * Reads the settings, and starts nothing.
     *
     * @throws InvalidSettingsException if a setting is invalid
     */
    public Engine(ConfigurableApplicationContext application, LoggingSystem loggers) {
        this.application = application;
        this.program =
                Optional.ofNullable(application.getBeanProvider(Program.class).getIfAvailable());
        this.settings =
                new EngineSettings(application, program.map(Program::properties).orElse(null));
        this.memberSetup = new MemberSetup(application, settings, loggers);
        this.failures = SingletonSupplier.of(() -> new TaskFailures(Meters.of(application)));
    }

    /**
     * Adds a kind before the start. Returns the bean for its calls, which refuses them until the engine has started.
     */
    public <S> Workers<S> add(WorkerKind<S> kind) {
        KindClient<S> client = new KindClient<>(kind, clock);
        declared.put(kind.name(), client);
        return client.bean();
    }

    // ---- Start

    /**
     * Joins the cluster, and waits a limited time until the workers can be used. No scheduled turn runs yet.
     *
     * @throws StartRefusedException if the settings do not fit the store or the cluster, or the process stops meanwhile
     */
    public void start() {
        if (isStopped) {
            throw new StartRefusedException(
                    "Dispatch cannot start again after a stop of its application context; start a new process. Checkpoint and restore is not supported");
        }
        startup.during(() -> {
            openStore(settings.properties()); // on this thread, because it can create beans of the application
            ShutdownShield.start(() -> {
                try {
                    DispatchProperties properties = settings.bindAgain();
                    startMember(properties);
                    startKinds(properties);
                    joinCluster();
                } catch (RuntimeException | Error e) {
                    undoStart();
                    throw e;
                }
                isRunning = true;
                awaitWorkersOrGiveUp();
                warmUp();
                enlistJobs();
            });
        });
    }

    /**
     * Opens the store, and begins the heartbeat by which the store knows this instance. This step is first, because
     * instances can find each other through the store. A database that does not answer is tried again later.
     */
    private void openStore(DispatchProperties properties) {
        try {
            // A program names its cluster on purpose, so a new name is no sign of a renamed application
            store = WorkerStore.open(
                    properties,
                    program.isPresent() ? Map.of() : declarations(),
                    settings.usesApplicationDatabase() ? application.getBeanFactory() : null,
                    findImport(),
                    failures.get());
            if (settings.hasDefaultStore()) {
                store.ifPresent(WorkerStore::requireLasting);
            }
            if (isIsolated()) {
                store.ifPresent(WorkerStore::isolate); // it gets no member list, so it waits for no other instance
            } else if (store.isPresent()) {
                // Tests with cluster names of their own may keep the same kinds in one store
                Set<String> exclusiveKinds = settings.test().isTest() ? Set.of() : Set.copyOf(declared.keySet());
                Heartbeat heartbeat = Heartbeat.inThisProcess(
                        properties.cluster().name(),
                        exclusiveKinds,
                        settings.isCallerOnly(),
                        store.get().instanceTable());
                var service = new MembershipService(heartbeat, properties, failures.get());
                membership = Optional.of(service);
                service.reportAnswersTo(store.get().status()::onHeartbeat);
                store.get().checkRoutes(service.process(), service::lastHeartbeat);
            }
        } catch (RuntimeException e) {
            closeStore();
            ProcessShutdown.refuseStartIfInProgress();
            throw e;
        }
    }

    private Map<String, KindTable.Declaration> declarations() {
        return declared.values().stream()
                .map(KindClient::kind)
                .collect(Collectors.toMap(
                        WorkerKind::name,
                        kind -> new KindTable.Declaration(
                                kind.codec().javaType().getRawClass(), kind.isNamedAfterBean())));
    }

    @SuppressWarnings("unchecked") // the bean has the states of the kind that it names
    private <S> @Nullable WorkerImport<S> findImport() {
        StoreImport<S> source = application.getBeanProvider(StoreImport.class).getIfAvailable();
        if (source == null) {
            return null;
        }
        var kind = (WorkerKind<S>)
                Objects.requireNonNull(declared.get(source.kind())).kind();
        return new WorkerImport<>(source, kind::write, InstantSource.system());
    }

    /**
     * Starts the Hazelcast member, and claims a name. If a cluster is running, the member joins it as a lite member,
     * which reaches the rosters of the others but holds none itself. So the cluster loses nothing if one of the next
     * steps refuses the start.
     */
    private void startMember(DispatchProperties properties) {
        startup.waitsFor(
                () -> membership.filter(MembershipService::awaitsDatabase).isPresent()
                        ? "the database, where the instances find each other"
                        : "this instance to find or form the cluster "
                                + properties.cluster().name());
        PasswordKey password = new PasswordKey(properties);
        List<WorkerKind<?>> own =
                declared.values().stream().<WorkerKind<?>>map(KindClient::kind).toList();
        HazelcastInstance hazelcast = memberSetup.start(properties, password, own, membership);
        try {
            NameClaims claims = new NameClaims(
                    hazelcast,
                    password,
                    properties,
                    program.map(Program::instanceNames).orElse(List.of()));
            InstantSource clusterClock = ClusterClock.of(hazelcast, properties);
            member = new GridMember(
                    claims, clusterClock, failures.get(), this::permits, this::isIdle, this::onMemberEvent);
        } catch (RuntimeException | Error e) {
            hazelcast.shutdown();
            throw e;
        }
        member().acceptAnnouncements();
        MigrationPacer.install(hazelcast, properties.cluster().backups(), instances()::membershipView);
        membership.ifPresent(service -> service.start(hazelcast));
    }

    /**
     * With a store, an instance may act only while it has a <em>permit</em>: the member list in the store must name it.
     * So only one side of a network split goes on.
     */
    private PermitSource permits() {
        return membership.isPresent() ? membership.get().permits() : PermitSource.ALWAYS;
    }

    /**
     * Starts the turn loop of each kind, and the loop that loads and saves all kinds. They must run before rosters
     * arrive, or the turns in those rosters would be late. The {@code Workers} beans work from here on.
     */
    private void startKinds(DispatchProperties properties) {
        startup.waitsFor(() -> "the cluster to accept this instance and its kinds");
        RunningKind.Shared parts = buildSharedParts(properties);
        shared = parts;
        parts.directory().warnOfMissingKinds();
        declared.forEach((name, client) -> kinds.put(name, new RunningKind(client, parts)));
        // All kinds have their rosters at the same instances, so one monitor serves them all
        monitor = kinds.values().stream()
                .findAny()
                .map(any -> ClusterMonitor.start(
                        hazelcast(), any.replicas(), clock, failures.get().of("cluster-watch")));
        runningOwnKinds().forEach(kind -> {
            kind.open();
            kind.start(monitor.orElseThrow());
        });
        store.ifPresent(opened -> {
            monitor.ifPresent(cluster -> cluster.subscribe(opened.commitLoop()::requestReview));
            opened.start();
        });
        foreignKinds = monitor.map(cluster -> new ForeignKinds(kinds, parts, cluster));
        foreignKinds.ifPresent(ForeignKinds::start);
        logStart(properties);
    }

    private RunningKind.Shared buildSharedParts(DispatchProperties properties) {
        HazelcastInstance hazelcast = hazelcast();
        InstantSource clusterClock = member().clusterClock();
        // Without turns, the application has its connection pools to itself
        List<PoolGate> gates = settings.isCallerOnly()
                ? List.of()
                : ApplicationPool.findAll(application.getBeanFactory()).stream()
                        .map(pool -> new PoolGate(pool, clock))
                        .toList();
        KindPauses pauses = findPauses();
        new OwnerClocks(clock, clusterClock).registerAt(hazelcast);
        var rosters = new KindView<>(kinds, RunningKind::rosters);
        HeapSurvey heaps = new HeapSurvey(
                instances(), rosters, 1 + properties.cluster().backups(), CurrentTurn::bytesOfAllFollowUps);
        HeapBudget heap = new HeapBudget(heaps::measure, System::nanoTime);
        Acknowledgments acknowledgments =
                Acknowledgments.register(hazelcast, instances().process());
        Map<String, KindClient<?>> clients = new KindView<>(kinds, RunningKind::client);
        FollowUpForwarder followUps = new FollowUpForwarder(
                new FollowUpDelivery(clients::get, clock),
                this::forwardLater,
                failures.get().of("follow-ups"));
        CrashCheck crashes = membership.map(MembershipService::crashCheck).orElse(CrashCheck.NONE);
        var stored = new WorkerStore.Kinds(rosters, clients, new KindView<>(kinds, kind -> kind.keepEnded));
        store.ifPresent(opened -> opened.connect(hazelcast, instances(), acknowledgments, heap, crashes, stored));
        InstanceSurvey survey =
                new InstanceSurvey(hazelcast, this::ownDelays, this::ownFailedCalls, this::forgetOwnFailedCalls);
        return new RunningKind.Shared(
                member(),
                properties,
                clock,
                failures.get(),
                new KindClient.Context(
                        store,
                        heap,
                        acknowledgments,
                        followUps,
                        gates,
                        CurrentTransaction.mayBeReactive(application.getBeanFactory()),
                        () -> clusterKinds().values(),
                        survey::forgetFailedCalls,
                        new QueryGate()),
                pauses,
                new KindDirectory(hazelcast.getCluster(), this::isListed),
                survey,
                new WorkerEvents(application, failures.get().of("worker-events")));
    }

    /** An isolated test has no heartbeat, so it neither obeys nor changes the pauses in its store. */
    private KindPauses findPauses() {
        Optional<PauseTable> table = membership.flatMap(any -> store).map(WorkerStore::pauses);
        KindPauses pauses = new KindPauses(
                hazelcast(), member().clusterClock(), change -> table.ifPresent(stored -> stored.write(change)));
        membership.ifPresentOrElse(service -> service.keepCurrent(pauses), pauses::keepInMemory);
        return pauses;
    }

    private void logStart(DispatchProperties properties) {
        Cluster cluster = hazelcast().getCluster();
        log.info(
                "{} {} the workers of {} in the cluster {}, at {}; other instances: {}; store: {}",
                instances().self().name(),
                settings.isCallerOnly() ? "only calls" : "runs",
                String.join(", ", declared.keySet()),
                properties.cluster().name(),
                cluster.getLocalMember().getAddress(),
                cluster.getMembers().size() - 1,
                store.map(WorkerStore::place).orElse("none"));
    }

    /**
     * Announces this instance to the others. Its promotion to a data member, which brings it a share of the rosters, is
     * deferred until it {@linkplain #takeTurns takes turns}. It is promoted at once if the cluster needs it, or if a
     * program starts together with its cluster.
     */
    private void joinCluster() {
        overview = new Overview(
                hazelcast(), instances(), member().aloneCheck(), store, membership, shared().events()::publish);
        // An application may take minutes to get ready, but a program is quick. So it need not wait in a cold start
        if (program.isEmpty()
                || HazelcastInternals.ageOfCluster(hazelcast()).compareTo(MigrationPacer.COLD_START) > 0) {
            drain().deferPromotion();
        }
        member().join();
        membership.ifPresent(MembershipService::allowResets);
        startBackground();
    }

    private synchronized void startBackground() {
        background = new TaskThread("worker-schedules-", true, failures.get().of("schedules"));
        turnsAreWaiting = true;
        repeat(new MinimumInstancesLog(instances()), MinimumInstancesLog.INTERVAL);
        int minimum = shared().properties().cluster().minimumInstances();
        store.ifPresent(opened -> repeat(
                new OutageDrain(opened.status(), overview(), heap(), drain(), minimum, System::nanoTime),
                OutageDrain.INTERVAL));
    }

    /** Stops what a failed start has started. It skips the last save, which would only wait, and log an error. */
    private void undoStart() {
        leaveCluster();
        store.ifPresent(WorkerStore::abort);
        stopKinds();
        closeStore();
    }

    /**
     * Waits for the workers, but gives up without a permit, so that the web server starts and can report the reason.
     */
    private void awaitWorkersOrGiveUp() {
        try {
            awaitPermitAndLoad();
        } catch (StartRefusedException e) {
            stopInOrder();
            throw e;
        }
    }

    /**
     * Waits for the permit, for the promotion if one is due, and for the load. Returns early if the permit times out.
     */
    private void awaitPermitAndLoad() {
        startup.waitsFor(() -> {
            String reason = gate().closedReason();
            return "permission to act" + (reason == null ? "" : ". " + reason);
        });
        if (!membership.map(service -> service.awaitPermit(PERMIT_TIMEOUT)).orElse(true)) {
            return;
        }
        // Without a permit here, the database has never answered. The application then starts without its workers
        if (gate().permit().isGranted()) {
            startup.waitsFor(() -> "the cluster to give this instance its share of the workers");
            drain().awaitJoined();
            store.ifPresent(this::awaitLoaded);
        }
        isWaitOver = true;
    }

    /** Waits until all rosters are loaded, so that an {@code ApplicationRunner} finds all its workers. */
    private void awaitLoaded(WorkerStore opened) {
        startup.waitsFor(() -> "the workers to load from the store");
        opened.awaitLoaded();
        // Other instances may still load: all workers after a full stop, or their share of a new kind
        long start = System.nanoTime();
        while (System.nanoTime() - start < LOAD_TIMEOUT.toNanos()
                && mayOthersLoad(opened)
                && !kinds.values().stream().allMatch(kind -> kind.rosters().wereLoaded())) {
            // If the others cannot load all workers, they need the heap of this instance
            kinds.values().forEach(kind -> kind.onHeapShortage(drain()::allowPromotion));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    /** False if the store is away, or if this instance holds no rosters and too few others run. */
    private boolean mayOthersLoad(WorkerStore opened) {
        return (state() == Instance.State.JOINING || opened.status().isProgressing(System.nanoTime()))
                && (state() != Instance.State.DRAINED || gate().hasEnoughInstances());
    }

    /**
     * Loads the classes that turns need while this instance waits for its promotion, so that its first turns are not
     * late.
     */
    private void warmUp() {
        if (state() == Instance.State.JOINING && gate().isOpen()) {
            try {
                // Otherwise the first call would measure the heaps, and wait for the rosters that are moving
                var _ = heap().measure();
                new Rehearsal(hazelcast(), clock).run();
            } catch (RuntimeException e) {
                failures.get().of("warm-up").handleError(e);
            }
        }
    }

    /** Each {@code @Recurring} method is a worker. This step enlists those workers, and keeps them enlisted. */
    private void enlistJobs() {
        if (settings.isCallerOnly()) {
            return;
        }
        startup.waitsFor(() -> "the recurring jobs to be enlisted");
        declared.values().stream().filter(client -> client.kind().isRecurring()).forEach(jobs -> {
            Runnable reconciler = new DelegatingErrorHandlingRunnable(
                    new JobReconciler(
                            jobs.bean(),
                            jobs.kind().jobNames(),
                            shared().directory()::jobsByMember,
                            () -> Instant.ofEpochMilli(instances().clusterTime())),
                    failures.get().of("jobs"));
            if (gate().isOpen()) {
                reconciler.run(); // so that an ApplicationRunner finds the jobs
            }
            repeat(reconciler, JobReconciler.TICK);
        });
    }

    // ---- Turns

    /**
     * Lets the scheduled turns begin. Until they do, the loops handle only the messages that a caller waits for.
     *
     * @param reportsReadiness whether the application will call {@link #onReady}. Otherwise the turns begin at once
     */
    public void takeTurnsWhenReady(boolean reportsReadiness) {
        if (settings.isCallerOnly()) {
            return;
        }
        mayTakeTurns = true;
        if (background().isStopped()) {
            // Spring resumes the paused context of a test. Other tests may have changed jobs and schedules meanwhile
            startBackground();
            enlistJobs();
            ownPhases().forEach(TurnPhases::cancelStop);
            takeTurns();
        } else if (reportsReadiness) {
            var _ = background().schedule(this::onReadinessTimeout, READINESS_TIMEOUT);
        } else {
            takeTurns();
        }
    }

    /**
     * Keeps the runners of the application, and its readiness, waiting until this instance has a permit and its
     * workers.
     *
     * @throws StartRefusedException if living instances keep this one out for some minutes
     */
    public void awaitWorkers() {
        if (background != null) {
            startup.during(() -> ShutdownShield.start(() -> {
                while (!isWaitOver) {
                    awaitPermitAndLoad();
                }
            }));
        }
    }

    public void onReady() {
        if (mayTakeTurns) {
            takeTurns();
        }
    }

    private synchronized void onReadinessTimeout() {
        if (!turnsAreWaiting) {
            return;
        }
        if (!isWaitOver && !gate().permit().isGranted()) {
            // The engine itself keeps the application from getting ready
            var _ = background().schedule(this::onReadinessTimeout, READINESS_TIMEOUT);
        } else {
            log.warn(
                    "The application is not ready after {} s; turns begin all the same", READINESS_TIMEOUT.toSeconds());
            takeTurns();
        }
    }

    /** Asks for this instance's share of the rosters, and runs what is due in them. */
    private synchronized void takeTurns() {
        if (turnsAreWaiting) {
            turnsAreWaiting = false;
            drain().allowPromotion();
            runningOwnKinds().forEach(kind -> kind.takeTurns(background()));
        }
    }

    // ---- Stop

    /**
     * Tells the store and the rosters that a kill from now on is no crash. Otherwise three deploys during a long turn
     * could pause its worker as the cause of those crashes. Does not wait.
     */
    public void announceStop() {
        membership.ifPresent(MembershipService::announceStop);
        ownPhases().forEach(TurnPhases::announceStop);
    }

    /**
     * Hands the rosters over to the instances that stay, and ends the turns. The {@code Workers} beans still work
     * afterwards, and so do the messages that their callers wait for.
     */
    public void endTurns() {
        ShutdownShield.stop(() -> {
            mayTakeTurns = false;
            stopBackground();
            ownPhases().forEach(TurnPhases::beginStop);
            handOverRosters();
            ownPhases().forEach(TurnPhases::endTurns);
            awaitRunningTurns();
            ownPhases().forEach(TurnPhases::answerCallsOnly);
        });
    }

    private synchronized void stopBackground() {
        turnsAreWaiting = false;
        background().abort();
    }

    /**
     * The instance goes on taking turns while its rosters migrate, so a worker waits only for the migration of its own
     * roster. If too few instances stay, the rosters remain here until the last save.
     */
    private void handOverRosters() {
        Handover handover = member().handover();
        BooleanSupplier mayAct = () -> isMemberRunning()
                && gate().hasEnoughInstances()
                && !gate().permit().isDenied();
        if (mayAct.getAsBoolean() && await(handover.begin()::isDone, DECISION_TIMEOUT, mayAct)) {
            await(() -> !handover.isInProgress(), MIGRATION_TIMEOUT, mayAct);
        }
    }

    /**
     * Gives the running turns some time, 10 s by default, and interrupts the rest. Other instances repeat interrupted
     * turns at once.
     */
    private void awaitRunningTurns() {
        Duration timeout = settings.stopTimeout();
        // With too few instances, rosters accept no results, so the turns would be repeated anyway
        if (member().handover().drainWhile(() -> await(this::haveTurnsEnded, timeout, gate()::hasEnoughInstances))) {
            return;
        }
        log.warn(
                "Interrupting any turns that still run; {} gives them up to {} s",
                EngineSettings.STOP_TIMEOUT,
                timeout.toSeconds());
        ownPhases().forEach(TurnPhases::interruptTurns);
        if (!await(this::haveTurnsEnded, INTERRUPT_TIMEOUT, () -> true)) {
            log.warn("Some turns have not ended, or their results are not delivered; other instances repeat them");
        }
    }

    /**
     * Makes the {@code Workers} beans refuse, saves for the last time, and leaves the cluster. The engine cannot start
     * again.
     */
    public void stop() {
        ShutdownShield.stop(this::stopInOrder);
    }

    private void stopInOrder() {
        isRunning = false;
        stopBackground();
        // Spring has waited for the callers of the messages that still run, so those messages get little time
        ownPhases().forEach(TurnPhases::endTurns);
        if (!await(this::haveTurnsEnded, INTERRUPT_TIMEOUT, gate()::isOpen)) {
            ownPhases().forEach(TurnPhases::interruptTurns);
        }
        if (settings.isCallerOnly()) {
            store.ifPresent(WorkerStore::abort); // it holds no rosters, so it has nothing to save
        }
        // Tells the others that this instance leaves. If it is the last active one, it first resumes a drained instance
        member().handover().prepareLastSave();
        stopKinds();
        leaveCluster();
        // The store closes last. While this instance holds rosters, the others need its heartbeat in the store to agree
        // on a new member list
        closeStore();
    }

    /**
     * Refuses all further commands, stops the loops, and saves for the last time. Turns must have ended, because they
     * may send commands.
     */
    private void stopKinds() {
        foreignKinds.ifPresent(ForeignKinds::stop);
        kinds.values().forEach(kind -> kind.client().refuse("This instance is stopping, and accepts no more calls"));
        forwarding.shutdownNow();
        kinds.values()
                .forEach(RunningKind::stop); // waits for running commands, because the last save must contain them
        monitor.ifPresent(ClusterMonitor::stop);
        store.ifPresent(WorkerStore::stop); // the last save
        kinds.values().forEach(RunningKind::close);
    }

    /** Migrates any remaining rosters, and shuts the member down. */
    private void leaveCluster() {
        isStopped = true;
        try (GridMember leaving = member) {
            if (leaving != null) {
                leaving.announceStop();
                leaving.leave();
            }
        } catch (RuntimeException | Error e) {
            log.warn("Could not leave the cluster gracefully; this instance stops anyway", e);
        }
        Optional.ofNullable(shared).ifPresent(parts -> parts.events().close());
    }

    private void closeStore() {
        membership.ifPresent(MembershipService::stop);
        store.ifPresent(WorkerStore::close);
    }

    private boolean haveTurnsEnded() {
        return ownPhases().allMatch(TurnPhases::haveTurnsEnded);
    }

    /** Returns false after the timeout, or as soon as waiting has become useless. */
    private boolean await(BooleanSupplier condition, Duration timeout, BooleanSupplier isWorthWaiting) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (!isMemberRunning() || !isWorthWaiting.getAsBoolean() || System.nanoTime() - start > timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        return true;
    }

    // ---- Failure of this instance

    /** Passes the further events of the member to a {@link Program}. */
    void forwardEventsTo(Consumer<Object> listener) {
        programListener = listener;
    }

    /** Of all events of the member, an application learns only that it needs a restart. */
    private void onMemberEvent(Object event) {
        if (event instanceof StartRefusedException refusal) {
            // After a split, for example, another instance can have the name of this one
            log.error("{}", refusal.getMessage());
            requestRestart(refusal);
        } else if (event instanceof AvailabilityChangeEvent<?> change && change.getState() == LivenessState.BROKEN) {
            // The member has ended by itself, such as after an OutOfMemoryError. Other instances repeat its turns
            forwarding.shutdownNow();
            kinds.values()
                    .forEach(kind ->
                            kind.abort("This instance has left its cluster, and needs a restart; use another one"));
            membership.ifPresent(MembershipService::stop);
            log.error("No workers run here until the application is started again");
            requestRestart(this);
        } else {
            programListener.accept(event);
        }
    }

    private void requestRestart(Object cause) {
        needsRestart = true;
        AvailabilityChangeEvent.publish(application, cause, LivenessState.BROKEN);
    }

    // ---- What the shared parts ask about the kinds

    private Stream<RunningKind> runningOwnKinds() {
        return declared.keySet().stream().map(kinds::get).filter(Objects::nonNull);
    }

    private Stream<TurnLoop<?>> ownLoops() {
        return runningOwnKinds().map(RunningKind::loop);
    }

    private Stream<TurnPhases> ownPhases() {
        return ownLoops().map(TurnLoop::phases);
    }

    private boolean isIdle() {
        return ownLoops().allMatch(TurnLoop::isIdle);
    }

    private List<Delay> ownDelays() {
        return ownLoops().flatMap(loop -> loop.delay().stream()).toList();
    }

    private List<FailureGroup> ownFailedCalls(String name) {
        RunningKind kind = kinds.get(name);
        return kind != null && kind.hasBean() ? kind.loop().failedCalls() : List.of();
    }

    private void forgetOwnFailedCalls(String name, NameFilter workers) {
        RunningKind kind = kinds.get(name);
        if (kind != null) {
            kind.loop().forgetFailedCalls(workers.matcher());
        }
    }

    private void forwardLater(Runnable task, Duration delay) {
        var _ = forwarding.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    private boolean isListed(UUID process) {
        return membership.map(service -> service.isListed(process)).orElse(true);
    }

    // ---- For Spring's phases, the health and the console

    /** The kinds whose beans this instance has, in the order of their names. */
    public Map<String, KindClient<?>> ownKinds() {
        return Collections.unmodifiableMap(declared);
    }

    /** The kinds of all instances, in the order of their names. */
    public Map<String, KindClient<?>> clusterKinds() {
        Map<String, KindClient<?>> all = new TreeMap<>(declared);
        kinds.values().stream().filter(RunningKind::isDeployed).forEach(kind -> all.put(kind.name(), kind.client()));
        return all;
    }

    public RunningKind kind(String name) {
        return started(kinds.get(name));
    }

    public boolean isRunning() {
        return isRunning;
    }

    public boolean mayTakeTurns() {
        return mayTakeTurns;
    }

    /** Whether this instance has left its cluster, or was refused by it, while its application still runs. */
    public boolean needsRestart() {
        return needsRestart;
    }

    /** Whether this instance belongs to a test that asks for no cluster. */
    public boolean isIsolated() {
        return settings.test().isIsolated();
    }

    /** Empty without a store, and before the start. */
    public Optional<WorkerStore> store() {
        return store;
    }

    public Instances instances() {
        return member().instances();
    }

    public Overview overview() {
        return started(overview);
    }

    public InstanceSurvey survey() {
        return shared().survey();
    }

    public KindPauses pauses() {
        return shared().pauses();
    }

    GridMember member() {
        return started(member);
    }

    private HazelcastInstance hazelcast() {
        return member().hazelcast();
    }

    private boolean isMemberRunning() {
        return hazelcast().getLifecycleService().isRunning();
    }

    private Instance.State state() {
        return instances().self().state();
    }

    private Gate gate() {
        return instances().gate();
    }

    private Drain drain() {
        return member().drain();
    }

    RunningKind.Shared shared() {
        return started(shared);
    }

    private HeapBudget heap() {
        return shared().calls().heap();
    }

    private TaskThread background() {
        return started(background);
    }

    private void repeat(Runnable task, Duration pause) {
        var _ = background().repeat(task, Duration.ZERO, pause);
    }

    private static <T> T started(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException(
                    "Dispatch can be used once the application has started, such as in an ApplicationRunner");
        }
        return part;
    }
}
