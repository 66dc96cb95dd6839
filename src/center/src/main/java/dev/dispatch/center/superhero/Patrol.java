package dev.dispatch.center.superhero;

import dev.dispatch.center.cluster.CenterReport;
import dev.dispatch.center.cluster.RollingRate;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.superhero.HeroEvent.Fallen.Fall;
import dev.dispatch.center.superhero.PastTurn.Outcome;
import dev.dispatch.worker.InstanceChangedEvent;
import dev.dispatch.worker.Turn;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Counts what the heroes at this center do, for the metrics, the feed and the charts. A turn that is repeated after a
 * crash counts twice. Thread-safe.
 */
@Component
class Patrol {
    private static final Duration[] LATENESS_BUCKETS = IntStream.of(
                    5, 10, 25, 50, 75, 100, 110, 125, 150, 200, 300, 400, 500, 600, 800, 1_000, 1_500, 2_000, 5_000,
                    10_000, 30_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final InstantSource clock;
    private final Map<Outcome, Counter> turns = new EnumMap<>(Outcome.class);
    private final Counter fallen;
    private final Counter lostCenters;
    private final Timer lateness;
    private final RollingRate turnRate = new RollingRate();
    private final LongAccumulator maxLateMillis = new LongAccumulator(Math::max, 0);
    private final BlockingQueue<Fall> falls = new LinkedBlockingQueue<>();
    private volatile long readyAt;
    private volatile long heroes;
    private volatile long takeoverGapMillis;

    Patrol(MeterRegistry registry, InstantSource clock) {
        this.registry = registry;
        this.clock = clock;
        for (Outcome outcome : Outcome.values()) {
            turns.put(outcome, counter("dispatch.turns", "Turns taken here", "outcome", tag(outcome)));
        }
        fallen = counter("dispatch.heroes.fallen", "Superheroes that fell here");
        lostCenters =
                counter("dispatch.centers.lost", "Other centers that this one has seen crash, freeze or be cut off");
        lateness = Timer.builder("dispatch.turn.lateness")
                .description("Time from the deadline of a turn to the turn")
                .serviceLevelObjectives(LATENESS_BUCKETS)
                .distributionStatisticExpiry(Duration.ofSeconds(40)) // the maximum covers three such windows
                .register(registry);
        Stream.of(Takeover.Reason.values())
                .filter(reason -> reason != Takeover.Reason.OTHER)
                .forEach(this::rehomed); // exports them before the first takeover
        Gauge.builder("dispatch.heroes", () -> heroes)
                .description("Superheroes at home here")
                .register(registry);
        Gauge.builder("dispatch.takeover.gap", () -> takeoverGapMillis / 1e3)
                .description("Maximum lateness of a turn in the last takeover by this center")
                .baseUnit("seconds")
                .register(registry);
    }

    /** Turns begin now. The time in which all centers were down does not count as lateness. */
    @EventListener(ApplicationReadyEvent.class)
    void begin() {
        readyAt = clock.millis();
    }

    void count(Turn turn, Superhero before, Superhero after) {
        long now = clock.millis();
        long lateMillis = Math.max(0, now - Math.max(turn.dueAt().toEpochMilli(), readyAt));
        lateness.record(lateMillis, TimeUnit.MILLISECONDS);
        maxLateMillis.accumulate(lateMillis);
        Objects.requireNonNull(turns.get(Outcome.of(before, after))).increment();
        if (after.hasFallen()) {
            fallen.increment();
            falls.add(new Fall(turn.name(), Instant.ofEpochMilli(now)));
        }
    }

    /** A takeover would be too late for an alert, because it waits for the turns of its heroes. */
    @EventListener
    void count(InstanceChangedEvent event) {
        if (event.change() == InstanceChangedEvent.Change.LOST) {
            lostCenters.increment();
        }
    }

    void count(Takeover takeover) {
        rehomed(takeover.reason()).increment((double) takeover.heroes());
        takeoverGapMillis = takeover.gapMillis();
    }

    /** Removes and returns the falls since the last call. */
    List<Fall> takeFalls() {
        List<Fall> taken = new ArrayList<>();
        falls.drainTo(taken);
        return taken;
    }

    /** Returns the figures for the other centers, with the number of heroes that now live here. */
    CenterReport report(long present) {
        heroes = present;
        double taken = turns.values().stream().mapToDouble(Counter::count).sum();
        double rate = turnRate.perSecond(System.nanoTime(), taken);
        return new CenterReport(
                clock.instant(), present, rate, (long) taken, (long) fallen.count(), maxLateMillis.getThenReset());
    }

    private Counter rehomed(Takeover.Reason reason) {
        return counter(
                "dispatch.heroes.rehomed", "Superheroes that moved here from another center", "reason", tag(reason));
    }

    private Counter counter(String name, String description, String... tags) {
        return Counter.builder(name).description(description).tags(tags).register(registry);
    }

    private static String tag(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
