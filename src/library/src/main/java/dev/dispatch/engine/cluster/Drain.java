package dev.dispatch.engine.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.background.TaskThread;
import dev.dispatch.engine.cluster.Instance.State;
import dev.dispatch.engine.cluster.member.internals.MemberPromotion;
import dev.dispatch.engine.cluster.member.internals.MemberReset;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.ProcessShutdown;
import dev.dispatch.settings.StartRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Moves this instance between the two roles of a Hazelcast member. A data member holds shards. A lite member holds
 * none, but can call those of the others.
 *
 * <p>A drain demotes the instance to a lite member, and a resume promotes it again. A drained instance does not resume
 * by itself when it loses the others. Otherwise a machine that is disconnected for maintenance would run all stored
 * workers a second time. But if the last active instance stops gracefully, it resumes a drained one.
 *
 * <p>An instance also stays a lite member while its application starts, unless the others need it. With a member list,
 * each promotion needs a permit.
 *
 * <p>A caller-only instance is drained from its start, and is never promoted.
 */
public class Drain {
    private static final Duration STEP = Duration.ofMillis(200);

    /** How long a start waits for its promotion. */
    private static final Duration PROMOTION_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration POLL = Duration.ofMillis(2);

    private static final Logger log = LoggerFactory.getLogger(Drain.class);

    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final NameClaims claims;
    private final BooleanSupplier isIdle;
    private final ApplicationEventPublisher events;
    private final int backups;
    private final TaskThread thread;
    // Promotions have their own thread, because a step can wait long for a member that a split has cut off
    private final TaskThread promotions;
    private @Nullable Future<?> steps;
    private boolean isTemporary;
    private volatile boolean requested;
    private volatile boolean isDeferred;
    private volatile boolean isPromotionForbidden;
    private volatile @Nullable StartRefusedException refusal;

    Drain(
            HazelcastInstance hazelcast,
            Instances instances,
            NameClaims claims,
            BooleanSupplier isIdle,
            ApplicationEventPublisher events,
            DispatchProperties properties,
            TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.claims = claims;
        this.isIdle = isIdle;
        this.events = events;
        this.backups = properties.cluster().backups();
        this.thread = thread("drain-", failures);
        this.promotions = thread("promotion-", failures);
    }

    static TaskThread thread(String name, TaskFailures failures) {
        return new TaskThread(name, true, failures.of("drain"));
    }

    /**
     * Leaves the workers to the other instances until {@link #allowPromotion}, unless they need this one. Must be
     * called before the join.
     */
    public void deferPromotion() {
        isDeferred = true;
    }

    public void allowPromotion() {
        isDeferred = false;
        thread.execute(this::step);
    }

    /** Keeps a lite member from taking shards, because it will take no turns. */
    void forbidPromotion() {
        isPromotionForbidden = true;
    }

    boolean isRequested() {
        return requested;
    }

    /** Makes this instance a data member: now, or when it has its permit and is no longer deferred. */
    void join() {
        if (instances.isCallerOnly(instances.self().id())) {
            forbidPromotion();
            instances.self().become(State.DRAINED);
        } else if (MemberReset.isEnabled(hazelcast.getConfig())) {
            instances.self().become(State.JOINING);
            instances.gate().permits().subscribe(this::wake);
            wake();
        } else if (mayStayLite()) {
            instances.self().become(State.JOINING);
            beginSteps();
        } else {
            MemberPromotion.promote(hazelcast);
            if (dataMembers().size() == 1) {
                claims.renew(instances.self()); // the claim is gone if the others were lost during the start
            }
        }
    }

    /**
     * Waits for the promotion of this starting instance. Returns at once if it has no permit, or if the others can do
     * without it.
     *
     * @throws StartRefusedException if an instance that has started at the same time has its name, or another password
     */
    public void awaitJoined() {
        long start = System.nanoTime();
        while (instances.self().state() == State.JOINING
                && shouldHoldData()
                && hazelcast.getLifecycleService().isRunning()
                && System.nanoTime() - start < PROMOTION_TIMEOUT.toNanos()) {
            ProcessShutdown.refuseStartIfInProgress();
            LockSupport.parkNanos(POLL.toNanos());
        }
        StartRefusedException refused = refusal;
        if (refused != null) {
            throw refused;
        }
    }

    /** Reacts to a new permit or a reset. Does not block. */
    void wake() {
        promotions.execute(() -> {
            if (!holdsData() && !isPromotionForbidden) {
                beginSteps();
                MemberPromotion.promote(hazelcast, this::shouldHoldData);
                thread.execute(this::step);
            }
        });
    }

    private boolean shouldHoldData() {
        return instances.gate().permit().isGranted()
                && !isPromotionForbidden
                && switch (instances.self().state()) {
                    case JOINING, ACTIVE -> !mayStayLite();
                    case DRAINED -> !requested;
                    default -> false;
                };
    }

    /**
     * Whether the others can do without this starting instance. They need it if they have too few members for their
     * backups, because one crash would then lose acknowledged changes.
     */
    private boolean mayStayLite() {
        return isDeferred
                && !holdsData()
                && instances.gate().hasEnoughInstances()
                && dataMembers().size() > backups;
    }

    synchronized void on(InstanceEvent.DrainRequested request) {
        requested = request.drain();
        isTemporary = false;
        if (!request.drain()) {
            isDeferred = false;
        }
        beginSteps();
    }

    /**
     * Begins a drain that this instance has decided on. Returns false if the instance is not active or is needed, or if
     * somebody has asked for a drain.
     */
    public boolean drainTemporarily() {
        if (requested
                || instances.self().state() != State.ACTIVE
                || !instances.control().reserveDrain(instances.self().id())) {
            return false;
        }
        synchronized (this) {
            isTemporary = !requested;
            requested = true;
            beginSteps();
            return isTemporary;
        }
    }

    /** Undoes {@link #drainTemporarily}, unless an operator has asked for a drain since. */
    public synchronized void endTemporaryDrain() {
        if (isTemporary) {
            on(new InstanceEvent.DrainRequested(false));
        }
    }

    private synchronized void beginSteps() {
        if (steps == null) {
            steps = thread.repeat(this::step, Duration.ZERO, STEP);
        }
    }

    private synchronized void endSteps(LocalInstance self) {
        if (steps != null && self.state() == State.ACTIVE && !requested && holdsData()) {
            steps.cancel(false);
            steps = null;
        }
    }

    /** Moves towards the requested state. The next step repeats what has failed. */
    private void step() {
        LocalInstance self = instances.self();
        if (!hazelcast.getLifecycleService().isRunning() || self.state() == State.LEAVING) {
            return;
        }
        if (!holdsData()) {
            self.onReset(); // the last step can have ended after a reset
        }
        if (self.state() == State.JOINING && shouldHoldData() && promote(self)) {
            self.become(State.ACTIVE);
        }
        if (requested && self.state() != State.DRAINING && holdsData()) {
            log.info("{} is draining; its workers move to the other instances", self.name());
            self.become(State.DRAINING);
        }
        if (self.state() == State.DRAINING) {
            drain(self);
        }
        if (self.state() == State.DRAINED && shouldHoldData() && promote(self)) {
            resume(self);
        }
        endSteps(self);
    }

    /** Continues a drain, even if the request was withdrawn, because Hazelcast cannot cancel a demotion. */
    private void drain(LocalInstance self) {
        if (holdsData() && dataMembers().size() == 1) {
            log.warn("{} stops draining and stays active: no other instance is left to take its workers", self.name());
            requested = false;
            instances.control().release(self.id());
            self.become(State.ACTIVE);
        } else if (MemberPromotion.demote(hazelcast) && (isIdle.getAsBoolean() || !requested)) {
            log.info("{} is drained; it takes no workers until it is resumed or restarted", self.name());
            self.become(State.DRAINED);
            events.publishEvent(new InstanceEvent.Drained(self.name()));
        }
    }

    /** Returns false if the permit has ended meanwhile. */
    private boolean promote(LocalInstance self) {
        MemberPromotion.promote(hazelcast, this::shouldHoldData);
        if (!holdsData()) {
            return false;
        }
        try {
            claims.renew(self); // the claim is gone if all active instances were lost meanwhile
        } catch (StartRefusedException e) {
            refusal = e;
            events.publishEvent(e);
        }
        // This write must follow the claim, which reads from all members. Otherwise, in a new cluster, its backup can
        // reach a member before the partition table does, and the write waits 5 s
        instances.control().release(self.id());
        return true;
    }

    private void resume(LocalInstance self) {
        log.info("{} takes workers again", self.name());
        self.become(State.ACTIVE);
        events.publishEvent(new InstanceEvent.Resumed(self.name()));
    }

    /** Cancels the drain of the last data member. Each instance calls this when a member is gone. */
    void cancelIfLast() {
        List<Member> dataMembers = dataMembers();
        if (dataMembers.size() == 1
                && instances
                        .status(dataMembers.getFirst().getUuid())
                        .filter(status -> status.state() == State.DRAINING)
                        .isPresent()) {
            MemberPromotion.cancelDemotion(hazelcast, dataMembers.getFirst());
        }
    }

    boolean holdsData() {
        return !hazelcast.getCluster().getLocalMember().isLiteMember();
    }

    List<Member> dataMembers() {
        return hazelcast.getCluster().getMembers().stream()
                .filter(member -> !member.isLiteMember())
                .toList();
    }

    void abort() {
        promotions.abort();
        thread.abort();
    }
}
