package dev.dispatch.center.superhero.patrol;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.grid.cluster.checks.FreezeDetector;
import dev.dispatch.grid.registry.RosterQuery.SweepReport;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** The parts of the patrol that decide which rosters get a beat, for the simulator. Times are epoch milliseconds. */
public final class SimulatedPatrol {
    private static final long NANOS = 1_000_000;

    /** Longest time between the beats of a center that runs. Shorter times would only cost more. */
    private static final long IDLE_BEAT = 3_000;

    private final DueRosters dueRosters = new DueRosters();
    private final FreezeDetector freezeDetector = new FreezeDetector(Duration.ofSeconds(5));
    private long lastBeat;
    /** Stands for the list of members. */
    private int changes;

    /** The due rosters of one beat, some of which may have just moved here, and what takes their reports. */
    public record Beat(Set<Integer> keys, Set<Integer> newKeys, Consumer<Map<Integer, TurnReport>> reports) {}

    static {
        // Simulated freezes would fill the log
        ((Logger) LoggerFactory.getLogger(FreezeDetector.class)).setLevel(Level.ERROR);
    }

    public SimulatedPatrol() {
        freezeDetector.startAt(0, Set.of(-1, changes));
    }

    public void freeze(long from, long until) {
        var unused = suspendsTurns(from);
        unused = beat(until);
    }

    public void rejoined() {
        freezeDetector.rejoined();
    }

    public void membersChanged() {
        changes++;
    }

    public long suspension() {
        return freezeDetector.suspension();
    }

    public void confirmed(long suspension) {
        freezeDetector.confirmed(suspension, Set.of(-1, changes));
    }

    /** Whether to skip a beat. The simulator leaves out idle beats; the detector must not take this for a freeze. */
    public boolean suspendsTurns(long now) {
        while (now - lastBeat > IDLE_BEAT) {
            var unused = beat(lastBeat + IDLE_BEAT);
        }
        return beat(now);
    }

    private boolean beat(long now) {
        lastBeat = now;
        return freezeDetector.suspendsTurns(now * NANOS, Set.of(-1, changes));
    }

    public Beat takeDue(Set<Integer> own, long now, long nextBeatAt) {
        DueRosters.Beat beat = dueRosters.takeDue(own, now, nextBeatAt);
        Set<Integer> keys = new HashSet<>(beat.newKeys());
        keys.addAll(beat.knownKeys());
        return new Beat(keys, beat.newKeys(), reports -> dueRosters.complete(beat, reports));
    }

    public void sweep(Map<Integer, SweepReport> reports) {
        dueRosters.update(reports);
    }

    public long nextDueAt() {
        return dueRosters.nextDueAt();
    }
}
