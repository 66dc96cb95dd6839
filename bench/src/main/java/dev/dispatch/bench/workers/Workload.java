package dev.dispatch.bench.workers;

import dev.dispatch.bench.cluster.Cluster;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/**
 * The work that every system gets. Turns do nothing but wait and change their state.
 *
 * @param workers enlisted in batches before the warm-up
 * @param rate calls a second at all instances together, or {@link #FULL_LOAD}
 * @param roundTripMillis added between any two instances, and between an instance and the database; 0 for loopback
 * @param waitMillis for which each turn blocks its thread, like a call of another service
 * @param newWorkers how many one-time workers of a second kind callers enlist each second; see {@link #secondKind}
 */
public record Workload(
        int workers,
        Pace pace,
        Calls calls,
        int rate,
        int instances,
        int roundTripMillis,
        int waitMillis,
        int newWorkers) {

    /** Each caller makes one call after the other. */
    public static final int FULL_LOAD = 0;

    /** So many workers with their own pauses are a full load. */
    private static final int MANY_WORKERS = 50_000;

    private static final int CALLERS = 32;

    /** So many workers are spread over all instances. */
    private static final int SPREAD_WORKERS = 100;

    /** When workers take turns. */
    public enum Pace {
        OWN_PAUSE("pauses of 2 to 6 s"),
        EVERY("every 4 s"),
        ONCE("one turn"),
        ASLEEP("asleep");

        private final String title;

        Pace(String title) {
            this.title = title;
        }
    }

    /** What threads of the application call meanwhile. */
    public enum Calls {
        NONE,
        ENLIST,
        ENLIST_ON_COMMIT,
        SEND,
        CALL
    }

    public Workload(int workers, Pace pace) {
        this(workers, pace, Calls.NONE);
    }

    public Workload(int workers, Pace pace, Calls calls) {
        this(workers, pace, calls, FULL_LOAD, Cluster.NODES, 0, 0, 0);
    }

    /** The threads that call, at all instances together. */
    int callers() {
        return calls == Calls.NONE ? 0 : CALLERS;
    }

    /** Whether calls arrive at a fixed rate, however long the system takes for them. */
    public boolean hasRate() {
        return rate != FULL_LOAD;
    }

    /** Whether the warm-up needs a higher load, because the compilers would rest before they have compiled much. */
    public boolean needsHurry() {
        return (hasRate() && pace != Pace.EVERY) || speedUp() > 1;
    }

    /** By which factor the pauses must shrink to give a full load. */
    int speedUp() {
        return pace == Pace.OWN_PAUSE ? Math.max(1, MANY_WORKERS / workers) : 1;
    }

    /** Whether instances can go on from another workload to this one: by another rate or wait, or by more workers. */
    public boolean canFollow(Workload before) {
        return workers >= before.workers
                && equals(before.withWorkers(workers).withRate(rate).withWait(waitMillis));
    }

    public String encode() {
        return JsonMapper.shared().writeValueAsString(this);
    }

    static Workload decode(String json) {
        return JsonMapper.shared().readValue(json, Workload.class);
    }

    public boolean hasMessages() {
        return calls == Calls.SEND || calls == Calls.CALL;
    }

    /**
     * Whether callers must wait for the turns at their own instance. With few workers, full mailboxes slow the callers
     * down instead.
     */
    boolean needsBackpressure() {
        return pace == Pace.ONCE || (calls == Calls.SEND && workers >= SPREAD_WORKERS);
    }

    public Workload withWorkers(int count) {
        return new Workload(count, pace, calls, rate, instances, roundTripMillis, waitMillis, newWorkers);
    }

    /** The same with another rate, if it has callers. */
    public Workload withRate(int perSecond) {
        return calls == Calls.NONE
                ? this
                : new Workload(workers, pace, calls, perSecond, instances, roundTripMillis, waitMillis, newWorkers);
    }

    public Workload withInstances(int count) {
        return new Workload(workers, pace, calls, rate, count, roundTripMillis, waitMillis, newWorkers);
    }

    public Workload withRoundTrip(int millis) {
        return new Workload(workers, pace, calls, rate, instances, millis, waitMillis, newWorkers);
    }

    public Workload withWait(int millis) {
        return new Workload(workers, pace, calls, rate, instances, roundTripMillis, millis, newWorkers);
    }

    public Workload withNewWorkers(int perSecond) {
        return new Workload(workers, pace, calls, rate, instances, roundTripMillis, waitMillis, perSecond);
    }

    /** The work of a second kind at the same instances, which is measured apart. */
    Optional<Workload> secondKind() {
        Workload oneTime = new Workload(0, Pace.ONCE, Calls.ENLIST_ON_COMMIT).withRate(newWorkers);
        return newWorkers == 0 ? Optional.empty() : Optional.of(oneTime.withInstances(instances));
    }

    @Override
    public String toString() {
        return (workers == 0 ? "" : String.format(Locale.ROOT, "%,d, ", workers))
                + (hasMessages() && pace != Pace.ASLEEP ? pace.title + ", " : "")
                + (hasMessages() ? calls.name().toLowerCase(Locale.ROOT) : pace.title)
                + (calls == Calls.NONE ? "" : ", " + (hasRate() ? rate + " calls/s" : callers() + " callers"))
                + (waitMillis == 0 ? "" : ", turns wait " + waitMillis + " ms")
                + (roundTripMillis == 0 ? "" : ", round trip of " + roundTripMillis + " ms");
    }
}
