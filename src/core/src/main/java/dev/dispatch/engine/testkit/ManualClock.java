package dev.dispatch.engine.testkit;

import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.schedule.Timing;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The clock of a test, which moves only when the test says so. Runs the turns of its rosters in the calling thread. */
public final class ManualClock {
    private final List<ManualRoster<?>> rosters = new CopyOnWriteArrayList<>();
    private volatile long now;

    public ManualClock(Instant start) {
        this.now = Timing.ceilMillis(start); // as deadlines are, which a test may count from the start
    }

    void add(ManualRoster<?> roster) {
        rosters.add(roster);
    }

    public Instant now() {
        return Instant.ofEpochMilli(now);
    }

    /** Advances the clock, and runs each due turn at its deadline. */
    public void pass(Duration time) {
        long end = Timing.ceilMillis(now().plus(time));
        for (long next = nextDueAt(); next <= end; next = nextDueAt()) {
            now = Math.max(now().toEpochMilli(), next);
            rosters.forEach(ManualRoster::takeDueTurns);
        }
        now = end;
    }

    private long nextDueAt() {
        return rosters.stream().mapToLong(ManualRoster::nextDueAt).min().orElse(Roster.NEVER);
    }

    /** Returns an action that resets the time and all workers to their present state. */
    public Runnable savepoint() {
        long then = now;
        List<Runnable> savepoints =
                rosters.stream().map(ManualRoster::savepoint).toList();
        return () -> {
            now = then;
            savepoints.forEach(Runnable::run);
        };
    }
}
