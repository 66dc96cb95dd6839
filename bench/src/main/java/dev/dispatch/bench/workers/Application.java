package dev.dispatch.bench.workers;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.peer.PeerMember;
import dev.dispatch.bench.workers.Workload.Pace;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Recorder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The turns and the callers of a {@link Workload} at one instance, which are the same for every system. Thread-safe. */
final class Application {

    private static final Logger log = LoggerFactory.getLogger(Application.class);
    private static final int LIGHT_LOAD = 2_000;
    private static final int HURRY = 10;

    /** How far the callers of an instance may be ahead of its turns. Otherwise a cheap call would take the cores from the turns. */
    private static final int MAX_AHEAD = 3_000;

    private final Workload workload;
    private final Recorder lateness = Figures.newRecorder();
    private final Recorder calls = Figures.newRecorder();
    private final AtomicLong failedCalls = new AtomicLong();
    private final Semaphore ahead = new Semaphore(MAX_AHEAD);
    private final Arrivals arrivals = new Arrivals();
    private volatile int speed = 1;

    Application(Workload workload) {
        this.workload = workload;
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

    /** Handles a message, which counts as a turn that was due when the message was sent. */
    Device receive(Device device, Instant sentAt) {
        lateness.recordValue(microsSince(sentAt));
        ahead.release();
        return device.checked(device.dueAt());
    }

    /** Starts the callers of an instance. */
    void start(WorkerSystem system, int instance) {
        settle();
        for (int caller = instance; caller < workload.callers(); caller += workload.instances()) {
            String name = "caller-" + caller;
            new Thread(() -> callForever(system, name), name).start();
        }
    }

    /** Runs a light load ten times as fast until {@link #settle}. */
    void hurry() {
        speed = workload.workers() <= LIGHT_LOAD || workload.pace() == Pace.ASLEEP ? HURRY : 1;
        restartCalls(speed);
    }

    /** Stops calls that have a rate until {@link #settle}. */
    void pause() {
        restartCalls(0);
    }

    void settle() {
        speed = 1;
        restartCalls(1);
    }

    private void restartCalls(int factor) {
        if (workload.hasRate()) {
            arrivals.restart((double) factor * workload.rate() / workload.instances());
            ahead.drainPermits();
            ahead.release(MAX_AHEAD);
        }
    }

    private void callForever(WorkerSystem system, String caller) {
        for (long call = 0; ; call++) {
            // A fixed rate is never held back while it is measured
            if (workload.needsBackpressure() && (!workload.hasRate() || speed == HURRY)) {
                ahead.acquireUninterruptibly();
            }
            Instant dueAt = workload.hasRate() ? arrivals.awaitNext() : Instant.now();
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
            case SCRAPE -> system.scrape();
            case NONE -> throw new IllegalStateException("This workload has no callers");
        }
    }

    private static long microsSince(Instant time) {
        return Math.max(0, ChronoUnit.MICROS.between(time, Instant.now()));
    }

    Figures takeFigures() {
        return new Figures(lateness.getIntervalHistogram(), calls.getIntervalHistogram(), failedCalls.getAndSet(0));
    }
}
