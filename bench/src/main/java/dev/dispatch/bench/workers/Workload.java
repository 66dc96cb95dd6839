package dev.dispatch.bench.workers;

import java.util.Locale;

/**
 * The work that every system gets. Turns do nothing but change their state.
 *
 * @param workers enlisted in batches before the warm-up
 */
public record Workload(int workers, Pace pace, Calls calls) {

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

    /** What threads of the application call meanwhile, one call after the other. */
    public enum Calls {
        NONE(0, 0),
        ENLIST(32, 0),
        ENLIST_ON_COMMIT(32, 0),
        ENLIST_NOW_AND_THEN(3, 300),
        SEND(32, 0),
        CALL(32, 0),
        SCRAPE(3, 1_000);

        /** At all instances together. */
        final int callers;

        /** The average pause between two calls of a caller. */
        final int pauseMillis;

        Calls(int callers, int pauseMillis) {
            this.callers = callers;
            this.pauseMillis = pauseMillis;
        }
    }

    public Workload(int workers, Pace pace) {
        this(workers, pace, Calls.NONE);
    }

    public boolean hasMessages() {
        return calls == Calls.SEND || calls == Calls.CALL;
    }

    /** Whether callers must wait for the turns at their own instance. With few workers, full mailboxes slow the callers down instead. */
    boolean needsBackpressure() {
        return pace == Pace.ONCE || (calls == Calls.SEND && workers >= SPREAD_WORKERS);
    }

    public Workload withWorkers(int count) {
        return new Workload(count, pace, calls);
    }

    @Override
    public String toString() {
        return (workers == 0 ? "" : workers + ", ")
                + (hasMessages() ? calls.name().toLowerCase(Locale.ROOT) : pace.title)
                + (calls == Calls.NONE ? "" : ", " + calls.callers + " callers");
    }
}
