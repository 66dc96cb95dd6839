package dev.dispatch.engine.turn;

/**
 * Where a {@link TurnLoop} is in its life. Each event has one method, which returns the next phase.
 *
 * <pre>{@code
 * NEW --> CALLS_ONLY --> RUNNING --> HANDOVER --> ENDING --> INTERRUPTED --> LAST_CALLS
 *             ^                                     |
 *             +-------------------------------------+
 * }</pre>
 *
 * <p>The diagram shows the common transitions. A stop reaches {@link #ENDING} twice: first for the turns, and then for
 * the calls of the last web requests.
 */
enum LoopPhase {
    /** The loop maintains its rosters, but runs nothing. A kind whose bean is missing here stays in this phase. */
    NEW,
    /** The application starts or stops. The loop handles only the mailboxes in which a {@code call} waits. */
    CALLS_ONLY,
    RUNNING,
    /** The application has begun to stop, and turns go on while the rosters move away. */
    HANDOVER,
    /** No attempt begins. The running ones go on, and their results are still delivered. */
    ENDING,
    /** Like {@link #ENDING}, but the time for the running attempts is up. */
    INTERRUPTED,
    /** Like {@link #CALLS_ONLY}, but the stop may still make an attempt fail. */
    LAST_CALLS;

    LoopPhase answerCallsOnly() {
        return this == INTERRUPTED ? LAST_CALLS : CALLS_ONLY;
    }

    /**
     * Also follows the restart of a test's context. An aborted start is final, even if the application then gets ready.
     */
    LoopPhase takeTurns() {
        return isEnding() ? this : RUNNING;
    }

    LoopPhase beginStop() {
        return switch (this) {
            case RUNNING -> HANDOVER;
            case CALLS_ONLY -> LAST_CALLS;
            default -> this;
        };
    }

    LoopPhase endTurns() {
        return isEnding() ? this : ENDING;
    }

    LoopPhase interruptTurns() {
        return INTERRUPTED;
    }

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
