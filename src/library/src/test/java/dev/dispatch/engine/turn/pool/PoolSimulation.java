package dev.dispatch.engine.turn.pool;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Runs turns through a real {@link PoolGate} in virtual time, on a pool that only counts. Each lane polls once in a
 * millisecond. There is no {@link PoolLimit} and no processor, so a real application reaches lower rates.
 */
final class PoolSimulation {
    private static final long START = 1_800_000_000_000L;
    private static final int TURNS_AT_ONCE = 256;

    /** A turn holds a connection, and then goes on without it. With an interval of 0, there is an endless backlog. */
    record Load(int holdMillis, int restMillis, int intervalMillis) {}

    private record Event(long at, Runnable action) {}

    /** The turns of one lane. */
    final class Turns {
        private final PoolGate.Lane lane;
        private final Load load;
        private final SplittableRandom arrivals = new SplittableRandom(started.size());
        private long dueAt = now;
        private int inside;
        private int holding;
        private long heldMillis;
        private int entered;
        private long waitedMillis;

        private Turns(Load load, boolean areCalls) {
            this.lane = gate.newLane("", Set.of(), areCalls);
            this.load = load;
        }

        /** Derived from the use of connections, so that a long turn counts in part before it ends. */
        double perSecond() {
            return heldMillis * 1_000.0 / load.holdMillis() / (now - measuredSince);
        }

        /** The mean time from when a turn is due until it has its connection. */
        double meanWaitMillis() {
            return (double) (waitedMillis + Math.max(0, now - dueAt)) / Math.max(1, entered);
        }

        private void poll() {
            while (dueAt <= now && inside < TURNS_AT_ONCE && gate.tryEnter(lane)) {
                long enteredAt = now;
                long wasDueAt = dueAt;
                inside++;
                dueAt += arrivals.nextInt(2 * load.intervalMillis() + 1);
                queued.add(() -> connect(wasDueAt, enteredAt));
            }
        }

        private void connect(long wasDueAt, long enteredAt) {
            active++;
            holding++;
            entered++;
            waitedMillis += now - wasDueAt;
            long returnsAt = now + vary(load.holdMillis());
            events.add(new Event(returnsAt, () -> {
                active--;
                holding--;
            }));
            events.add(new Event(returnsAt + vary(load.restMillis()), () -> {
                inside--;
                lane.leave(now - enteredAt);
            }));
        }
    }

    private final SplittableRandom random = new SplittableRandom(1);
    private final Queue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::at));
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private final List<Turns> started = new ArrayList<>();
    private final int size;
    private final PoolGate gate;
    private int active;
    private long now = START;
    private long measuredSince;

    PoolSimulation(int size) {
        this.size = size;
        this.gate = new PoolGate(
                new ApplicationPool("", List.of(), () -> size, () -> active, queued::size),
                () -> Instant.ofEpochMilli(now));
        // The kinds that start later have their lanes from the beginning
        gate.newLane("", Set.of(), false);
    }

    Turns start(Load load, boolean areCalls) {
        Turns turns = new Turns(load, areCalls);
        started.add(turns);
        return turns;
    }

    /** Lets time pass. Afterwards, the figures of the turns cover this time. */
    void run(long millis) {
        measuredSince = now;
        for (Turns turns : started) {
            turns.entered = 0;
            turns.heldMillis = 0;
            turns.waitedMillis = 0;
        }
        for (; now < measuredSince + millis; now++) {
            while (!events.isEmpty() && events.element().at() <= now) {
                events.remove().action().run();
            }
            for (int index = 0; index < started.size(); index++) {
                Collections.swap(started, index, random.nextInt(index, started.size()));
                started.get(index).poll();
            }
            while (active < size && !queued.isEmpty()) {
                queued.remove().run();
            }
            started.forEach(turns -> turns.heldMillis += turns.holding);
        }
    }

    /** Varies a time by a tenth, so that turns do not run in lockstep. */
    private long vary(int millis) {
        return (long) (millis * random.nextDouble(0.9, 1.1) + random.nextDouble());
    }
}
