package dev.dispatch.bench.workers;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * The times at which calls are due. They do not depend on how long earlier calls took, so a system that stalls cannot
 * reduce its load. The gaps are random, so that calls do not fall in step with a poll. Thread-safe.
 */
final class Arrivals {

    /** The rate at which a call is due whenever a caller is free. */
    static final double UNLIMITED = Double.POSITIVE_INFINITY;

    private static final Duration PAUSE = Duration.ofMillis(10);

    private volatile Rate rate = new Rate(0, Instant.EPOCH);
    private Instant last = Instant.EPOCH;

    private record Rate(double perSecond, Instant since) {}

    /** Drops the calls that are overdue, and goes on at another rate. 0 pauses the calls. */
    void restart(double perSecond) {
        rate = new Rate(perSecond, Instant.now());
    }

    boolean isUnlimited() {
        return rate.perSecond() == UNLIMITED;
    }

    /** Waits until the next call is due, and returns that time. It is in the past if all callers were busy. */
    synchronized Instant awaitNext() {
        Rate current = rate;
        for (; current.perSecond() == 0; current = rate) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        if (current.perSecond() == UNLIMITED) {
            return Instant.now();
        }
        double gapSeconds = ThreadLocalRandom.current().nextExponential() / current.perSecond();
        last = (last.isAfter(current.since()) ? last : current.since()).plusNanos((long) (gapSeconds * 1e9));
        // Thread.sleep would round up to a millisecond
        for (Instant now = Instant.now(); now.isBefore(last); now = Instant.now()) {
            LockSupport.parkNanos(Duration.between(now, last).toNanos());
        }
        return last;
    }
}
