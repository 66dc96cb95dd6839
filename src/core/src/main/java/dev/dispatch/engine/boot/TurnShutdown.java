package dev.dispatch.engine.boot;

import com.hazelcast.core.LifecycleService;
import dev.dispatch.engine.cluster.Drain;
import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.turn.TurnLoopLifecycle;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/**
 * Ends the turns of a stopping instance gracefully. Running turns get some time to finish, and the rest are interrupted. If the turns take long,
 * the rosters migrate to other instances meanwhile. Those instances repeat interrupted turns at once.
 */
record TurnShutdown(Collection<TurnLoopLifecycle<?>> kinds, Drain drain, Gate gate, LifecycleService member) {

    private static final String TIMEOUT_SETTING = "spring.lifecycle.timeout-per-shutdown-phase";

    /** How long running turns may take, unless the application sets {@link #TIMEOUT_SETTING}. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    /** How long the instance goes on taking turns while its rosters migrate. */
    private static final Duration MIGRATION_TIMEOUT = Duration.ofSeconds(8);

    /** If the migration starts later than this, turns do not resume, so that the stop ends in time. */
    private static final Duration LATEST_MIGRATION_START = Duration.ofSeconds(2);

    /** How long turns may take to end after their interrupt. */
    private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** Returns when all turns have ended, or their time is up. */
    void run(Environment settings) {
        kinds.forEach(TurnLoopLifecycle::endTurns);
        Duration timeout = WorkersAutoConfiguration.bind(settings, TIMEOUT_SETTING, Duration.class)
                .orElse(DEFAULT_TIMEOUT);
        if (drain.drainWhile(() -> awaitTurnsEnded(timeout))) {
            return;
        }
        log.warn(
                "Interrupting any turns that still run; {} gives them up to {} s",
                TIMEOUT_SETTING,
                timeout.toSeconds());
        kinds.forEach(TurnLoopLifecycle::interruptTurns);
        if (!await(this::haveTurnsEnded, INTERRUPT_TIMEOUT, () -> true)) {
            log.warn("Some turns have not ended, or their results are not delivered; other instances repeat them");
        }
    }

    /**
     * Waits for the running turns. Rosters migrate one after the other, so turns resume during a migration. Otherwise
     * the turns of the last roster would be late by the duration of the whole migration.
     */
    private boolean awaitTurnsEnded(Duration timeout) {
        // With too few instances, rosters accept no results, so the turns would be repeated anyway
        BooleanSupplier isWorthWaiting = gate::hasEnoughInstances;
        Duration first = timeout.compareTo(LATEST_MIGRATION_START) < 0 ? timeout : LATEST_MIGRATION_START;
        if (!await(() -> haveTurnsEnded() || drain.isMigrating(), first, isWorthWaiting)) {
            return await(this::haveTurnsEnded, timeout.minus(first), isWorthWaiting);
        }
        if (!haveTurnsEnded()) {
            kinds.forEach(TurnLoopLifecycle::resumeTurns);
            await(() -> !drain.isMigrating(), MIGRATION_TIMEOUT, isWorthWaiting);
            kinds.forEach(TurnLoopLifecycle::endTurns);
        }
        return await(this::haveTurnsEnded, timeout, isWorthWaiting);
    }

    private boolean haveTurnsEnded() {
        return kinds.stream().allMatch(TurnLoopLifecycle::haveTurnsEnded);
    }

    private boolean await(BooleanSupplier condition, Duration timeout, BooleanSupplier isWorthWaiting) {

        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (!member.isRunning()
                    || !isWorthWaiting.getAsBoolean()
                    || System.nanoTime() - start > timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
        return true;
    }
}
