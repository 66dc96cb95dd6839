package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.BatchingRosters;
import dev.dispatch.grid.registry.RosterQuery.SweepReport;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.springframework.util.ErrorHandler;

/**
 * Polls the rosters of this instance for their next deadlines. A roster normally announces a deadline to its watcher,
 * but it has no watcher after a load, move or merge. The sweeps back off while they find no such roster. Only the
 * thread of the {@link TurnLoop} calls it.
 */
final class DeadlinePoller {
    private static final long MIN_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 10_000;

    /**
     * How long a sweep waits for the answer to the last one. Otherwise the sweeps of many kinds could pile up, and fill
     * the heap.
     */
    private static final long ANSWER_TIMEOUT_MILLIS = 2_000;

    private final BatchingRosters rosters;
    private final Executor loop;
    private final ErrorHandler failures;

    private Set<Integer> swept = Set.of();
    private long sweptAt;
    private long pause = MIN_PAUSE_MILLIS;
    private boolean awaitsAnswer;

    /** {@code loop} runs a task in the thread of the loop. */
    DeadlinePoller(BatchingRosters rosters, Executor loop, ErrorHandler failures) {
        this.rosters = rosters;
        this.loop = loop;
        this.failures = failures;
    }

    void resetBackoff() {
        pause = MIN_PAUSE_MILLIS;
    }

    long millisUntilNext(long now) {
        return Math.max(pause, awaitsAnswer ? ANSWER_TIMEOUT_MILLIS : 0) - Math.abs(now - sweptAt);
    }

    /**
     * Begins a sweep if one is due, or if the set of own rosters has changed. A roster that is not loaded has no
     * report.
     */
    void sweep(Set<Integer> own, long now, Consumer<Map<Integer, SweepReport>> reported) {
        if (own.equals(swept) && millisUntilNext(now) > 0) {
            return;
        }
        swept = own;
        sweptAt = now;
        pause = Math.min(MAX_PAUSE_MILLIS, 2 * pause);
        awaitsAnswer = true;
        rosters.sweep(own)
                .whenCompleteAsync(
                        (reports, failure) -> loop.execute(() -> {
                            if (failure != null) {
                                resetBackoff();
                                failures.handleError(failure);
                                return;
                            }
                            awaitsAnswer = false;
                            if (reports.size() < own.size()
                                    || !reports.values().stream().allMatch(SweepReport::atHome)) {
                                resetBackoff();
                            }
                            reported.accept(reports);
                        }),
                        Runnable::run);
    }
}
