package dev.dispatch.bench.workers;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.peer.PeerMember;
import dev.dispatch.bench.workers.Workload.Pace;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Recorder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The turns and the callers of a {@link Workload} at one instance, which are the same for every system. Thread-safe.
 */
final class Application {

    private static final Logger log = LoggerFactory.getLogger(Application.class);

    /**
     * How far the callers of an instance may be ahead of its turns. Otherwise a cheap call would take the cores from
     * the turns.
     */
    private static final int MAX_AHEAD = 3_000;

    private final Recorder lateness = Figures.newRecorder();
    private final Recorder calls = Figures.newRecorder();
    private final AtomicLong failedCalls = new AtomicLong();
    private final AtomicLong figuresSince = new AtomicLong(System.nanoTime());
    private final Semaphore ahead = new Semaphore(MAX_AHEAD);
    private final Arrivals arrivals = new Arrivals();
    private final Optional<Application> secondKind;
    private volatile Workload workload;
    private volatile int speed = 1;

    Application(Workload workload) {
        this.workload = workload;
        this.secondKind = workload.secondKind().map(Application::new);
    }

    /** See {@link Workload#secondKind}. */
    Optional<Application> secondKind() {
        return secondKind;
    }

    Workload workload() {
        return workload;
    }

    Device firstState(String name, Instant now) {
        return Device.of(name, workload.pace() == Pace.ASLEEP ? now.plus(1, ChronoUnit.DAYS) : now);
    }

    /**
     * Takes a turn, and returns the state with the time of the next one.
     *
     * @param scheduledAt the system's time for this turn
     */
    Device turn(Device device, Instant scheduledAt) {
        Instant now = Instant.now();
        Instant dueAt = workload.pace() == Pace.EVERY ? scheduledAt : device.dueAt();
        lateness.recordValue(Math.max(0, ChronoUnit.MICROS.between(dueAt, now)));
        if (workload.waitMillis() > 0) {
            Wait.sleep(Duration.ofMillis(workload.waitMillis()));
        }
        return device.checked(
                switch (workload.pace()) {
                    case OWN_PAUSE -> now.plusMillis(ThreadLocalRandom.current().nextLong(2_000, 6_000) / speed);
                    case EVERY -> dueAt.plus(Cluster.TURN_INTERVAL);
                    case ONCE -> {
                        ahead.release();
                        yield now;
                    }
                    case ASLEEP -> now;
                });
    }

    /** Handles a message. Unless the workers also take turns, it counts as a turn that was due when it was sent. */
    Device receive(Device device, Instant sentAt) {
        if (workload.pace() == Pace.ASLEEP) {
            lateness.recordValue(microsSince(sentAt));
        }
        ahead.release();
        return device.checked(device.dueAt());
    }

    /** Starts the callers of an instance, which wait for {@link #settle}. */
    void start(WorkerSystem system, int instance) {
        for (int caller = instance; caller < workload.callers(); caller += workload.instances()) {
            // A restarted instance must not repeat the names of workers
            String name = "caller-%d-%d".formatted(ProcessHandle.current().pid(), caller);
            new Thread(() -> callForever(system, name), name).start();
        }
        secondKind.ifPresent(second -> second.start(system.secondKind(), instance));
    }

    /** Runs the same work at full load until {@link #settle}. */
    void hurry() {
        speed = workload.speedUp();
        restartCalls(Arrivals.UNLIMITED);
    }

    /** Stops the calls until {@link #settle}. */
    void pause() {
        restartCalls(0);
        secondKind.ifPresent(Application::pause);
    }

    /** Goes on with a workload that {@linkplain Workload#canFollow can follow} the present one. */
    void settle(Workload next) {
        workload = next;
        speed = 1;
        restartCalls(next.hasRate() ? (double) next.rate() / next.instances() : Arrivals.UNLIMITED);
        secondKind.ifPresent(second -> second.settle(next.secondKind().orElseThrow()));
    }

    private void restartCalls(double perSecond) {
        arrivals.restart(perSecond);
        ahead.drainPermits();
        ahead.release(MAX_AHEAD);
    }

    private void callForever(WorkerSystem system, String caller) {
        for (long call = 0; ; call++) {
            // A fixed rate is never held back
            if (workload.needsBackpressure() && arrivals.isUnlimited()) {
                ahead.acquireUninterruptibly();
            }
            Instant dueAt = arrivals.awaitNext();
            try {
                call(system, caller + "-" + call, dueAt);
                calls.recordValue(microsSince(dueAt));
            } catch (RuntimeException e) {
                ahead.release();
                if (failedCalls.getAndIncrement() == 0) {
                    log.warn("A call of {} failed; further failures in this window are only counted", caller, e);
                }
            }
        }
    }

    private void call(WorkerSystem system, String newName, Instant dueAt) {
        switch (workload.calls()) {
            case ENLIST -> system.enlist(newName, firstState(newName, dueAt));
            case ENLIST_ON_COMMIT -> system.enlistInTransaction(newName, firstState(newName, dueAt));
            case SEND, CALL ->
                system.send(PeerMember.nameOf(ThreadLocalRandom.current().nextInt(workload.workers())), dueAt);
            case NONE -> throw new IllegalStateException("This workload has no callers");
        }
    }

    private static long microsSince(Instant time) {
        return Math.max(0, ChronoUnit.MICROS.between(time, Instant.now()));
    }

    Figures takeFigures() {
        long now = System.nanoTime();
        Figures own = Figures.of(
                lateness.getIntervalHistogram(),
                calls.getIntervalHistogram(),
                failedCalls.getAndSet(0),
                now - figuresSince.getAndSet(now));
        return secondKind
                .map(second -> own.withSecondKind(second.takeFigures()))
                .orElse(own);
    }
}
