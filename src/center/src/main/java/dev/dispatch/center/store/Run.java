package dev.dispatch.center.store;

import dev.dispatch.center.superhero.TurnRules;

/**
 * The life of a cluster from a cold start until its last center stops. Times are in milliseconds of the cluster's
 * clock.
 *
 * <p>The store records the shift once, so a cold start rewrites no hero. The shift cannot include the loading time,
 * because all centers need the same shift before they load.
 *
 * @param number counts from 1
 * @param lastAliveAt when a center last reported that the cluster is up
 * @param shiftMillis by how much the deadlines of all living heroes moved when this run started
 * @param partitions how many rosters the cluster has
 * @param protocol that of the centers of this run; 0 if they have recorded none
 * @param rules the rules of all turns in this run
 */
record Run(
        int number, long startedAt, long lastAliveAt, long shiftMillis, int partitions, int protocol, TurnRules rules) {

    /** Whether this is the same run, perhaps at another time. Another cluster has runs with the same numbers. */
    boolean isSame(Run other) {
        return number == other.number && startedAt == other.startedAt;
    }
}
