package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.BatchingRosters;
import dev.dispatch.engine.cluster.Delay;
import dev.dispatch.grid.roster.Roster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The {@link RosterLink}s of one kind: one for each roster that this instance owns, or to which it still owes a result.
 * It follows the rosters as they move. Only the thread of the {@link TurnLoop} calls it, except for
 * {@link #invalidate}.
 */
final class RosterLinks {
    private static final Comparator<RosterLink> BY_DEADLINE = Comparator.comparingLong(RosterLink::oldestDeadline);

    private final Map<Integer, RosterLink> byKey = new HashMap<>();
    private final BatchingRosters rosters;
    private final DeadlinePoller sweeper;
    private volatile boolean isOutdated = true;

    RosterLinks(BatchingRosters rosters, DeadlinePoller sweeper) {
        this.rosters = rosters;
        this.sweeper = sweeper;
    }

    /** Notes that rosters may have moved, or were replaced. Any thread may call this method. */
    void invalidate() {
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
            sweeper.resetBackoff();
        }
        if (wasOutdated || sweeper.millisUntilNext(now) <= 0) {
            sweeper.sweep(
                    updateOwners(), now, reports -> forEach(link -> link.onSweep(reports.get(link.key), nextToken)));
        }
        byKey.values().removeIf(link -> !link.isOwn() && link.isIdle());
    }

    /** Finds rosters that have moved, but sends nothing to them. */
    void refreshLocally() {
        if (isOutdated) {
            updateOwners();
        }
    }

    long millisUntilRefresh(long now) {
        return sweeper.millisUntilNext(now);
    }

    /** Returns the keys of the rosters that this instance owns. */
    private Set<Integer> updateOwners() {
        Set<Integer> own = rosters.own();
        own.forEach(key -> byKey.computeIfAbsent(key, RosterLink::new));
        forEach(link -> link.setOwn(own.contains(link.key)));
        return own;
    }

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
        called.sort(Comparator.comparingLong(link -> link.forecast.nextCallAt()));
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

    int turnCount() {
        int count = 0;
        for (RosterLink link : byKey.values()) {
            count += link.turnCount();
        }
        return count;
    }

    /** See {@link RosterForecast#advanceExtraRound}. */
    long advanceExtraRounds(long now) {
        long next = Roster.NEVER;
        for (RosterLink link : byKey.values()) {
            next = Math.min(next, link.forecast.advanceExtraRound(now));
        }
        return next;
    }

    long nextExchangeAfter(long time) {
        long next = Roster.NEVER;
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
