package dev.dispatch.bench.workers;

/** The guarantees that a {@link TurnChecker} can find broken. */
public enum Violation {
    /** The counter of a worker has skipped a turn or gone back. */
    COUNTER,

    /** A state is not the result of the last attempt of the turn before. */
    FORK,

    /** A repeated turn has a new id, or a new turn has the id of the one before. */
    ID,

    /** A turn is repeated although its instance was not killed. */
    REPEAT,

    /** Two attempts of a worker run at once although the instance of the first was not killed. */
    OVERLAP,

    /** A worker takes no more turns. */
    STALL
}
