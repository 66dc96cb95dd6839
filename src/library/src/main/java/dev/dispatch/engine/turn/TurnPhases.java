package dev.dispatch.engine.turn;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Moves a {@link TurnLoop} through the start and the stop of its application. The public methods stand in the order of
 * their use. Any thread may call them, because they pass their work to the thread of the loop.
 */
public final class TurnPhases {
    /**
     * Where the loop is in its life.
     *
     * <pre>{@code
     * NEW --> CALLS_ONLY --> RUNNING --> HANDOVER --> ENDING --> INTERRUPTED --> LAST_CALLS
     *             ^                                     |
     *             +-------------------------------------+
     * }</pre>
     *
     * <p>The diagram shows the common transitions. A stop reaches {@link #ENDING} twice: first for the turns, and then
     * for the calls of the last web requests.
     */
    enum Phase {
        /** The loop maintains its shards, but runs nothing. A kind whose bean is missing here stays in this phase. */
        NEW,
        /** The application starts or stops. The loop handles only the mailboxes in which a {@code call} waits. */
        CALLS_ONLY,
        RUNNING,
        /** The application has begun to stop, and turns go on while the shards move away. */
        HANDOVER,
        /** No attempt begins. The running ones go on, and their results are still delivered. */
        ENDING,
        /** Like {@link #ENDING}, but the time for the running attempts is up. */
        INTERRUPTED,
        /** Like {@link #CALLS_ONLY}, but the stop may still make an attempt fail. */
        LAST_CALLS;

        boolean beginsAttempts() {
            return this != NEW && !isEnding();
        }

        boolean takesScheduledTurns() {
            return this == RUNNING || this == HANDOVER;
        }

        boolean isEnding() {
            return this == ENDING || this == INTERRUPTED;
        }

        /** Whether an attempt may fail only because its instance stops. Such a failure does not count. */
        boolean excusesFailures() {
            return this == HANDOVER || this == LAST_CALLS || isEnding();
        }
    }

    private final Executor loop;
    private final ShardLinks links;
    private final TurnExecutor executor;
    private final Runnable resumeMetrics;

    private Phase phase = Phase.NEW;

    /** Whether the polls say that this process is about to end. A stop can be announced in any phase. */
    private boolean isStopAnnounced;

    private volatile boolean haveTurnsEnded;

    TurnPhases(Executor loop, ShardLinks links, TurnExecutor executor, Runnable resumeMetrics) {
        this.loop = loop;
        this.links = links;
        this.executor = executor;
        this.resumeMetrics = resumeMetrics;
    }

    /**
     * Handles only the mailboxes in which a {@code call} waits. For the time before {@link #takeTurns}, and after the
     * turns have ended.
     */
    public void answerCallsOnly() {
        loop.execute(() -> {
            phase = phase == Phase.INTERRUPTED ? Phase.LAST_CALLS : Phase.CALLS_ONLY;
            haveTurnsEnded = false;
        });
    }

    /** Begins to take all turns, when the application is ready. Also follows the restart of a test's context. */
    public void takeTurns() {
        loop.execute(() -> {
            if (!phase.isEnding()) { // an aborted start is final, even if the application then gets ready
                phase = Phase.RUNNING;
            }
            links.forEach(ShardLink::flush); // repeats the turns that failed while the context was stopped
            links.forEach(ShardLink::resync);
        });
    }

    /** Tells the shards that this process is about to end, so that a kill from now on counts as no crash. */
    public void announceStop() {
        loop.execute(() -> {
            isStopAnnounced = true;
            links.forEach(ShardLink::syncIfBusy);
        });
    }

    /**
     * Notes that the application has begun to stop. Turns go on while the shards move to other instances, but may now
     * fail because their beans have stopped. Such a failure does not count, and the next owner repeats the turn.
     */
    public void beginStop() {
        loop.execute(() -> phase = switch (phase) {
            case RUNNING -> Phase.HANDOVER;
            case CALLS_ONLY -> Phase.LAST_CALLS;
            default -> phase;
        });
    }

    /** Begins no more turns. Running turns go on, and their results are still delivered. */
    public void endTurns() {
        loop.execute(() -> {
            if (!phase.isEnding()) {
                phase = Phase.ENDING;
            }
            links.forEach(ShardLink::flush);
            executor.cancelQueued();
        });
    }

    /** Whether, after {@link #endTurns}, all turns have ended, and their shards have the results. */
    public boolean haveTurnsEnded() {
        return haveTurnsEnded;
    }

    /** Interrupts the turns that still run, because their time is up. Other instances repeat them. */
    public void interruptTurns() {
        loop.execute(() -> {
            phase = Phase.INTERRUPTED;
            isStopAnnounced = true; // so a turn that ignores its interrupt counts as no crash
            executor.interrupt("Interrupted, as its instance stopped");
        });
    }

    /** Notes that Spring starts the context again, as it does for tests. Must precede the next {@link #takeTurns}. */
    public void cancelStop() {
        loop.execute(() -> {
            isStopAnnounced = false;
            resumeMetrics.run();
        });
    }

    // For the thread of the loop

    Phase phase() {
        return phase;
    }

    boolean isStopAnnounced() {
        return isStopAnnounced;
    }

    /** Follows each step of the loop. {@code isDone} says whether nothing is left to run or to deliver. */
    void checkEnd(BooleanSupplier isDone) {
        haveTurnsEnded = phase.isEnding() && isDone.getAsBoolean();
    }
}
