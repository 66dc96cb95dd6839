package dev.dispatch.engine.spring.lifecycle;

import dev.dispatch.engine.background.Loop;
import dev.dispatch.engine.client.KindClient;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.protocol.UpdateCommand;
import dev.dispatch.engine.cluster.shards.ClusterMonitor;
import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.spring.lifecycle.KindDirectory.Description;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.settings.WorkerSettings;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves the kinds that only other instances have, as during a rolling deploy. Each instance owns a share of the shards
 * of every kind. So calls for these workers succeed only if this instance loads and saves them. Thread-safe.
 */
final class ForeignKinds {
    private static final long RETRY_MILLIS = 250;
    private static final int TIMEOUT_SECONDS = 2;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Map<String, RunningKind> kinds;
    private final RunningKind.Shared shared;
    private final KindDirectory directory;
    private final ClusterMonitor watch;
    private final Loop loop;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    /** Adds each foreign kind to {@code kinds}, where it stays until the instance stops. */
    ForeignKinds(Map<String, RunningKind> kinds, RunningKind.Shared shared, ClusterMonitor watch) {
        this.kinds = kinds;
        this.shared = shared;
        this.directory = shared.directory();
        this.watch = watch;
        this.loop = new Loop(
                "foreign-kinds",
                () -> step() ? Long.MAX_VALUE : RETRY_MILLIS,
                RETRY_MILLIS,
                shared.failures().of("foreign-kinds"));
    }

    void start() {
        watch.subscribe(this::wake);
        wake();
    }

    /** Most instances never meet a foreign kind, and so need no thread. */
    private void wake() {
        if (directory.hasForeignKinds() && isStarted.compareAndSet(false, true)) {
            loop.start();
        }
        loop.wake();
    }

    /** Returns whether nothing is left to do until the cluster changes. */
    private boolean step() {
        boolean areAllAdmitted = directory.refresh();
        Map<String, Description> deployed = directory.foreign();
        deployed.values().forEach(this::serve);
        kinds.forEach((name, kind) -> {
            if (kind.client() instanceof Client client) {
                client.isDeployed = deployed.containsKey(name);
            }
        });
        if (!areAllAdmitted) {
            return false; // an instance that is not admitted yet may have a kind that seems gone
        }
        boolean isDone = true;
        for (RunningKind kind : kinds.values()) {
            isDone &= kind.isDeployed() || release(kind);
        }
        return isDone;
    }

    private void serve(Description description) {
        RunningKind kind = kinds.get(description.name());
        if (kind == null) {
            kind = new RunningKind(new Client(description, shared.clock()), shared);
            kind.open(); // first, because other threads use the kinds in the map
            kinds.put(kind.name(), kind);
            kind.start(watch);
        }
        kind.keepEnded = Duration.ofMillis(description.keepEndedMillis());
        if (!kind.isDeployed()) {
            log.info(
                    "Only other instances have the Worker bean {}; this one keeps its share of these workers, but takes none of their turns",
                    description.name());
            kind.shards().setServed(true);
            watch.wakeLoops();
        }
    }

    /** Stops serving a kind that has left the cluster. Returns false if the store still lacks changes. */
    private boolean release(RunningKind kind) {
        if (kind.shards().isServed()) {
            if (!flush(kind.shards())) {
                return false;
            }
            log.info("No instance has the Worker bean {} any more; its workers wait", kind.name());
            kind.shards().setServed(false);
            watch.wakeLoops();
        }
        invalidate(kind.shards()); // after each change of the cluster, because shards can move here
        return true;
    }

    /**
     * Requests a save of the latest turns, and returns whether all changes are saved. It asks all shards, because some
     * may still migrate here.
     */
    private static boolean flush(Shards share) {
        if (!share.areStored()) {
            return true;
        }
        CompletableFuture.allOf(share.all().stream()
                        .map(key -> share.submit(key, new SaveCommand.QueueDeferredChanges())
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        return share
                .submit(share.all(), new SaveCommand.Summarize())
                .toCompletableFuture()
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join()
                .values()
                .stream()
                .noneMatch(shard -> shard.isLoaded() && shard.needsSave());
    }

    /**
     * Unloads the shards of this instance, so that they are loaded again if the kind returns. Another application may
     * change their rows meanwhile.
     */
    private static void invalidate(Shards share) {
        if (share.areStored()) {
            share.unloadLocal().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        }
    }

    /** Starts no more kinds. The engine stops those that run. */
    void stop() {
        loop.stop();
        loop.awaitEnd(STOP_TIMEOUT);
    }

    /** The client of a kind whose Worker bean this instance lacks. It serves the console and the outbox. */
    static final class Client extends KindClient<Object> {
        /** Whether an instance of the cluster still has the bean. */
        volatile boolean isDeployed;

        private Client(Description kind, InstantSource clock) {
            super(withoutBean(kind), clock);
        }

        private static WorkerKind<Object> withoutBean(Description kind) {
            WorkerSettings settings = WorkerSettings.of(Map.of(
                    "timeout", kind.timeoutMillis() + "ms",
                    "keep-ended", kind.keepEndedMillis() + "ms",
                    "max-messages", kind.maxMessages()));
            JsonMapper json = JsonMapper.shared();
            WorkerKind<Object> withoutBean = new WorkerKind<>(
                    kind.name(),
                    () -> {
                        throw new IllegalStateException("This instance has no Worker bean " + kind.name());
                    },
                    new StateCodec<>(json, json.constructType(Object.class)),
                    settings);
            return kind.isRecurring() ? withoutBean.asRecurring(Map.of(), 0) : withoutBean;
        }

        /**
         * A kind that has left this cluster may have moved to another application, which needs its rows of the outbox.
         */
        @Override
        public boolean isWritable() {
            return isDeployed && super.isWritable();
        }

        /** The row waits, because only the bean knows the schedule of the new state. */
        @Override
        public UpdateCommand.@Nullable UpdateWorker replacement(WorkerSnapshot worker, NewWorker row) {
            return null;
        }
    }
}
