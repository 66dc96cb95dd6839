package dev.dispatch.simulation;

/** What can go wrong in a simulation; {@link FaultInjector} makes it happen. */
enum Fault {
    CRASH,
    CRASH_OF_ALL,
    /** A graceful stop. */
    LEAVE,
    JOIN,
    MIGRATION,
    /** Shorter or longer than the detection of a failure. */
    FREEZE,
    /** Into two sides. */
    SPLIT,
    /** Into two sides, of which one loses the database, too. */
    SPLIT_FROM_DATABASE,
    /** Each instance is alone, so of three or more no side has half. */
    SPLIT_OF_ALL,
    /** Some links fail, perhaps in one direction only. */
    ASYMMETRIC_SPLIT,
    /** A new instance reaches the database, but no other instance. */
    ISOLATED_START,
    /** Some backups are lost, and others come late. */
    LOST_BACKUPS,
    /** Some operations arrive long after their retries. */
    DELAYED_SENDS,
    OUTAGE,
    OUTAGE_FOR_SOME,
    SLOW_DATABASE,
    /** Commits arrive late, or their answers are lost. */
    LATE_COMMITS,
    DATABASE_GOES_BACK,
    /** Each save has several slow statements. None of them takes long enough to count as silence. */
    LONG_SAVES,
    /** The primary is down, and a standby that lags by seconds answers reads. */
    ONLY_THE_STANDBY_ANSWERS,
    /** The wall clocks of the hosts and of the database step both ways, and stay hours apart. */
    WRONG_CLOCKS,
    /** Rows of the outbox and loads may have to wait for room. */
    SMALL_HEAP;

    /** Whether this fault alone can crash all copies of a shard, or leave them on a side that loses. */
    boolean mayTakeAllCopies(int instances) {
        return switch (this) {
            case CRASH_OF_ALL, SPLIT, SPLIT_FROM_DATABASE, SPLIT_OF_ALL, ASYMMETRIC_SPLIT -> true;
            case CRASH, LEAVE -> instances == 1;
            default -> false;
        };
    }
}
