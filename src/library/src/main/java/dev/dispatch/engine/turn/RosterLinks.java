package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.Delay;
import dev.dispatch.engine.cluster.Rosters;
import dev.dispatch.engine.cluster.protocol.RosterQuery.SweepReport;
import dev.dispatch.engine.model.value.Deadline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ErrorHandler;

/**
 * The {@link RosterLink}s of one kind: one for each roster that this instance owns, or to which it still owes a result.
 * It follows the rosters as they move.
 *
 * <p>A roster normally announces a new deadline to the turn loop. But after a load, move or merge, the roster does not
 * know that loop. So this class also polls the rosters of this instance, which is called a sweep. The sweeps back off
 * while they find no such roster. They do not poll for a missing roster, because its load is announced.
 *
 * <p>Only the thread of the {@link TurnLoop} calls this class, except for {@link #invalidate}.
 */
final class RosterLinks {
    private static final long MIN_SWEEP_PAUSE_MILLIS = 100;
    private static final long MAX_SWEEP_PAUSE_MILLIS = 10_000;

    /**
     * How long a sweep waits for the answer to the last one. Otherwise the sweeps of many kinds could pile up, and fill
     * the heap.
     */
    private static final long SWEEP_TIMEOUT_MILLIS = 2_000;

    private static final Comparator<RosterLink> BY_DEADLINE =
            Comparator.comparingLong(link -> link.deadlines.oldestDeadline());

    private final Map<Integer, RosterLink> byKey = new HashMap<>();
    private final Rosters rosters;
    private final Executor loop;
    private final ErrorHandler failures;
    private volatile boolean isOutdated = true;

    /** Whether rosters may have moved since the links last learned their owners. */
    private volatile boolean areOwnersOutdated = true;

    private Set<Integer> swept = Set.of();
    private long sweptAt;
    private long sweepPause = MIN_SWEEP_PAUSE_MILLIS;
    private boolean awaitsSweep;

    /** {@code loop} runs a task in the thread of the turn loop. */
    RosterLinks(Rosters rosters, Executor loop, ErrorHandler failures) {
        this.rosters = rosters;
        this.loop = loop;
        this.failures = failures;
    }

    /** Notes that rosters may have moved, or were replaced. Any thread may call this method. */
    void invalidate() {
        areOwnersOutdated = true;
        isOutdated = true;
    }

    /**
     * Finds rosters that have moved or were replaced, and drops the links that are no longer needed.
     *
     * @param nextToken the first token of the next exchange, by which a link recognizes an outdated report
     */
    void refresh(long nextToken, long now) {
        boolean wasOutdated = isOutdated;
        if (wasOutdated) {
            isOutdated = false;
            sweepPause = MIN_SWEEP_PAUSE_MILLIS;
        }
        if (wasOutdated || millisUntilSweep(now) <= 0) {
            Set<Integer> own = updateOwners();
            if (!own.equals(swept) || millisUntilSweep(now) <= 0) {
                sweep(own, nextToken, now);
            }
        }
        byKey.values().removeIf(link -> !link.isOwn() && link.isIdle());
    }

    /** Finds rosters that have moved, but sends nothing to them. */
    void refreshLocally() {
        if (areOwnersOutdated) {
            updateOwners();
        }
    }

    /** Returns the keys of the rosters that this instance owns. */
    private Set<Integer> updateOwners() {
        areOwnersOutdated = false;
        Set<Integer> own = rosters.own();
        own.forEach(key -> byKey.computeIfAbsent(key, RosterLink::new));
        forEach(link -> link.setOwn(own.contains(link.key)));
        return own;
    }

    long millisUntilSweep(long now) {
        if (awaitsSweep && rosters.isBacklogged()) {
            return SWEEP_TIMEOUT_MILLIS;
        }
        return Math.max(sweepPause, awaitsSweep ? SWEEP_TIMEOUT_MILLIS : 0) - Math.abs(now - sweptAt);
    }

    private void sweep(Set<Integer> own, long nextToken, long now) {
        swept = own;
        sweptAt = now;
        sweepPause = Math.min(MAX_SWEEP_PAUSE_MILLIS, 2 * sweepPause);
        awaitsSweep = true;
        rosters.sweep(own)
                .whenCompleteAsync(
                        (reports, failure) -> loop.execute(() -> onSweep(nextToken, reports, failure)), Runnable::run);
    }

    /** A roster that is not loaded has no report. */
    private void onSweep(long nextToken, Map<Integer, SweepReport> reports, @Nullable Throwable failure) {
        if (failure != null) {
            sweepPause = MIN_SWEEP_PAUSE_MILLIS;
            failures.handleError(failure);
            return;
        }
        awaitsSweep = false;
        if (!reports.values().stream().allMatch(SweepReport::atHome)) {
            sweepPause = MIN_SWEEP_PAUSE_MILLIS;
        }
        forEach(link -> link.onSweep(reports.get(link.key), nextToken));
    }

    // Questions to all links

    RosterLink of(RunningTurn<?> turn) {
        return Objects.requireNonNull(byKey.get(turn.rosterKey()));
    }

    void forEach(Consumer<RosterLink> action) {
        byKey.values().forEach(action);
    }

    /** Returns the links with the earliest deadline first. */
    List<RosterLink> byDeadline() {
        List<RosterLink> ordered = new ArrayList<>(byKey.values());
        ordered.sort(BY_DEADLINE);
        return ordered;
    }

    /** Returns the links that {@linkplain RosterLink#canFetchCalled can fetch for a caller}, the longest wait first. */
    List<RosterLink> called(long now) {
        List<RosterLink> called = new ArrayList<>();
        for (RosterLink link : byKey.values()) {
            if (link.canFetchCalled(now)) {
                called.add(link);
            }
        }
        called.sort(Comparator.comparingLong(link -> link.deadlines.nextCallAt()));
        return called;
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    boolean areIdle() {
        return byKey.values().stream().allMatch(RosterLink::isIdle);
    }

    boolean hasDueTurns(long time) {
        return byKey.values().stream().anyMatch(link -> link.hasDueTurns(time));
    }

    int size() {
        return byKey.size();
    }

    boolean runsSuspect() {
        return byKey.values().stream().anyMatch(RosterLink::runsSuspect);
    }

    boolean servesCaller() {
        return byKey.values().stream().anyMatch(RosterLink::servesCaller);
    }

    boolean hasSkippedBacklog() {
        return byKey.values().stream().anyMatch(link -> link.attempts.hasSkippedBacklog());
    }

    int requestedTurns() {
        return byKey.values().stream().mapToInt(RosterLink::requestedTurns).sum();
    }

    int usedCapacity(int share) {
        int used = 0;
        for (RosterLink link : byKey.values()) {
            used += link.usedCapacity(share);
        }
        return used;
    }

    int turnCount() {
        int count = 0;
        for (RosterLink link : byKey.values()) {
            count += link.turnCount();
        }
        return count;
    }

    /** Begins the extra rounds that are due. Returns the time of the next one. */
    long advanceExtraRounds(long now) {
        long next = Deadline.NEVER;
        for (RosterLink link : byKey.values()) {
            next = Math.min(next, link.deadlines.advanceExtraRound(now));
        }
        return next;
    }

    long nextExchangeAfter(long time) {
        long next = Deadline.NEVER;
        for (RosterLink link : byKey.values()) {
            next = Math.min(next, link.nextExchangeAfter(time));
        }
        return next;
    }

    List<Delay.ConnectionWait> connectionWaits() {
        return byKey.values().stream()
                .flatMap(link -> link.attempts.connectionWaits())
                .toList();
    }

    long sampleLongestWait(long now) {
        return byKey.values().stream()
                .mapToLong(link -> link.sampleLongestWait(now))
                .max()
                .orElse(0);
    }
}
