package dev.dispatch.engine.spring.lifecycle;

import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.GridMember;
import dev.dispatch.engine.cluster.Handover;
import dev.dispatch.engine.spring.settings.EngineSettings;
import dev.dispatch.engine.turn.TurnPhases;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the turns of an instance that stops gracefully.
 *
 * @param timeout how long running turns may take
 */
record TurnStop(GridMember member, RunningKinds kinds, Duration timeout) {
    /** How long a stopping instance tries to find out whether other instances stay. */
    private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(5);

    /** How long a stopping instance goes on taking turns while its shards migrate. */
    private static final Duration MIGRATION_TIMEOUT = Duration.ofSeconds(30);

    /** How long turns may take to end after their interrupt. */
    private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** Hands the shards over, and ends the turns. The messages that callers wait for are still handled afterwards. */
    void endTurns() {
        kinds.phases().forEach(TurnPhases::beginStop);
        handOverShards();
        kinds.phases().forEach(TurnPhases::endTurns);
        awaitRunningTurns();
        kinds.phases().forEach(TurnPhases::answerCallsOnly);
    }

    /** Spring has waited for the callers of the messages that still run, so those messages get little time. */
    void endCalls() {
        kinds.phases().forEach(TurnPhases::endTurns);
        if (!await(this::haveTurnsEnded, INTERRUPT_TIMEOUT, gate()::isOpen)) {
            kinds.phases().forEach(TurnPhases::interruptTurns);
        }
    }

    /**
     * The instance goes on taking turns while its shards migrate, so a worker waits only for the migration of its own
     * shard. If too few instances stay, the shards remain here until the last save.
     */
    private void handOverShards() {
        Handover handover = member.handover();
        BooleanSupplier mayAct = () -> isMemberRunning()
                && gate().hasEnoughInstances()
                && !gate().permit().isDenied();
        if (mayAct.getAsBoolean() && await(handover.begin()::isDone, DECISION_TIMEOUT, mayAct)) {
            await(() -> !handover.isInProgress(), MIGRATION_TIMEOUT, mayAct);
        }
    }

    /**
     * Gives the running turns some time, 10 s by default, and interrupts the rest. Other instances repeat interrupted
     * turns at once.
     */
    private void awaitRunningTurns() {
        // With too few instances, shards accept no results, so the turns would be repeated anyway
        if (member.handover().drainWhile(() -> await(this::haveTurnsEnded, timeout, gate()::hasEnoughInstances))) {
            return;
        }
        log.warn(
                "Interrupting any turns that still run; {} gives them up to {} s",
                EngineSettings.STOP_TIMEOUT,
                timeout.toSeconds());
        kinds.phases().forEach(TurnPhases::interruptTurns);
        if (!await(this::haveTurnsEnded, INTERRUPT_TIMEOUT, () -> true)) {
            log.warn("Some turns have not ended, or their results are not delivered; other instances repeat them");
        }
    }

    private boolean haveTurnsEnded() {
        return kinds.phases().allMatch(TurnPhases::haveTurnsEnded);
    }

    /** Returns false after the limit, or as soon as waiting has become useless. */
    private boolean await(BooleanSupplier condition, Duration limit, BooleanSupplier isWorthWaiting) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (!isMemberRunning() || !isWorthWaiting.getAsBoolean() || System.nanoTime() - start > limit.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        return true;
    }

    private boolean isMemberRunning() {
        return member.hazelcast().getLifecycleService().isRunning();
    }

    private Gate gate() {
        return member.instances().gate();
    }
}
