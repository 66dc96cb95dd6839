package dev.dispatch.engine.boot;

import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.membership.MembershipService;
import dev.dispatch.grid.cluster.Drain;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Holds back the start of the application until this instance may act, has joined, and finds its stored workers.
 * Thread-safe.
 */
final class StartupBarrier {

    /** Long enough to take over from instances that have crashed on other hosts. */
    private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(20);

    /** How long to wait for the rosters that other instances load. */
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(30);

    private volatile boolean isPassed;

    private final Instances instances;
    private final Drain drain;
    private final RunningKinds kinds;
    private final Optional<WorkerStore> store;
    private final Optional<MembershipService> membership;
    private final StartupLog startup;

    StartupBarrier(
            Instances instances,
            Drain drain,
            RunningKinds kinds,
            Optional<WorkerStore> store,
            Optional<MembershipService> membership,
            StartupLog startup) {
        this.instances = instances;
        this.drain = drain;
        this.kinds = kinds;
        this.store = store;
        this.membership = membership;
        this.startup = startup;
    }

    /**
     * Waits at the barrier, but gives up if this instance gets no permit in time.
     *
     * @throws StartRefusedException if the application stops meanwhile, or the cluster refuses this instance
     */
    void tryPass() {
        startup.waitsFor(() -> {
            String reason = instances.gate().closedReason();
            return "permission to act" + (reason == null ? "" : ". " + reason);
        });
        if (!membership.map(each -> each.awaitPermit(PERMIT_TIMEOUT)).orElse(true)) {
            return;
        }
        // Without a permit, the database has never answered. The application then starts without its workers
        if (instances.gate().permit().isGranted()) {
            startup.waitsFor(() -> "the cluster to give this instance its share of the workers");
            drain.awaitJoined();
            store.ifPresent(this::awaitLoaded);
        }
        isPassed = true;
    }

    /** Like {@link #tryPass}, without a time limit. */
    void pass() {
        while (!isPassed) {
            tryPass();
        }
    }

    /** Whether the start is held back because this instance has no permit. */
    boolean awaitsPermit() {
        return !isPassed && !instances.gate().permit().isGranted();
    }

    /** Waits until the rosters are loaded, so that an {@code ApplicationRunner} finds all its workers. */
    private void awaitLoaded(WorkerStore opened) {
        startup.waitsFor(() -> "the workers to load from the store");
        opened.awaitLoaded();
        // Other instances may still load: all workers after a full stop, or their share of a new kind
        long start = System.nanoTime();
        while ((instances.self().state() == Instance.State.JOINING
                        || opened.status().isProgressing(System.nanoTime()))
                && System.nanoTime() - start < LOAD_TIMEOUT.toNanos()
                && (instances.self().state() != Instance.State.DRAINED
                        || instances.gate().hasEnoughInstances())
                && !kinds.wereLoaded()) {
            kinds.onHeapShortage(drain::allowPromotion); // the others need the heap of this instance
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }
}
