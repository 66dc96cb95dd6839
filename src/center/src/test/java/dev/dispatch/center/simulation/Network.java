package dev.dispatch.center.simulation;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/** The links between centers, one for each direction. Each keeps the order of messages, as a TCP connection does. */
final class Network {
    private static final long NEVER = Long.MAX_VALUE;

    /** A link does not stall again so soon; else none would be fast while a beat takes milliseconds. */
    private static final long STEADY_TIME = 5_000;

    /** When the latest stall of a link ends. */
    long stalledUntil;

    private final SplittableRandom random;
    private final LongSupplier time;
    private final long[][] cutSince = new long[SimulatedCenter.MAX_CENTERS][SimulatedCenter.MAX_CENTERS];
    private final long[][] cutUntil = new long[SimulatedCenter.MAX_CENTERS][SimulatedCenter.MAX_CENTERS];
    private final long[][] lastDelivery = new long[SimulatedCenter.MAX_CENTERS][SimulatedCenter.MAX_CENTERS];
    private final long[][] steadyUntil = new long[SimulatedCenter.MAX_CENTERS][SimulatedCenter.MAX_CENTERS];

    Network(SplittableRandom random, LongSupplier time) {
        this.random = random;
        this.time = time;
    }

    void cut(SimulatedCenter from, SimulatedCenter to, long millis) {
        long now = time.getAsLong();
        if (isOpen(from, to)) {
            cutSince[from.index][to.index] = now;
        }
        cutUntil[from.index][to.index] = Math.max(cutUntil[from.index][to.index], now + millis);
    }

    /** Ends all cuts. */
    void heal() {
        Arrays.stream(cutUntil).forEach(links -> Arrays.fill(links, 0));
    }

    boolean isWhole() {
        return Arrays.stream(cutUntil).flatMapToLong(Arrays::stream).allMatch(until -> until <= time.getAsLong());
    }

    boolean isOpen(SimulatedCenter from, SimulatedCenter to) {
        return cutUntil[from.index][to.index] <= time.getAsLong();
    }

    boolean isOpenBothWays(SimulatedCenter one, SimulatedCenter other) {
        return isOpen(one, other) && isOpen(other, one);
    }

    /** Since when nothing gets through. */
    long cutSince(SimulatedCenter from, SimulatedCenter to) {
        return isOpen(from, to) ? NEVER : cutSince[from.index][to.index];
    }

    /** When a message that is sent now arrives. It is lost if the link is cut then. */
    long arrival(SimulatedCenter from, SimulatedCenter to) {
        long now = time.getAsLong();
        int kind = random.nextInt(100);
        long delay = 1L + random.nextInt(4);
        if (kind >= 98 && now >= steadyUntil[from.index][to.index]) {
            delay = 200L + random.nextInt(1_500);
            steadyUntil[from.index][to.index] = now + delay + STEADY_TIME;
            stalledUntil = Math.max(stalledUntil, now + delay);
        } else if (kind >= 85) {
            delay = 5L + random.nextInt(150);
        }
        long arrival = Math.max(now + delay, lastDelivery[from.index][to.index]);
        lastDelivery[from.index][to.index] = arrival;
        return arrival;
    }
}
