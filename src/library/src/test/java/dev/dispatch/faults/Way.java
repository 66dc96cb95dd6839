package dev.dispatch.faults;

/** How a deposit reaches its account. */
enum Way {
    SEND,
    CALL,
    ON_COMMIT,
    AFTER_TURN,
    UPDATE
}
