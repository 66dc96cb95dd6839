package dev.dispatch.engine.turn;

import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.worker.Workers;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.TimeWindowMax;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The meters of a kind at this instance. Also logs failures, and which setting makes turns late. */
final class KindMetrics {
    private static final long LATE_MILLIS = 5_000;
    private static final long WARN_MILLIS = 60_000;

    /** In a minute. If a service is down, thousands may fail. */
    private static final int LOGGED_FAILURES = 10;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final MeterRegistry registry;
    private final String kind;
    private final WorkerSettings settings;
    private final Timer completed;
    private final Timer failed;
    private final Counter timeouts;

    /** Of the last two minutes, in three windows that rotate. */
    private final TimeWindowMax lateMillis =
            new TimeWindowMax(Clock.SYSTEM, Duration.ofSeconds(40).toMillis(), 3);

    private volatile int running;
    private long latestMillis;
    private long warnedAt;
    private long failuresSince;
    private int failures;

    /** {@code workers} counts those that live here. */
    KindMetrics(MeterRegistry registry, WorkerKind<?> kind, Supplier<WorkerRoster.Count> workers) {
        this.registry = registry;
        this.kind = kind.name();
        this.settings = kind.settings();
        this.completed = turns("completed");
        this.failed = turns("failed");
        this.timeouts = Counter.builder("dispatch.workers.timeouts")
                .description("Attempts that have ended here after their timeout, with any outcome")
                .tag("kind", this.kind)
                .register(registry);
        gauge("alive", "Workers that live here", () -> workers.get().workers());
        gauge(
                "failing",
                "Workers here whose last attempt has failed",
                () -> workers.get().failing());
        gauge("paused", "Workers here that are paused", () -> workers.get().paused());
        gauge("running", "Turns that run here", () -> running);
        gauge(
                "lateness.max.seconds",
                "Greatest lateness of a turn in the last two minutes",
                () -> lateMillis.poll() / 1e3);
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder("dispatch.workers." + name, value)
                .description(description)
                .tag("kind", kind)
                .register(registry);
    }

    private Timer turns(String outcome) {
        return Timer.builder("dispatch.workers.turns")
                .description("Attempts of turns that have ended here, with their duration")
                .tags("kind", kind, "outcome", outcome)
                .register(registry);
    }

    void count(RunningTurn<?> turn, long now) {
        WorkerRoster.Result result = turn.result();
        (result.isFailure() ? failed : completed).record(turn.nanos(), TimeUnit.NANOSECONDS);
        latestMillis = Math.max(latestMillis, turn.lateness(now));
        boolean isTimedOut =
                TimeUnit.NANOSECONDS.toMillis(turn.nanos()) > settings.timeout().toMillis();
        if (isTimedOut) {
            timeouts.increment();
        }
        if (result.isFailure()) {
            logTrouble(turn.name(), "failed: " + result.failure(), now);
        } else if (isTimedOut) {
            logTrouble(
                    turn.name(),
                    "took %d ms, longer than dispatch.workers.%s.timeout; it ended normally, so its result counts"
                            .formatted(result.tookMillis(), kind),
                    now);
        }
    }

    private void logTrouble(String name, String trouble, long now) {
        if (Math.abs(now - failuresSince) > WARN_MILLIS) {
            failuresSince = now;
            failures = 0;
        }
        failures++;
        if (failures <= LOGGED_FAILURES) {
            log.warn("A turn of {} ({}) {}", name, kind, trouble);
        } else if (failures == LOGGED_FAILURES + 1) {
            log.warn("More turns of {} fail or time out; the next ones are logged in a minute", kind);
        }
    }

    /**
     * Expected once a second.
     *
     * @param waitMillis how long the oldest due turn has been unable to begin
     * @param obstacle the probable reason if turns are late; null if none is known
     */
    void report(int busyThreads, long waitMillis, @Nullable String obstacle, long now) {
        running = busyThreads;
        long late = Math.max(latestMillis, waitMillis);
        latestMillis = 0;
        lateMillis.record((double) late);
        if (late > LATE_MILLIS && Math.abs(now - warnedAt) > WARN_MILLIS && obstacle != null) {
            warnedAt = now;
            log.warn("Turns of {} are {} s late: {}", kind, late / 1_000, obstacle);
        }
    }
}
