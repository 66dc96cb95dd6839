package dev.dispatch.engine.turn;

/** What a simulation checks. {@link Guarantees} has all exceptions. */
enum Invariant {
    ACKNOWLEDGED_CHANGE_STAYS,
    CALL_TAKES_EFFECT_ONCE,
    COMMITTED_TURN_STAYS,
    STORED_STATE_STAYS,
    COMPARED_ROSTER_STAYS_CURRENT,
    STORE_CATCHES_UP,
    FULL_STOP_LOSES_NOTHING,
    TURN_AWAITS_THE_STORE,
    ONE_ATTEMPT_AT_A_TIME,
    COMMIT_FOLLOWS_ITS_STATE,
    RETRY_KEEPS_ITS_ID,
    VERSION_NEVER_FALLS,
    CRON_TIME_HAS_ONE_TURN,
    KILLER_IS_PAUSED,
    INNOCENT_IS_NOT_PAUSED,
    LEAVE_REPEATS_NO_TURN,
    OUTBOX_ROW_TAKES_EFFECT,
    OUTBOX_ROW_TAKES_EFFECT_ONCE,
    OUTBOX_KEEPS_ITS_ORDER,
    BACKUP_EQUALS_OWNER,
    MERGE_KEEPS_THE_RIGHT_STATE,
    MERGE_ORDER_IS_IRRELEVANT,
    CLUSTER_RECOVERS,
    FAILOVER_IS_QUICK,
    NOBODY_IS_DELISTED,
    CALL_SUCCEEDS,
    CALL_ENDS,
    DUE_WORKER_RUNS_SOON;

    static final class Violation extends RuntimeException {
        final Invariant invariant;

        Violation(Invariant invariant, String details) {
            super(invariant + ": " + details);
            this.invariant = invariant;
        }
    }
}
