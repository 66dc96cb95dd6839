package dev.dispatch.engine.boot;

import com.hazelcast.core.LifecycleService;
import dev.dispatch.engine.settings.LibrarySetting;
import dev.dispatch.engine.turn.TurnLoop;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Handover;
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
 * Ends the turns of a stopping instance gracefully. The instance takes turns until its rosters have moved, so a worker
 * waits only for the migration of its own roster. Running turns then get some time to finish, and the rest are
 * interrupted. Other instances repeat interrupted turns at once.
 */
record TurnShutdown(Collection<? extends TurnLoop<?>> kinds, Handover handover, Gate gate, LifecycleService member) {

    private static final String TIMEOUT_SETTING = "spring.lifecycle.timeout-per-shutdown-phase";

    /** How long running turns may take, unless the application sets {@link #TIMEOUT_SETTING}. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    /** How long the instance goes on taking turns while its rosters migrate. */
    private static final Duration MIGRATION_TIMEOUT = Duration.ofSeconds(30);

    /** How long the instance tries to find out whether others stay. */
    private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(5);

    /** How long turns may take to end after their interrupt. */
    private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /**
     * Waits until all turns have ended, or their time is up. The instance then answers calls until {@link #endCalls}.
     */
    void endTurns(Environment settings) {
        awaitTurns(settings);
        kinds.forEach(TurnLoop::answerCallsOnly);
    }

    /**
     * Ends the messages that have begun since {@link #endTurns}. Spring has waited for their callers, so they get
     * little time.
     */
    void endCalls() {
        kinds.forEach(TurnLoop::endTurns);
        if (!await(this::haveTurnsEnded, INTERRUPT_TIMEOUT, gate::isOpen)) {
            kinds.forEach(TurnLoop::interruptTurns);
        }
    }

    private void awaitTurns(Environment settings) {
        kinds.forEach(TurnLoop::beginStop);
        awaitHandover();
        kinds.forEach(TurnLoop::endTurns);
        Duration timeout =
                LibrarySetting.bind(settings, TIMEOUT_SETTING, Duration.class).orElse(DEFAULT_TIMEOUT);
        // With too few instances, rosters accept no results, so the turns would be repeated anyway
        if (handover.drainWhile(() -> await(this::haveTurnsEnded, timeout, gate::hasEnoughInstances))) {
            return;
        }
        log.warn(
                "Interrupting any turns that still run; {} gives them up to {} s",
                TIMEOUT_SETTING,
                timeout.toSeconds());
        kinds.forEach(TurnLoop::interruptTurns);
        if (!await(this::haveTurnsEnded, INTERRUPT_TIMEOUT, () -> true)) {
            log.warn("Some turns have not ended, or their results are not delivered; other instances repeat them");
        }
    }

    private void awaitHandover() {
        BooleanSupplier mayTakeTurns = () -> member.isRunning()
                && gate.hasEnoughInstances()
                && !gate.permit().isDenied();
        if (mayTakeTurns.getAsBoolean() && await(handover.begin()::isDone, DECISION_TIMEOUT, mayTakeTurns)) {
            await(() -> !handover.isInProgress(), MIGRATION_TIMEOUT, mayTakeTurns);
        }
    }

    private boolean haveTurnsEnded() {
        return kinds.stream().allMatch(TurnLoop::haveTurnsEnded);
    }

    private boolean await(BooleanSupplier condition, Duration timeout, BooleanSupplier isWorthWaiting) {

        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (!member.isRunning()
                    || !isWorthWaiting.getAsBoolean()
                    || System.nanoTime() - start > timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        return true;
    }
}
