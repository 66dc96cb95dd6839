package dev.dispatch.center.superhero.patrol;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.cluster.LifecyclePhase;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.superhero.registry.PlannedTerminations;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.checks.FreezeDetector;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/**
 * Repeats the tasks of {@link PatrolLoop}, and executes planned terminations, while this center is a member of the
 * cluster. A task that throws an exception runs again.
 */
@Component
class PatrolLifecycle implements SmartLifecycle {
    private final HazelcastInstance hazelcast;
    private final Gate gate;
    private final Rosters rosters;
    private final PatrolLoop loop;
    private final PlannedTerminations terminations;
    private final TaskFailures failures;
    private final Duration beat;
    private final Duration sweep;
    private final FreezeDetector freezeDetector;
    private volatile List<Loop> tasks = List.of();

    PatrolLifecycle(
            HazelcastInstance hazelcast,
            Instances instances,
            Rosters rosters,
            PatrolLoop loop,
            PlannedTerminations terminations,
            DispatchProperties properties,
            CenterProperties settings,
            TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.gate = instances.gate();
        this.rosters = rosters;
        this.loop = loop;
        this.terminations = terminations;
        this.failures = failures;
        this.freezeDetector = new FreezeDetector(properties.cluster().failureDetection());
        this.beat = settings.patrol().beat();
        // Sweep twice in a turn interval, so that the first turn of a new hero is not late
        this.sweep = Duration.ofMillis(
                Math.min(1_000, Math.max(20, settings.hero().turnInterval().toMillis() / 2)));
    }

    @Override
    public void start() {
        gate.setFreezeCheck(freezeDetector.watch(hazelcast, rosters::askOthers));
        tasks = List.of(
                repeat("beat", this::beat, () -> untilNextBeat(loop.untilDue(), beat)),
                repeat("sweep", loop::sweep, () -> sweep),
                // All centers report at the same time, so a page changes once a second, not once per center
                repeat("report", loop::report, () -> Duration.between(Instant.now(), nextSecond(Instant.now()))),
                repeat("terminations", terminations::executeDue, () -> Duration.ofMillis(500)));
    }

    /** Each task has its own thread, so a slow task delays no other. */
    private Loop repeat(String name, Runnable work, Supplier<Duration> pause) {
        LongSupplier step = () -> {
            work.run();
            return pause.get().plusNanos(999_999).toMillis(); // rounds up, because an early beat finds nothing due
        };
        long firstPause = pause.get().toMillis();
        Loop task = new Loop("patrol-" + name, step, firstPause, failures.of(name));
        task.startAfter(firstPause);
        return task;
    }

    @Override
    public void stop() {
        tasks.forEach(Loop::abort);
        tasks = List.of();
    }

    @Override
    public boolean isRunning() {
        return !tasks.isEmpty();
    }

    @Override
    public int getPhase() {
        return LifecyclePhase.TURNS;
    }

    private void beat() {
        if (!gate.isSuspended()) {
            loop.beat();
        }
    }

    /**
     * Returns the pause before the next beat. It is at most {@code interval}, even if nothing is due, because a roster
     * with overdue turns can move here at any time. If the next deadline is one to two intervals away, the pause is
     * shorter. That beat finds nothing due, but the beat after it meets the deadline exactly.
     */
    static Duration untilNextBeat(Duration untilDue, Duration interval) {
        boolean isBetweenBeats = untilDue.compareTo(interval) > 0 && untilDue.compareTo(interval.multipliedBy(2)) < 0;
        return isBetweenBeats ? untilDue.minus(interval) : interval;
    }

    /** The first full second that is more than half a second away, because a timer can be early. */
    static Instant nextSecond(Instant now) {
        return now.plusMillis(1_500).truncatedTo(ChronoUnit.SECONDS);
    }
}
