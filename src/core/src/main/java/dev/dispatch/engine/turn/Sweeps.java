package dev.dispatch.engine.turn;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.RosterQuery.SweepReport;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.springframework.util.ErrorHandler;

/**
 * Finds the rosters of this instance that have no watcher, as after a load, move or merge. Sweeps back off while they find
 * none. Only the {@link TurnLoop} calls it.
 */
final class Sweeps {
    private static final long MIN_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 10_000;

    /** Sweeps of many kinds can overload the partition threads. Each waits for a multiple of the time of the last one, up to a limit. */
    private static final int PAUSE_PER_DURATION = 10;

    private static final long MAX_OVERLOAD_MILLIS = 2_000;

    private final Rosters rosters;
    private final InstantSource clock;
    private final Executor loop;
    private final ErrorHandler failures;

    private Set<Integer> swept = Set.of();
    private long sweptAt;
    private long pause = MIN_PAUSE_MILLIS;
    private long overloadPause;

    /** {@code loop} runs a task in the thread of the loop. */
    Sweeps(Rosters rosters, InstantSource clock, Executor loop, ErrorHandler failures) {
        this.rosters = rosters;
        this.clock = clock;
        this.loop = loop;
        this.failures = failures;
    }

    /** Ends the backoff. */
    void hurry() {
        pause = MIN_PAUSE_MILLIS;
    }

    /** The milliseconds until the next sweep. */
    long untilNext(long now) {
        return Math.max(pause, overloadPause) - Math.abs(now - sweptAt);
    }

    /** Sweeps if it is time, or if these are other rosters than before. Those that do not exist have no report. */
    void sweep(Set<Integer> own, long now, Consumer<Map<Integer, SweepReport>> reported) {
        if (own.equals(swept) && untilNext(now) > 0) {
            return;
        }
        swept = own;
        sweptAt = now;
        pause = Math.min(MAX_PAUSE_MILLIS, 2 * pause);
        overloadPause = MAX_OVERLOAD_MILLIS; // until the answer
        rosters.sweep(own)
                .whenCompleteAsync(
                        (reports, failure) -> {
                            long took = clock.millis() - now;
                            loop.execute(() -> {
                                if (failure != null) {
                                    hurry();
                                    failures.handleError(failure);
                                    return;
                                }
                                overloadPause = Math.min(MAX_OVERLOAD_MILLIS, PAUSE_PER_DURATION * took);
                                if (reports.size() < own.size()
                                        || !reports.values().stream().allMatch(SweepReport::atHome)) {
                                    hurry();
                                }
                                reported.accept(reports);
                            });
                        },
                        Runnable::run);
    }
}
