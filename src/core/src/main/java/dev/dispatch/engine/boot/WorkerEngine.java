package dev.dispatch.engine.boot;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleService;
import dev.dispatch.engine.boot.KindDirectory.Description;
import dev.dispatch.engine.cluster.AloneCheck;
import dev.dispatch.engine.cluster.Drain;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.TaskFailures;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.cluster.member.MemberReset;
import dev.dispatch.engine.membership.MembershipService;
import dev.dispatch.engine.membership.Overview;
import dev.dispatch.engine.pool.ApplicationPool;
import dev.dispatch.engine.pool.PoolGate;
import dev.dispatch.engine.registry.ClusterWatch;
import dev.dispatch.engine.registry.HeapBudget;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.save.StoreStatus;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.turn.KindRunner;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Runs the workers of an application. The engine has a context of its own, so its beans neither replace nor use
 * those of the application.
 */
final class WorkerEngine
        implements SmartLifecycle,
                BeanFactoryAware,
                ApplicationRunner,
                Ordered,
                ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
    /** Starts before the web server and stops after it, so requests can always use workers. */
    private static final int PHASE = DEFAULT_PHASE - 4_096;

    /** How long running turns may take when the application stops, unless it has set a timeout for that. */
    private static final Duration DRAIN = Duration.ofSeconds(10);

    /** How long a stopping instance takes turns while its rosters move away. */
    private static final Duration MOVE = Duration.ofSeconds(8);

    /** Rosters that begin to move later do so without turns, so that the stop ends in time. */
    private static final Duration MOVE_BEGINS = Duration.ofSeconds(2);

    /** Turns get this time to end after they are interrupted. */
    private static final Duration INTERRUPTION = Duration.ofSeconds(2);

    /** How long turns wait for the application to become ready. A runner may never return, or wait for a turn. */
    private static final Duration START = Duration.ofSeconds(30);

    /** Enough to take over from instances that have crashed elsewhere. Afterwards the web server starts, and can say what is wrong. */
    private static final Duration ADMISSION = Duration.ofSeconds(20);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Map<String, KindRunner<?>> kinds = new ConcurrentSkipListMap<>();
    private final Map<String, RosterClient> clients = new ConcurrentHashMap<>();
    private final AnnotationConfigApplicationContext context;
    private final InstantSource clock = InstantSource.system();
    private final @Nullable BeanFactory database;
    private volatile Optional<WorkerStore> store = Optional.empty();
    /** Empty without a store, and in an isolated test. */
    private volatile Optional<MembershipService> membership = Optional.empty();

    private final ThreadPoolTaskScheduler background = new ThreadPoolTaskScheduler();

    /** Empty without kinds, and before the start. */
    private volatile Optional<ClusterWatch> watch = Optional.empty();

    /** Empty without kinds, and before the start. */
    private volatile Optional<ForeignKinds> foreign = Optional.empty();

    private @Nullable ConfigurableListableBeanFactory application;
    private boolean awaitsReadiness;
    private volatile boolean isAdmitted;
    private boolean takesTurns;
    private volatile boolean running;

    /**
     * Starts nothing yet.
     *
     * @param context has everything but {@link EmbeddedInstance}, and is not refreshed
     * @param database the application, if its database keeps the workers
     * @param isTest whether other clusters may keep the same kinds in the store, as tests with names of their own do
     */
    WorkerEngine(AnnotationConfigApplicationContext context, @Nullable BeanFactory database, boolean isTest) {
        this.context = context;
        this.database = database;
        context.register(EmbeddedInstance.class);
        context.registerBean(
                MemberConfigCustomizer.class,
                () -> config -> config.getMemberAttributeConfig()
                        .setAttribute(MemberConfig.KINDS, String.join("\n", kinds.keySet()))
                        .setAttribute("dispatch.store.type=application", String.valueOf(database != null)));
        // Before the member, which needs the rows of the others
        context.registerBean(MembershipService.class, () -> openStore(isTest ? Set.of() : kinds.keySet()));
        context.registerBean(
                Overview.class,
                () -> new Overview(context.getBean(HazelcastInstance.class), instances(), alone(), store, membership));
        // A reservation must not wait for a lost backup
        context.registerBean(
                "rates",
                MemberConfigCustomizer.class,
                () -> config -> config.addMapConfig(
                        new MapConfig(KindRunner.RATES).setBackupCount(0).setAsyncBackupCount(1)));
        // Before this instance gets rosters, whose turns would be late meanwhile
        context.registerBean(SmartInitializingSingleton.class, () -> this::startKinds);
        context.addApplicationListener(event -> {
            if (event instanceof AvailabilityChangeEvent<?> change && change.getState() == LivenessState.BROKEN) {
                breakDown();
            }
        });
        background.setThreadNamePrefix("worker-schedules-");
        background.setDaemon(true);
    }

    <S> Workers<S> add(WorkerKind<S> kind) {
        KindRunner<S> runner = new KindRunner<>(kind, clock);
        kinds.put(kind.name(), runner);
        return runner.workers();
    }

    /** The kinds whose beans this instance has, in the order of their names. */
    Map<String, KindRunner<?>> kinds() {
        return kinds;
    }

    /** The kinds of all instances, in the order of their names. */
    Map<String, KindRunner<?>> clusterKinds() {
        Map<String, KindRunner<?>> all = new TreeMap<>(kinds);
        foreign.stream()
                .flatMap(ForeignKinds::deployed)
                .forEach(runner -> all.put(runner.kind().name(), runner));
        return all;
    }

    /** The rosters of a kind whose owners lack its bean, each with the name of its owner. */
    Map<Integer, String> strandedRosters(String kind) {
        Rosters rosters = Objects.requireNonNull(clients.get(kind)).rosters();
        return rosters.all().stream()
                .filter(key -> rosters.owner(key)
                        .filter(owner -> !EmbeddedInstance.kinds(owner).contains(kind))
                        .isPresent())
                .collect(Collectors.toMap(key -> key, rosters::cityOf));
    }

    private Stream<KindRunner<?>> runners() {
        return Stream.concat(kinds.values().stream(), foreign.stream().flatMap(ForeignKinds::all));
    }

    Optional<WorkerStore> store() {
        return store;
    }

    Instances instances() {
        return context.getBean(Instances.class);
    }

    /** Empty without a store, and before the start. */
    Optional<StoreStatus> storeStatus() {
        return store.map(WorkerStore::status);
    }

    Overview overview() {
        return context.getBean(Overview.class);
    }

    AloneCheck alone() {
        return context.getBean(AloneCheck.class);
    }

    /** Only a {@code SpringApplication} says when it is ready. */
    @Override
    public void setBeanFactory(BeanFactory application) {
        this.application = (ConfigurableListableBeanFactory) application;
        awaitsReadiness = application.containsBean("springApplicationArguments");
    }

    @Override
    public void start() {
        try {
            context.refresh();
        } catch (RuntimeException e) {
            stopKinds(); // their threads would keep the process
            closeStore();
            throw e;
        }
        running = true;
        membership.ifPresent(MembershipService::allowResets);
        try {
            isAdmitted = awaitAdmission();
        } catch (StartRefusedException e) {
            stop();
            throw e;
        }
        background.setErrorHandler(context.getBean(TaskFailures.class).of("schedules"));
        background.initialize();
        if (awaitsReadiness) {
            var unused =
                    background.schedule(this::takeTurnsUnready, clock.instant().plus(START));
        } else {
            takeTurns();
        }
    }

    /** Returns false if this instance may not act yet, as it cannot join those that do. */
    private boolean awaitAdmission() {
        if (!membership.map(each -> each.awaitPermit(ADMISSION)).orElse(true)) {
            return false;
        }
        if (instances().gate().permit().isGranted()) { // else the database has never answered
            context.getBean(Drain.class).awaitJoined();
            store.ifPresent(this::awaitLoaded);
        }
        return true;
    }

    /** The first runner. Until this instance is admitted, the application is not ready, and its runners wait. */
    @Override
    public void run(ApplicationArguments arguments) {
        while (!isAdmitted) {
            isAdmitted = awaitAdmission();
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** So that a runner of the application finds its workers, however many there are. */
    private void awaitLoaded(WorkerStore opened) {
        opened.awaitLoaded();
        // Other instances may still load: all workers after a full stop, or their share of a new kind
        long start = System.nanoTime();
        while ((instances().self().state() == Instance.State.JOINING
                        || opened.status().isProgressing(System.nanoTime()))
                && System.nanoTime() - start < START.toNanos()
                && !clients.values().stream()
                        .allMatch(client -> client.rosters().wereLoaded())) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
            takeTurns();
        }
    }

    private synchronized void takeTurnsUnready() {
        if (!isAdmitted && running && !instances().gate().permit().isGranted()) {
            var unused =
                    background.schedule(this::takeTurnsUnready, clock.instant().plus(START));
        } else if (!takesTurns) {
            log.warn("The application is not ready after {} s; turns begin all the same", START.toSeconds());
            takeTurns();
        }
    }

    private synchronized void takeTurns() {
        if (running && !takesTurns) {
            takesTurns = true;
            context.getBean(Drain.class).takeWorkers();
            Cluster cluster = context.getBean(HazelcastInstance.class).getCluster();
            kinds.forEach((name, kind) -> kind.takeTurns(background, () -> EmbeddedInstance.processes(cluster, name)));
        }
    }

    /** The member has ended, such as after an {@link OutOfMemoryError}. Other instances repeat the turns that run here. */
    private void breakDown() {
        runners().forEach(kind -> {
            kind.refuse("This instance has left its cluster, and needs a restart; use another one");
            kind.endTurns();
            kind.interruptTurns();
        });
        membership.ifPresent(MembershipService::stop);
    }

    /** Opens the store, if there is one. An isolated test gets no member list, so it waits for no other instance. */
    private @Nullable MembershipService openStore(Set<String> ownKinds) {
        DispatchProperties properties = context.getBean(DispatchProperties.class);
        TaskFailures failures = context.getBean(TaskFailures.class);
        store = WorkerStore.open(properties, database, failures);
        store.filter(opened -> context.containsBean(TestIsolation.MEMBER)).ifPresent(WorkerStore::isolate);
        membership = store.filter(opened -> !context.containsBean(TestIsolation.MEMBER))
                .map(opened -> new MembershipService(opened.instances(), properties, Set.copyOf(ownKinds), failures));
        return membership.orElse(null);
    }

    private void startKinds() {
        DispatchProperties properties = context.getBean(DispatchProperties.class);
        membership
                .map(each -> each.start(context.getBean(HazelcastInstance.class), context.getBean(MemberReset.class)))
                .ifPresent(instances().gate()::setPermitSource);
        HeapBudget heap = HeapBudget.of(instances(), properties, clients.values());
        List<PoolGate> gates = ApplicationPool.findAll(Objects.requireNonNull(application)).stream()
                .map(pool -> new PoolGate(pool, clock))
                .toList();
        HazelcastInstance member = context.getBean(HazelcastInstance.class);
        TaskFailures failures = context.getBean(TaskFailures.class);
        kinds.forEach((kind, runner) ->
                clients.put(kind, runner.connect(member, instances(), store.isPresent(), properties, failures)));
        kinds.forEach((kind, runner) -> runner.checkSpelling(Objects.requireNonNull(clients.get(kind)), store));
        store.ifPresent(opened -> opened.connect(member, instances()));
        watch = clients.values().stream()
                .findAny()
                .map(any -> ClusterWatch.start(member, any, clock, failures.of("cluster-watch")));
        InstantSource clusterClock = context.getBean("clusterClock", InstantSource.class);
        kinds.forEach((kind, runner) -> runner.start(
                member,
                Objects.requireNonNull(clients.get(kind)),
                watch.orElseThrow(),
                heap,
                store,
                gates,
                clusterClock,
                failures));
        context.getBean(Drain.class).awaitTurns(() -> kinds.values().stream().allMatch(KindRunner::isIdle));
        StoredKinds stored = new StoredKinds();
        kinds.values().forEach(runner -> stored.put(Description.of(runner.kind()), runner.relayed()));
        store.ifPresent(opened -> watch.ifPresent(cluster -> cluster.subscribe(opened.committer()::noticeChange)));
        store.ifPresent(stored::start);
        KindDirectory directory = new KindDirectory(
                member,
                instances(),
                kinds.values().stream()
                        .map(runner -> Description.of(runner.kind()))
                        .toList());
        Function<Description, ForeignKind> starter = description -> {
            ForeignKind kind = new ForeignKind(description, clock);
            RosterClient client = clients.computeIfAbsent(
                    description.name(),
                    name -> kind.runner.connect(member, instances(), store.isPresent(), properties, failures));
            // Without turns, a runner needs no pool
            kind.runner.start(member, client, watch.orElseThrow(), heap, store, List.of(), clusterClock, failures);
            return kind;
        };
        foreign = watch.map(
                started -> new ForeignKinds(directory, started, starter, stored, failures.of("foreign-kinds")));
        foreign.ifPresent(ForeignKinds::start);
        context.getBean(Drain.class).defer();
        logStart(member.getCluster(), properties);
    }

    private void logStart(Cluster cluster, DispatchProperties properties) {
        log.info(
                "{} runs the workers of {} in the cluster {}, at {}; other instances: {}; store: {}",
                instances().self().city(),
                String.join(", ", kinds.keySet()),
                properties.cluster().name(),
                cluster.getLocalMember().getAddress(),
                cluster.getMembers().size() - 1,
                store.map(WorkerStore::place).orElse("none"));
        if (store.isEmpty() && !context.containsBean(TestIsolation.MEMBER)) {
            log.warn("Workers are lost when the last instance stops; dispatch.store.type=application keeps them in the "
                    + "database of the application");
        }
    }

    /**
     * Lets running turns end, interrupts the rest, saves, and leaves the cluster. If turns take long, the other workers move away meanwhile.
     * Other instances repeat interrupted turns at once.
     */
    @Override
    public void stop() {
        synchronized (this) {
            running = false;
        }
        background.shutdown();
        kinds.values().forEach(KindRunner::endTurns);
        String setting = "spring.lifecycle.timeout-per-shutdown-phase";
        Duration timeout = WorkersAutoConfiguration.bind(context.getEnvironment(), setting, Duration.class)
                .orElse(DRAIN);

        Drain drain = context.getBean(Drain.class);
        if (!drain.drainWhile(() -> awaitTurnsEnded(timeout, drain))) {
            log.warn("Interrupting any turns that still run; {} gives them up to {} s", setting, timeout.toSeconds());
            kinds.values().forEach(KindRunner::interruptTurns);
            if (!await(this::haveTurnsEnded, INTERRUPTION, () -> true)) {
                log.warn("Some turns have not ended, or their results are not delivered; other instances repeat them");
            }
        }
        drain.handOver(); // while this instance still saves
        stopKinds();
        context.close();
        closeStore();
    }

    /** Rosters move one after the other. Those that are still here get their turns, which would else be late by the time of all moves. */
    private boolean awaitTurnsEnded(Duration timeout, Drain drain) {
        // Too few instances accept no result, so the turns would be repeated anyway
        BooleanSupplier isUseful = instances().gate()::hasEnoughInstances;
        Duration first = timeout.compareTo(MOVE_BEGINS) < 0 ? timeout : MOVE_BEGINS;
        if (!await(() -> haveTurnsEnded() || drain.isMoving(), first, isUseful)) {
            return await(this::haveTurnsEnded, timeout.minus(first), isUseful);
        }
        if (!haveTurnsEnded()) {
            kinds.values().forEach(KindRunner::resumeTurns);
            await(() -> !drain.isMoving(), MOVE, isUseful);
            kinds.values().forEach(KindRunner::endTurns);
        }
        return await(this::haveTurnsEnded, timeout, isUseful);
    }

    private boolean haveTurnsEnded() {
        return kinds.values().stream().allMatch(KindRunner::haveTurnsEnded);
    }

    private boolean await(BooleanSupplier condition, Duration patience, BooleanSupplier isUseful) {
        LifecycleService member = context.getBean(HazelcastInstance.class).getLifecycleService();
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (!member.isRunning() || !isUseful.getAsBoolean() || System.nanoTime() - start > patience.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
        return true;
    }

    private void stopKinds() {
        foreign.ifPresent(ForeignKinds::stop);
        // Only now, as turns may change other workers; and before the last save, which must have all that was
        // acknowledged
        runners().forEach(kind -> kind.refuse("This instance is stopping, and accepts no more calls"));
        runners().forEach(KindRunner::stop);
        watch.ifPresent(ClusterWatch::stop);
        store.ifPresent(WorkerStore::stop);
        clients.values().forEach(RosterClient::close);
    }

    /** Must follow the shutdown of the member. Until then this instance holds data, so each new member list needs its report. */
    private void closeStore() {
        membership.ifPresent(MembershipService::stop);
        store.ifPresent(WorkerStore::close);
    }

    /** Spring's tests pause the contexts that they cache, but the engine cannot start twice. */
    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
