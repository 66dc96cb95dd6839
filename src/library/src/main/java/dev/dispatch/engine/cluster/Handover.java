package dev.dispatch.engine.cluster;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.background.TaskThread;
import dev.dispatch.engine.cluster.Instance.State;
import dev.dispatch.settings.DispatchProperties;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Gives the shards of a stopping instance to the instances that stay. The shutdown of the member would migrate them
 * too, but only after the turns have ended. So the instance {@linkplain Drain drains} first.
 */
public class Handover {

    /** Instances that begin to stop within this time notice each other, so they do not take each other's shards. */
    private static final Duration STEP = Duration.ofMillis(200);

    /** How long the last active instance waits for a drained one to resume. */
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(1);

    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final Drain drain;
    private final Announcements announcements;
    private final DispatchProperties.Cluster settings;

    // A reservation can wait long for a member that a split has cut off
    private final TaskThread thread;

    Handover(
            HazelcastInstance hazelcast,
            Instances instances,
            Drain drain,
            Announcements announcements,
            DispatchProperties properties,
            TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.drain = drain;
        this.announcements = announcements;
        this.settings = properties.cluster();
        this.thread = Drain.thread("handover-", failures);
    }

    /** Begins to drain this instance if enough others stay. The future is done when that is decided. */
    public Future<?> begin() {
        return thread.schedule(this::drainIfOthersStay, Duration.ZERO);
    }

    private void drainIfOthersStay() {
        if (doEnoughStay()) {
            LockSupport.parkNanos(STEP.toNanos());
            requestDrain();
        }
    }

    private boolean doEnoughStay() {
        if (instances.self().state() != State.ACTIVE || !hasActiveSuccessor()) {
            return false;
        }
        long staying =
                instances.control().reserveAndCountStaying(instances.self().id());
        return areEnough(staying, drain.dataMembers().size(), settings.backups())
                && staying >= settings.minimumInstances();
    }

    /**
     * Whether the share of each staying instance at most doubles. When a whole cluster stops, some instances get their
     * signal late. All shards together could overflow their heaps before the last save.
     */
    static boolean areEnough(long staying, int dataMembers, int backups) {
        return 2 * Math.max(staying, backups + 1L) >= dataMembers;
    }

    /** Whether shards are moving from this instance to one that stays. */
    public boolean isInProgress() {
        return drain.isRequested() && drain.holdsData() && hasActiveSuccessor();
    }

    private boolean hasActiveSuccessor() {
        return successor().filter(each -> each.state() == State.ACTIVE).isPresent();
    }

    private Optional<Instance> successor() {
        return instances.successors(instances.self().id()).stream().findFirst();
    }

    /**
     * Runs {@code wait}, and returns its result. If that takes long and this instance still has its shards, it drains
     * meanwhile, as soon as enough others are active.
     */
    public boolean drainWhile(BooleanSupplier wait) {
        Future<?> requests = thread.repeat(this::requestDrain, STEP, STEP);
        try {
            return wait.getAsBoolean();
        } finally {
            requests.cancel(false);
        }
    }

    private void requestDrain() {
        if (doEnoughStay()) {
            drain.on(new InstanceEvent.DrainRequested(true));
        }
    }

    /**
     * Announces that this instance stops, unless it is drained or draining. Such an instance announces its stop only
     * after its last save. That save needs the shards of the others, and the last active instance {@linkplain #leave
     * waits} for the announcement.
     */
    void announceStop() {
        drain.forbidPromotion();
        State state = instances.self().state();
        if (state != State.DRAINING && state != State.DRAINED) {
            instances.self().become(State.LEAVING);
        }
    }

    /**
     * Must be called right before the last save. An active instance {@linkplain #leave leaves} now, while it still
     * saves.
     */
    public void prepareLastSave() {
        announceStop();
        if (instances.self().state() == State.LEAVING) {
            leave();
        }
    }

    /**
     * Announces that this instance leaves. The last active instance resumes a drained one and waits for it. Otherwise
     * the workers would end here.
     */
    void leave() {
        instances.self().become(State.LEAVING);
        if (hazelcast.getLifecycleService().isRunning() && !drain.holdsData()) {
            // A lite member shuts down at once. Without its last status, the others would take it for lost
            instances
                    .status(instances.self().id())
                    .ifPresent(status -> announcements.deliver(status, ANNOUNCEMENT_TIMEOUT));
        }
        long start = System.nanoTime();
        while (hazelcast.getLifecycleService().isRunning()
                && drain.holdsData()
                && System.nanoTime() - start < SUCCESSOR_TIMEOUT.toNanos()) {
            Optional<Instance> successor = successor();
            if (successor.isEmpty() || successor.get().state() == State.ACTIVE) {
                return;
            }
            instances.control().setDrained(successor.get(), false);
            LockSupport.parkNanos(STEP.toNanos());
        }
    }

    void abort() {
        thread.abort();
    }
}
