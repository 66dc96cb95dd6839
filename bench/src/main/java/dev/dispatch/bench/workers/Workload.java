package dev.dispatch.bench.workers;

/**
 * The work that every system gets. Turns do nothing but change their state.
 *
 * @param workers enlisted in batches before the warm-up
 * @param kinds over which the workers are spread
 */
public record Workload(int workers, Pace pace, int kinds, Calls calls) {

    /** When workers take turns. */
    public enum Pace {
        OWN_PAUSE("pauses of 2 to 6 s"),
        EVERY("every 4 s"),
        ALWAYS_DUE("always due"),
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
        ENLIST_NOW_AND_THEN(3, 300),
        UPDATE(32, 0);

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
        this(workers, pace, 1, Calls.NONE);
    }

    public Workload withWorkers(int count) {
        return new Workload(count, pace, kinds, calls);
    }

    @Override
    public String toString() {
        return (workers == 0 ? "" : workers + ", ")
                + pace.title
                + (kinds == 1 ? "" : ", " + kinds + " kinds")
                + (calls == Calls.NONE ? "" : ", " + calls.callers + " callers");
    }
}
