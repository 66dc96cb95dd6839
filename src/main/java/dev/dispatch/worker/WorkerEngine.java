package dev.dispatch.worker;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleService;
import dev.dispatch.cluster.AloneCheck;
import dev.dispatch.cluster.Center;
import dev.dispatch.cluster.Centers;
import dev.dispatch.cluster.Drain;
import dev.dispatch.cluster.FreezeDetector;
import dev.dispatch.cluster.TaskFailures;
import dev.dispatch.cluster.member.MemberConfig;
import dev.dispatch.cluster.member.MemberConfigCustomizer;
import dev.dispatch.registry.HeapBudget;
import dev.dispatch.registry.RosterClient;
import dev.dispatch.registry.Rosters;
import dev.dispatch.registry.WorkerPager;
import dev.dispatch.registry.protocol.TaskCommand;
import dev.dispatch.roster.Task;
import dev.dispatch.roster.Tasks;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.store.TaskStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Runs a dispatch center inside of an application, for its workers. The center has a context of its own, so its beans neither replace nor use
 * those of the application.
 */
final class WorkerEngine
        implements SmartLifecycle, BeanFactoryAware, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
    /** Starts before the web server and stops after it, so requests can always use workers. */
    private static final int PHASE = DEFAULT_PHASE - 4_096;

    /** How long running turns may take when the application stops. Compose kills it after 40 s. */
    private static final Duration DRAIN = Duration.ofSeconds(10);

    /** Turns get this time to end after they are interrupted. */
    private static final Duration INTERRUPTION = Duration.ofSeconds(2);

    /** How long turns wait for the application to become ready. A runner may never return, or wait for a turn. */
    private static final Duration START = Duration.ofSeconds(30);

    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(2);
    private static final int IDLE_SECONDS = 30;
    private static final int JAVA_WITH_VIRTUAL_THREADS = 21;
    private static final Logger log = LoggerFactory.getLogger(WorkerEngine.class);

    private final Map<String, WorkerKind<?>> kinds = new ConcurrentHashMap<>();
    private final Map<String, KindWorkers<?>> workers = new ConcurrentSkipListMap<>();
    private final Map<String, RosterClient> clients = new ConcurrentHashMap<>();
    private final Map<String, ClusterRosters> access = new ConcurrentHashMap<>();
    private final Map<String, WorkerPager> pagers = new ConcurrentHashMap<>();
    private final Map<String, TurnLoop<?>> loops = new ConcurrentHashMap<>();
    private final AnnotationConfigApplicationContext center;
    private final InstantSource clock = InstantSource.system();
    private final @Nullable BeanFactory database;
    private Optional<TaskStore> store = Optional.empty();
    private final ThreadPoolTaskScheduler background = new ThreadPoolTaskScheduler();
    private boolean awaitsReadiness;
    private boolean takesTurns;
    private volatile boolean running;

    /**
     * Starts nothing yet.
     *
     * @param center has everything but {@link EmbeddedCenter}, and is not refreshed
     * @param database the application, if its database keeps the workers
     */
    WorkerEngine(AnnotationConfigApplicationContext center, @Nullable BeanFactory database) {
        this.center = center;
        this.database = database;
        center.register(EmbeddedCenter.class);
        center.registerBean(
                MemberConfigCustomizer.class,
                () -> config -> config.getMemberAttributeConfig()
                        .setAttribute(MemberConfig.KINDS, String.join("\n", kinds.keySet()))
                        .setAttribute("dispatch.store.type=application", String.valueOf(database != null)));
        // Before the center gets rosters, whose turns would be late meanwhile
        center.registerBean(SmartInitializingSingleton.class, () -> this::startKinds);
        center.addApplicationListener(event -> {
            if (event instanceof AvailabilityChangeEvent<?> change && change.getState() == LivenessState.BROKEN) {
                breakDown();
            }
        });
        background.setThreadNamePrefix("worker-schedules-");
        background.setDaemon(true);
    }

    <S> Workers<S> add(WorkerKind<S> kind) {
        kinds.put(kind.name(), kind);
        ClusterRosters rosters = new ClusterRosters();
        access.put(kind.name(), rosters);
        KindWorkers<S> added = new KindWorkers<>(kind, rosters, clock);
        workers.put(kind.name(), added);
        return added;
    }

    /** The workers of each kind. */
    Map<String, KindWorkers<?>> workers() {
        return workers;
    }

    Centers centers() {
        return center.getBean(Centers.class);
    }

    AloneCheck alone() {
        return center.getBean(AloneCheck.class);
    }

    /** Null if there is no such kind. */
    @Nullable
    WorkerPager pager(String kind) {
        return pagers.get(kind);
    }

    /** Only a {@code SpringApplication} says when it is ready. */
    @Override
    public void setBeanFactory(BeanFactory application) {
        awaitsReadiness = application.containsBean("springApplicationArguments");
    }

    @Override
    public void start() {
        try {
            center.refresh();
        } catch (RuntimeException e) {
            stopKinds(); // their threads would keep the process
            throw e;
        }
        running = true;
        store.ifPresent(this::awaitLoaded);
        background.setErrorHandler(center.getBean(TaskFailures.class).of("schedules"));
        background.initialize();
        if (awaitsReadiness) {
            var unused =
                    background.schedule(this::takeTurnsUnready, clock.instant().plus(START));
        } else {
            takeTurns();
        }
    }

    /** So that a runner of the application finds its workers, however many there are. */
    private void awaitLoaded(TaskStore opened) {
        opened.awaitLoaded();
        // After a full stop, the instance that started first loads all workers
        long start = System.nanoTime();
        while (centers().self().state() == Center.State.JOINING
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
        if (!takesTurns) {
            log.warn("The application is not ready after {} s; turns begin all the same", START.toSeconds());
            takeTurns();
        }
    }

    private synchronized void takeTurns() {
        if (running && !takesTurns) {
            takesTurns = true;
            center.getBean(Drain.class).takeWorkers();
            loops.values().forEach(TurnLoop::takeTurns);
            kinds.values().forEach(this::reviewSchedules);
        }
    }

    private void reviewSchedules(WorkerKind<?> kind) {
        RosterClient client = Objects.requireNonNull(clients.get(kind.name()));
        Cluster cluster = center.getBean(HazelcastInstance.class).getCluster();
        ScheduleReview<?> review = new ScheduleReview<>(kind, Objects.requireNonNull(access.get(kind.name())), clock);
        var unused = background.scheduleWithFixedDelay(
                () -> review.run(
                        client.rosters().all(),
                        client.centers().process(),
                        EmbeddedCenter.processes(cluster, kind.name())),
                REVIEW_INTERVAL);
    }

    /** The member has ended, such as after an {@link OutOfMemoryError}. Other instances repeat the turns that run here. */
    private void breakDown() {
        access.values()
                .forEach(rosters ->
                        rosters.refuse("This instance has left its cluster, and needs a restart; use another one"));
        loops.values().forEach(TurnLoop::drain);
        loops.values().forEach(TurnLoop::interruptTurns);
    }

    private void startKinds() {
        DispatchProperties properties = center.getBean(DispatchProperties.class);
        store = TaskStore.open(properties, database, center.getBean(TaskFailures.class));
        HeapBudget heap = HeapBudget.of(centers(), properties, clients.values());
        kinds.values().forEach(kind -> start(kind, properties, heap));
        center.getBean(Drain.class).awaitTurns(() -> loops.values().stream().allMatch(TurnLoop::isIdle));
        Map<String, Rosters> rosters = new HashMap<>();
        clients.forEach((kind, client) -> rosters.put(kind, client.rosters()));
        boolean isAwaited = properties.store().acknowledge() == DispatchProperties.Acknowledge.STORED
                || kinds.values().stream().anyMatch(kind -> kind.settings().awaitStore());
        store.ifPresent(opened -> opened.start(rosters, isAwaited));
        Cluster cluster = center.getBean(HazelcastInstance.class).getCluster();
        // Only this instance can hold the workers of a kind that the others lack
        if (cluster.getMembers().stream()
                .allMatch(other ->
                        EmbeddedCenter.missingKinds(cluster, other).findAny().isEmpty())) {
            center.getBean(Drain.class).defer();
        }
        log.info(
                "{} runs the workers of {} in the cluster {}, at {}; other instances: {}",
                centers().self().city(),
                String.join(", ", workers.keySet()),
                properties.cluster().name(),
                cluster.getLocalMember().getAddress(),
                cluster.getMembers().size() - 1);
        if (store.isEmpty()) {
            log.warn("Workers are lost when the last instance stops; dispatch.store.type=application keeps them in the "
                    + "database of the application");
        }
    }

    private void start(WorkerKind<?> kind, DispatchProperties properties, HeapBudget heap) {
        if (kind.settings().awaitStore() && store.isEmpty()) {
            throw new StartRefusedException(
                    "dispatch.workers.%s.await-store=true: needs a store; set dispatch.store.type"
                            .formatted(kind.name()));
        }
        HazelcastInstance hazelcast = center.getBean(HazelcastInstance.class);
        TaskFailures failures = center.getBean(TaskFailures.class);
        RosterClient client =
                RosterClient.ofTasks(hazelcast, centers(), kind.name(), store.isPresent(), properties, failures);
        clients.put(kind.name(), client);
        SpellingCheck.run(kind, client.rosters(), centers().processes().size() > 1, store);
        pagers.put(kind.name(), new WorkerPager(client.rosters(), client, Task.TYPE));
        BooleanSupplier isSuspended = new FreezeDetector(properties.cluster().failureDetection())
                .watch(hazelcast, client.rosters()::askOthers);
        Objects.requireNonNull(access.get(kind.name())).open(client, heap, isSuspended);
        TurnLoop<?> loop = new TurnLoop<>(
                kind,
                client,
                isSuspended,
                clock,
                threads(kind),
                new KindMetrics(failures.registry(), kind, () -> countOwn(client.rosters())),
                failures.of("workers-" + kind.name()));
        loops.put(kind.name(), loop);
        loop.start();
    }

    private static Tasks.Count countOwn(Rosters rosters) {
        return rosters
                .submit(rosters.own(), new TaskCommand.CountTasks())
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.SECONDS)
                .join()
                .values()
                .stream()
                .reduce(Tasks.Count.NONE, Tasks.Count::plus);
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

    /** Lets running turns end, interrupts the rest, saves, and leaves the cluster. Other instances repeat interrupted turns at once. */
    @Override
    public void stop() {
        synchronized (this) {
            running = false;
        }
        background.shutdown();
        loops.values().forEach(TurnLoop::drain);
        if (!awaitDrained(DRAIN)) {
            loops.values().forEach(TurnLoop::interruptTurns);
            if (!awaitDrained(INTERRUPTION)) {
                log.warn("Some turns have not ended, or their results are not delivered; other instances repeat them");
            }
        }
        stopKinds();
        center.close();
    }

    private boolean awaitDrained(Duration patience) {
        LifecycleService member = center.getBean(HazelcastInstance.class).getLifecycleService();
        long start = System.nanoTime();
        while (!loops.values().stream().allMatch(TurnLoop::isDrained)) {
            if (!member.isRunning() || System.nanoTime() - start > patience.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
        return true;
    }

    private void stopKinds() {
        // Only now, as turns may change other workers; and before the last save, which must have all that was
        // acknowledged
        access.values().forEach(rosters -> rosters.refuse("This instance is stopping, and accepts no more calls"));
        access.values().forEach(ClusterRosters::close);
        loops.values().forEach(TurnLoop::stop);
        store.ifPresent(TaskStore::stop);
        clients.values().forEach(RosterClient::close);
    }

    /** Spring's tests pause the contexts that they cache, but a center cannot start twice. */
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
