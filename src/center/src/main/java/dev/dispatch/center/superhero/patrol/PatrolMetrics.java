package dev.dispatch.center.superhero.patrol;

import dev.dispatch.center.cluster.CenterReport;
import dev.dispatch.center.cluster.RollingRate;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.superhero.Turn.Outcome;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.center.superhero.roster.TurnReport.Lateness;
import dev.dispatch.grid.roster.Placement.Reason;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.TimeWindowMax;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/** The meters of the patrol, and the totals for the report to the other centers. Thread-safe. */
@Component
public class PatrolMetrics {
    private final MeterRegistry registry;
    /** In the order of {@link Outcome}. */
    private final List<Counter> turns;

    private final Counter fallen;

    /** The time from sending a beat to its last answer. */
    final Timer beats;

    private final RollingRate turnRate = new RollingRate();
    /** Of the last two minutes, in three windows that rotate. */
    private final TimeWindowMax maxLateMillis =
            new TimeWindowMax(Clock.SYSTEM, Duration.ofSeconds(40).toMillis(), 3);

    private final long[] lateCounts = new long[Lateness.BOUNDS_MILLIS.size() + 1];
    private long sumLateMillis;
    private long maxLateMillisToReport;
    private volatile long heroes;
    private volatile long takeoverGapMillis;

    PatrolMetrics(MeterRegistry registry) {
        this.registry = registry;
        this.turns = Stream.of(Outcome.values())
                .map(outcome -> outcome.name().toLowerCase(Locale.ROOT))
                .map(outcome -> counter("dispatch.turns", "Turns taken here", "outcome", outcome))
                .toList();
        this.fallen = counter("dispatch.heroes.fallen", "Superheroes that fell here");
        Stream.of(Reason.values())
                .filter(reason -> reason != Reason.OTHER)
                .forEach(this::rehomed); // exports them before the first takeover
        this.beats = Timer.builder("dispatch.beats")
                .description("Time from sending a beat to its last answer")
                .register(registry);
        gauge("dispatch.heroes", "Superheroes at home here", () -> heroes);
        // operations.MetricsConfiguration exports the histogram
        gauge(
                "dispatch.turn.lateness.seconds.max",
                "Maximum lateness of a turn in the last two minutes",
                () -> maxLateMillis.poll() / 1e3);
        Gauge.builder("dispatch.takeover.gap", () -> takeoverGapMillis / 1e3)
                .description("Maximum lateness of a turn in the last takeover by this center")
                .baseUnit("seconds")
                .register(registry);
    }

    synchronized void count(TurnReport report) {
        for (int outcome = 0; outcome < turns.size(); outcome++) {
            turns.get(outcome).increment(report.outcomes()[outcome]);
        }
        fallen.increment(report.fallen().size());
        Lateness lateness = report.lateness();
        long[] counts = lateness.counts();
        Arrays.setAll(lateCounts, bucket -> lateCounts[bucket] + counts[bucket]);
        sumLateMillis += lateness.sumMillis();
        maxLateMillisToReport = Math.max(maxLateMillisToReport, lateness.maxMillis());
        maxLateMillis.record((double) lateness.maxMillis());
    }

    void count(Takeover takeover) {
        rehomed(takeover.reason()).increment((double) takeover.heroes());
        takeoverGapMillis = takeover.gapMillis();
    }

    /** Returns the figures for the other centers, with the number of heroes that now live here. */
    synchronized CenterReport report(Instant now, long present) {
        heroes = present;
        double taken = turns.stream().mapToDouble(Counter::count).sum();
        double rate = turnRate.perSecond(System.nanoTime(), taken);
        long late = maxLateMillisToReport;
        maxLateMillisToReport = 0;
        return new CenterReport(now, present, rate, (long) taken, (long) fallen.count(), late);
    }

    /** The lateness of all turns since the start; the maximum covers the last two minutes. */
    public synchronized Lateness lateness() {
        return new Lateness(lateCounts.clone(), sumLateMillis, (long) maxLateMillis.poll());
    }

    private Counter rehomed(Reason reason) {
        String tag = reason.name().toLowerCase(Locale.ROOT);
        return counter("dispatch.heroes.rehomed", "Superheroes that moved here from another center", "reason", tag);
    }

    private Counter counter(String name, String description, String... tags) {
        return Counter.builder(name).description(description).tags(tags).register(registry);
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(registry);
    }
}
