package dev.dispatch.engine.turn.pool;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs turns and requests on a {@link CountingPool}, in steps of a millisecond. There is no {@link PoolLimit} and no
 * processor, so a real application reaches lower rates.
 */
final class PoolSimulation {
    private static final int TURNS_AT_ONCE = 256;
    private static final int BRIEF_MILLIS = 5;

    /**
     * A turn holds a connection, and then goes on without it.
     *
     * @param intervalMillis the mean time between two bursts; 0 for an endless backlog
     * @param burst how many turns are due together
     * @param slowEvery only one in so many turns holds its connection for {@code holdMillis}; the others are brief
     * @param second the queries that a turn makes after its rest; null if it ends then
     */
    record Load(
            int holdMillis,
            int restMillis,
            int intervalMillis,
            int burst,
            int slowEvery,
            @Nullable Second second) {
        static Load backlog(int holdMillis, int restMillis) {
            return new Load(holdMillis, restMillis, 0, 1, 1, null);
        }

        /** One turn, and no other in the time of a simulation. */
        static Load once(int holdMillis) {
            return every(1_000_000_000, 1, holdMillis);
        }

        static Load every(int intervalMillis, int burst, int holdMillis) {
            return new Load(holdMillis, 0, intervalMillis, burst, 1, null);
        }

        Load then(Second next) {
            return new Load(holdMillis, restMillis, intervalMillis, burst, slowEvery, next);
        }
    }

    /**
     * Queries that do not pass the gate.
     *
     * @param threads how many other threads query at once, and look like the application; 0 for the turn's own thread
     * @param queries how many queries each thread makes
     * @param inEvery only one in so many turns makes them
     */
    record Second(int holdMillis, int threads, int queries, int inEvery) {}

    private record Event(long at, Runnable action) {}

    /** The turns of one lane. */
    final class Turns {
        final Load load;
        private final PoolGate.Lane lane;
        private final SplittableRandom arrivals = new SplittableRandom(started.size());
        private long dueAt = pool.now;
        private int begun;
        private int inside;
        private int holding;
        private long heldMillis;
        private int connected;
        private long waitedMillis;
        private int ended;

        private Turns(Load load, boolean areCalls) {
            this.lane = pool.newLane(areCalls);
            this.load = load;
        }

        /** How many connections these turns have held on average. */
        double connections() {
            return (double) heldMillis / (pool.now - measuredSince);
        }

        double endedPerSecond() {
            return 1_000.0 * ended / (pool.now - measuredSince);
        }

        /** The mean time from when a turn is due until it has its connection. */
        double meanWaitMillis() {
            return (double) (waitedMillis + Math.max(0, pool.now - dueAt)) / Math.max(1, connected);
        }

        /** Tells the gate how many turns wait. */
        private void updateWaiting() {
            int due = load.intervalMillis() == 0 ? TURNS_AT_ONCE : load.burst() - begun % load.burst();
            lane.waiting.set(dueAt > pool.now ? 0 : Math.min(due, TURNS_AT_ONCE - inside));
        }

        private boolean tryEnter() {
            CountingPool.Turn turn = lane.waiting() > 0 ? pool.tryEnter(lane) : null;
            if (turn == null) {
                return false;
            }
            long wasDueAt = dueAt;
            inside++;
            if (++begun % load.burst() == 0) {
                dueAt += load.burst() > 1 ? load.intervalMillis() : arrivals.nextInt(2 * load.intervalMillis() + 1);
            }
            enqueue(() -> connect(turn, pool.now - wasDueAt));
            updateWaiting();
            return true;
        }

        private void connect(CountingPool.Turn turn, long waitMillis) {
            turn.takeConnection();
            holding++;
            connected++;
            waitedMillis += waitMillis;
            after(random.nextInt(load.slowEvery()) == 0 ? load.holdMillis() : BRIEF_MILLIS, () -> {
                turn.returnConnection();
                holding--;
                Second second = load.second();
                if (second == null || (second.inEvery() > 1 && random.nextInt(second.inEvery()) > 0)) {
                    after(load.restMillis(), () -> end(turn));
                } else if (load.restMillis() == 0) {
                    connectAgain(turn, second);
                } else {
                    after(load.restMillis(), () -> connectAgain(turn, second));
                }
            });
        }

        private void connectAgain(CountingPool.Turn turn, Second second) {
            AtomicInteger open = new AtomicInteger(Math.max(1, second.threads()));
            for (int thread = open.get(); thread > 0; thread--) {
                query(turn, second, second.queries(), () -> {
                    if (open.decrementAndGet() == 0) {
                        end(turn);
                    }
                });
            }
        }

        private void query(CountingPool.Turn turn, Second second, int left, Runnable afterwards) {
            Runnable take = second.threads() > 0 ? () -> pool.active++ : turn::takeConnection;
            Runnable giveBack = second.threads() > 0 ? () -> pool.active-- : turn::returnConnection;
            enqueue(() -> {
                take.run();
                holding++;
                after(second.holdMillis(), () -> {
                    giveBack.run();
                    holding--;
                    if (left > 1) {
                        query(turn, second, left - 1, afterwards);
                    } else {
                        afterwards.run();
                    }
                });
            });
        }

        private void end(CountingPool.Turn turn) {
            inside--;
            ended++;
            turn.end();
        }
    }

    private final SplittableRandom random = new SplittableRandom(1);
    private final Queue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::at));
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private final List<Turns> started = new ArrayList<>();
    private final CountingPool pool;
    private long measuredSince;
    private int mostHeld;
    private int requests;
    private int waitingRequests;
    private long requestWaitMillis;

    PoolSimulation(int size) {
        pool = new CountingPool(size);
        pool.newLane(false); // the kinds that start later have their lanes from the beginning
    }

    Turns start(Load load, boolean areCalls) {
        Turns turns = new Turns(load, areCalls);
        started.add(turns);
        return turns;
    }

    /** Starts about a hundred requests a second, which belong to the application, and do not pass the gate. */
    void startRequests(int holdMillis) {
        requests++;
        waitingRequests++;
        enqueue(() -> {
            waitingRequests--;
            pool.active++;
            after(holdMillis, () -> pool.active--);
        });
        after(random.nextInt(21), () -> startRequests(holdMillis));
    }

    /** Lets the application keep connections for ever. */
    void hold(int connections) {
        pool.active += connections;
    }

    private void enqueue(Runnable connect) {
        queued.add(connect);
        pool.waiting++;
    }

    /** The mean time for which requests have waited for a connection, from the start. */
    double meanRequestWaitMillis() {
        return (double) requestWaitMillis / Math.max(1, requests);
    }

    /** The most connections that turns have held at once. */
    int mostHeld() {
        return mostHeld;
    }

    /** Lets time pass. Afterwards, the figures of the turns cover this time. */
    void run(long millis) {
        measuredSince = pool.now;
        for (Turns turns : started) {
            turns.connected = 0;
            turns.ended = 0;
            turns.heldMillis = 0;
            turns.waitedMillis = 0;
        }
        for (; pool.now < measuredSince + millis; pool.now++) {
            while (!events.isEmpty() && events.element().at() <= pool.now) {
                events.remove().action().run();
            }
            pollGate();
            while (pool.active < pool.size && !queued.isEmpty()) {
                pool.waiting--;
                queued.remove().run();
            }
            int held = 0;
            for (Turns turns : started) {
                turns.heldMillis += turns.holding;
                held += turns.holding;
            }
            mostHeld = Math.max(mostHeld, held);
            requestWaitMillis += waitingRequests;
        }
    }

    /** The lanes poll in a random order. They go on until no turn enters, because the gate wakes the next lane. */
    private void pollGate() {
        for (int index = 0; index < started.size(); index++) {
            Collections.swap(started, index, random.nextInt(index, started.size()));
            started.get(index).updateWaiting();
        }
        for (boolean hasEntered = true; hasEntered; ) {
            hasEntered = false;
            for (Turns turns : started) {
                hasEntered |= turns.tryEnter();
            }
        }
    }

    /** Varies the time by a tenth, so that turns do not run in lockstep. */
    private void after(int millis, Runnable action) {
        events.add(new Event(pool.now + (long) (millis * random.nextDouble(0.9, 1.1) + random.nextDouble()), action));
    }
}
