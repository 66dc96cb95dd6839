package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.Meters;
import dev.dispatch.engine.roster.application.WorkerRoster;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The meters of a kind at this instance. Also logs which setting makes turns late. */
final class KindMetrics {
    private static final long LATE_MILLIS = 5_000;
    private static final long WARN_MILLIS = 60_000;
    private static final long WINDOW_MILLIS = 40_000;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Meters meters;
    private final String kind;

    private final LongConsumer completed;
    private final LongConsumer failed;
    private final Runnable timeouts;

    /** The greatest lateness in each of the last three windows, the present one first. */
    private final long[] windows = new long[3];

    private long windowSince;
    private volatile long maxLatenessMillis;

    private volatile int running;
    private long maxLatenessSinceReport;
    private long warnedAt;

    /** {@code workers} counts the workers in the rosters of this instance. */
    KindMetrics(Meters meters, WorkerKind<?> kind, Supplier<WorkerRoster.Count> workers) {
        this.meters = meters;
        this.kind = kind.name();

        this.completed = turns("completed");
        this.failed = turns("failed");
        this.timeouts = meters.counter(
                "dispatch.workers.timeouts",
                "Attempts that have ended here after their timeout, with any outcome",
                "kind",
                this.kind);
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
                () -> maxLatenessMillis / 1e3);
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        meters.gauge("dispatch.workers." + name, description, null, value, "kind", kind);
    }

    private LongConsumer turns(String outcome) {
        return meters.timer(
                "dispatch.workers.turns",
                "Attempts of turns that have ended here, with their duration",
                "kind",
                kind,
                "outcome",
                outcome);
    }

    /** The greatest lateness of a turn in the last two minutes. Any thread may ask. */
    Duration lateness() {
        return Duration.ofMillis(maxLatenessMillis);
    }

    void count(RunningTurn<?> turn, long now) {
        (turn.result().isFailure() ? failed : completed).accept(turn.nanos());
        maxLatenessSinceReport = Math.max(maxLatenessSinceReport, turn.lateness(now));
        if (turn.isTimedOut()) {
            timeouts.run();
        }
    }

    /**
     * Updates the gauges, and warns of late turns. Must be called once a second while the kind has work, and now and then at rest.
     *
     * @param waitMillis how long the oldest due turn has been unable to begin
     * @param bottleneck the probable reason if turns are late; null if none is known
     */
    void report(int busyThreads, long waitMillis, @Nullable String bottleneck, long now) {
        running = busyThreads;
        long late = Math.max(maxLatenessSinceReport, waitMillis);
        maxLatenessSinceReport = 0;
        if (Math.abs(now - windowSince) >= WINDOW_MILLIS) {
            windowSince = now;
            System.arraycopy(windows, 0, windows, 1, windows.length - 1);
            windows[0] = 0;
        }
        windows[0] = Math.max(windows[0], late);
        maxLatenessMillis = Arrays.stream(windows).max().orElse(0);
        if (late > LATE_MILLIS && Math.abs(now - warnedAt) > WARN_MILLIS && bottleneck != null) {
            warnedAt = now;
            log.warn("Turns of {} are {} s late: {}", kind, late / 1_000, bottleneck);
        }
    }
}
