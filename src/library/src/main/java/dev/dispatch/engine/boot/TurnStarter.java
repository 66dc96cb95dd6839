package dev.dispatch.engine.boot;

import dev.dispatch.grid.cluster.Drain;
import dev.dispatch.grid.cluster.TaskFailures;
import dev.dispatch.grid.time.TaskThread;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the turns once: when the application is ready, or when it has taken too long to get ready. Thread-safe. */
final class TurnStarter {

    /**
     * How long turns wait for the application. An {@code ApplicationRunner} may never return, or may wait for a turn.
     */
    private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final RunningKinds kinds;
    private final Drain drain;
    private final StartupBarrier barrier;
    private final TaskThread background;

    /** False once the turns have started, or the engine has stopped. */
    private boolean isWaiting = true;

    TurnStarter(RunningKinds kinds, Drain drain, StartupBarrier barrier, TaskFailures failures) {
        this.kinds = kinds;
        this.drain = drain;
        this.barrier = barrier;
        this.background = new TaskThread("worker-schedules-", true, failures.of("schedules"));
    }

    synchronized void startNow() {
        if (isWaiting) {
            isWaiting = false;
            drain.allowPromotion();
            kinds.takeTurns(background);
        }
    }

    /** Starts the turns after a timeout, unless {@link #startNow} comes first. */
    synchronized void startAfterTimeout() {
        if (isWaiting) {
            var unused = background.schedule(this::onTimeout, READINESS_TIMEOUT);
        }
    }

    private synchronized void onTimeout() {
        if (barrier.awaitsPermit()) {
            startAfterTimeout(); // the engine itself keeps the application from getting ready
        } else if (isWaiting) {
            log.warn(
                    "The application is not ready after {} s; turns begin all the same", READINESS_TIMEOUT.toSeconds());
            startNow();
        }
    }

    /** Repeats a background task from now until {@link #stop}. */
    void repeat(Runnable task, Duration delay) {
        var unused = background.repeat(task, Duration.ZERO, delay);
    }

    boolean isStopped() {
        return background.isStopped();
    }

    /** Prevents a later start, and ends the background tasks of the kinds. Running turns go on. */
    synchronized void stop() {
        isWaiting = false;
        background.abort();
    }
}
