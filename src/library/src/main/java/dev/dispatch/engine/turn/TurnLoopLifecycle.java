package dev.dispatch.engine.turn;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.ClusterMonitor;
import dev.dispatch.engine.cluster.ReplicatingClient;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.mailbox.StoredKeys;
import dev.dispatch.engine.model.value.RosterCount;
import dev.dispatch.engine.turn.deploy.ScheduleReview;
import dev.dispatch.engine.turn.limits.RateLimit;
import dev.dispatch.engine.turn.observation.KindMetrics;
import dev.dispatch.engine.turn.observation.RosterEventListener;
import dev.dispatch.engine.turn.pool.PoolGate;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.time.TaskThread;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.util.ErrorHandler;

/**
 * Starts and stops the turns of one kind at this instance. It assembles the {@link TurnLoop}, which does the work.
 * Thread-safe.
 */
public final class TurnLoopLifecycle<S> {
    /** The name of the Hazelcast map in which the instances share their {@link RateLimit}. */
    public static final String RATES = "rates";

    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(2);
    private static final int IDLE_SECONDS = 30;
    private static final int JAVA_WITH_VIRTUAL_THREADS = 21;

    /**
     * The parts of an instance that the runners of all kinds share.
     *
     * @param committer null without a store
     * @param pools a gate for each connection pool of the application
     * @param clusterClock the time on which all instances agree
     * @param keys null without a store
     */
    public record Context(
            HazelcastInstance member,
            @Nullable Committer committer,
            List<PoolGate> pools,
            InstantSource clock,
            InstantSource clusterClock,
            TaskFailures failures,
            @Nullable StoredKeys keys,
            RosterEventListener events) {}

    private final WorkerKind<S> kind;
    private final ReplicatingClient client;
    private final Context context;
    private final KindMetrics metrics;
    private final Executor executor;
    private final TurnLoop<S> loop;

    /**
     * Starts nothing yet.
     *
     * @throws StartRefusedException if the settings of the kind do not fit this instance
     */
    public TurnLoopLifecycle(WorkerKind<S> kind, ReplicatingClient client, Context context) {
        if (kind.settings().awaitStore() && context.committer() == null) {
            throw new StartRefusedException(
                    "dispatch.workers.%s.await-store=true: needs a store; set dispatch.store.type"
                            .formatted(kind.name()));
        }
        this.kind = kind;
        this.client = client;
        this.context = context;
        this.metrics = new KindMetrics(
                context.failures().meters(),
                kind.name(),
                kind.isRecurring(),
                kind.receives(),
                () -> countOwnWorkers(client));

        this.executor = newExecutor(kind);
        ErrorHandler errors = context.failures().of("workers-" + kind.name());
        double perSecond = kind.settings().rate();
        RateLimit<RunningTurn<?>> rate = Double.isInfinite(perSecond)
                ? null
                : new RateLimit<>(
                        kind.name(),
                        perSecond,
                        context.member().getMap(RATES),
                        context.clusterClock(),
                        executor,
                        errors);
        this.loop = new TurnLoop<>(
                kind,
                client,
                context.committer(),
                context.clock(),
                executor,
                context.pools(),
                rate,
                metrics,
                errors,
                context.keys(),
                context.events());
    }

    /** Begins to maintain the rosters that this instance owns, but takes no turns yet. */
    public void start(ClusterMonitor monitor) {
        monitor.subscribe(loop::noticeChange);
        loop.start();
    }

    public TurnLoop<S> loop() {
        return loop;
    }

    /**
     * Begins to take turns, and to apply schedules that a deploy has changed.
     *
     * @param rosters the path of calls, by which the changed schedules are applied
     * @param processes the processes of the instances that have this kind, the youngest last
     */
    public void takeTurns(RosterClient rosters, TaskThread background, Supplier<List<UUID>> processes) {
        loop.takeTurns();
        ScheduleReview<S> review = new ScheduleReview<>(kind, rosters, context.clock());
        // A review reads all workers. After a join, the turns of the arriving rosters come first
        Duration delay = processes.get().size() > 1 ? REVIEW_INTERVAL : Duration.ZERO;
        var unused = background.repeat(
                () -> review.run(client.keys(), client.instances().process(), processes.get()), delay, REVIEW_INTERVAL);
    }

    /** See {@link KindMetrics#lateness}. */
    public Duration lateness() {
        return metrics.lateness();
    }

    /** Ends the thread of the loop, and each thread of turns as soon as it is idle. */
    public void stop() {
        loop.stop();
        if (executor instanceof ThreadPoolExecutor pool) {
            // A shutdown would reject a task from the last step of the loop
            pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        }
    }

    private static RosterCount countOwnWorkers(ReplicatingClient client) {
        return client
                .rosters()
                .submit(client.rosters().own(), new WorkerCommand.CountWorkers())
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.SECONDS)
                .join()
                .values()
                .stream()
                .reduce(RosterCount.NONE, RosterCount::plus);
    }

    private static Executor newExecutor(WorkerKind<?> kind) {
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
}
