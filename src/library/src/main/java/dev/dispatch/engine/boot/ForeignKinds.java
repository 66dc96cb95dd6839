package dev.dispatch.engine.boot;

import dev.dispatch.engine.boot.KindDirectory.Description;
import dev.dispatch.engine.cluster.ClusterMonitor;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.grid.time.Loop;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Serves the kinds that only other instances have, as during a rolling deploy. Each instance owns a share of the
 * rosters of every kind. So calls for these workers succeed only if this instance loads and saves them. Thread-safe.
 */
final class ForeignKinds {
    private static final long RETRY_MILLIS = 250;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final KindDirectory directory;
    private final ClusterMonitor watch;
    private final Function<Description, ForeignKind> starter;
    private final Optional<WorkerStore> store;
    private final Loop loop;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final Map<String, ForeignKind> kinds = new ConcurrentHashMap<>();

    /** {@code starter} is called once for each kind. */
    ForeignKinds(
            KindDirectory directory,
            ClusterMonitor watch,
            Function<Description, ForeignKind> starter,
            Optional<WorkerStore> store,
            ErrorHandler failures) {
        this.directory = directory;
        this.watch = watch;
        this.starter = starter;
        this.store = store;
        this.loop = new Loop("foreign-kinds", () -> step() ? Long.MAX_VALUE : RETRY_MILLIS, RETRY_MILLIS, failures);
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

    /** The kinds whose bean another instance has now. */
    Stream<ForeignKind> deployed() {
        return kinds.values().stream().filter(kind -> kind.isDeployed);
    }

    /** Returns whether nothing is left to do until the cluster changes. */
    private boolean step() {
        boolean areAllAdmitted = directory.refresh();
        Map<String, Description> deployed = directory.foreign();
        deployed.values().forEach(this::serve);
        kinds.forEach((name, kind) -> kind.isDeployed = deployed.containsKey(name));
        if (!areAllAdmitted) {
            return false; // an instance that is not admitted yet may have a kind that seems gone
        }
        boolean isDone = true;
        for (ForeignKind kind : kinds.values()) {
            isDone &= kind.isDeployed || release(kind);
        }
        return isDone;
    }

    private void serve(Description description) {
        ForeignKind kind = kinds.computeIfAbsent(description.name(), name -> starter.apply(description));
        Duration keepEnded = Duration.ofMillis(description.keepEndedMillis());
        store.ifPresent(opened -> opened.serve(description.name(), kind.share, kind, keepEnded));
        if (!kind.isDeployed) {
            log.info(
                    "Only other instances have the Worker bean {}; this one keeps its share of these workers, but takes none of their turns",
                    description.name());
            kind.share.setServed(true);
            watch.wakeLoops();
        }
    }

    /** Stops serving a kind that has left the cluster. Returns false if the store still lacks changes. */
    private boolean release(ForeignKind kind) {
        if (kind.share.isServed()) {
            if (!kind.flush()) {
                return false;
            }
            log.info(
                    "No instance has the Worker bean {} any more; its workers wait",
                    kind.kind().name());
            kind.share.setServed(false);
            watch.wakeLoops();
        }
        kind.invalidate(); // after each change of the cluster, because rosters can move here
        return true;
    }

    /** Starts no more kinds. The caller stops their runners. */
    void stop() {
        loop.stop();
        loop.awaitEnd(STOP_TIMEOUT);
    }
}
