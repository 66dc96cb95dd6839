package dev.dispatch.engine.turn;

import dev.dispatch.engine.registry.protocol.RosterQuery.SweepReport;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerRoster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a {@link TurnLoop} knows of a roster, and what it still has to tell it. One exchange is under way at a time. */
final class RosterLink {
    /** A result waits for others of its roster for a tenth of the time of its turn, within these limits. */
    private static final long MIN_COLLECT_MILLIS = 20;

    private static final long MAX_COLLECT_MILLIS = 100;

    /** After this time, the answer to an exchange is taken for lost, such as in a full heap. */
    private static final long ANSWER_MILLIS = 30_000;

    final int key;
    long nextTurnAt = Roster.NEVER;
    boolean hasSuspect;

    /** Until the roster is loaded, it cannot fence an exchange that was given up. So none may ask for turns. */
    boolean exists;

    /** Attempts without a result, by their token. */
    private final Map<Long, RunningTurn<?>> running = new LinkedHashMap<>();

    /** Results that the roster does not have yet. */
    private final List<WorkerRoster.Result> results = new ArrayList<>();

    private long deliverAt = Roster.NEVER;
    private boolean isOwn = true;
    private long lastToken;

    /** Null while none is under way. */
    private WorkerRoster.@Nullable Exchange exchange;

    /** The roster may have attempts that no longer run, or not know where it lives. */
    private boolean isUnsettled = true;

    /** As the last answer said. */
    private long waitingSince = Roster.NEVER;

    /** Since when a turn is known to be due, without an answer since. */
    private long unansweredSince = Roster.NEVER;

    RosterLink(int key) {
        this.key = key;
    }

    boolean isDue(long now) {
        return exchange == null && hasDueTurns(now);
    }

    boolean hasDueTurns(long now) {
        return isOwn && nextTurnAt <= now;
    }

    /** Whether an exchange is needed even if this instance can take no turn. */
    boolean mustTell(long now) {
        return exchange == null
                && (isUnsettled || (!results.isEmpty() && (running.isEmpty() || untilDelivery(now) <= 0)));
    }

    private long untilDelivery(long now) {
        return deliverAt - now > MAX_COLLECT_MILLIS ? 0 : deliverAt - now; // the clock may have stepped back
    }

    /** The time until the next exchange, unless an answer or a free thread must come first. */
    long untilNext(long now) {
        long untilDue = nextTurnAt > now ? nextTurnAt - now : Roster.NEVER;
        return exchange != null ? Roster.NEVER : results.isEmpty() ? untilDue : Math.min(untilDue, untilDelivery(now));
    }

    /** How long the oldest due turn has been unable to begin, for any reason. Expected once a second. */
    long waitMillis(long now) {
        unansweredSince = hasDueTurns(now) ? Math.min(unansweredSince, now) : Roster.NEVER;
        long inRoster = isOwn ? now - Math.min(now, Math.min(waitingSince, unansweredSince)) : 0;
        return running()
                .filter(turn -> !turn.hasBegun())
                .mapToLong(turn -> turn.lateness(now))
                .reduce(inRoster, Math::max);
    }

    boolean isSettled() {
        return !isUnsettled && exchange == null && running.isEmpty() && results.isEmpty();
    }

    Stream<RunningTurn<?>> running() {
        return running.values().stream();
    }

    /** How many turns this instance has or may get. */
    int turns() {
        return running.size() + requested();
    }

    /** How many turns the exchange that is under way may bring. */
    int requested() {
        return exchange == null || exchange.request() == null
                ? 0
                : exchange.request().limit();
    }

    /** Whether this instance has or may get the turn of a suspect. */
    boolean runsSuspect() {
        return (exchange != null
                        && exchange.request() != null
                        && exchange.request().takesSuspect())
                || running().anyMatch(RunningTurn::isSuspect);
    }

    /** Notes whether the roster lives here, and returns whether it can be forgotten. */
    boolean setOwn(boolean own) {
        isUnsettled |= isOwn != own;
        isOwn = own;
        return !isOwn && isSettled();
    }

    /** Ignores a sweep if an exchange has begun since; {@code token} was the next one at the time of the sweep. */
    void swept(@Nullable SweepReport report, long token) {
        exists = report != null;
        if (report != null && lastToken < token && exchange == null) {
            nextTurnAt = Math.min(nextTurnAt, report.nextTurnAt());
            isUnsettled |= !report.atHome(); // such as after it was loaded from the store
        }
    }

    /** While this instance stops, it keeps a failure to itself: another instance then repeats the turn at once. */
    void end(RunningTurn<?> turn, boolean isEnding, long now) {
        running.remove(turn.token());
        WorkerRoster.Result result = turn.result();
        if (isEnding && result.isFailure()) {
            isUnsettled = true;
            return;
        }
        long wait = Math.max(MIN_COLLECT_MILLIS, Math.min(MAX_COLLECT_MILLIS, result.tookMillis() / 10));
        deliverAt = Math.min(
                deliverAt, Math.min(now + wait, Math.max(now, result.next().at())));
        results.add(result);
    }

    /** Gives up turns and an exchange that will never end. The roster hands out those turns again. */
    void dropLost(long now) {
        isUnsettled |= running.values().removeIf(RunningTurn::isAbandoned);
        if (exchange != null && now - exchange.here().since().toEpochMilli() > ANSWER_MILLIS) {
            repeat();
        }
    }

    void cancelWaiting() {
        isUnsettled |= running.values().removeIf(RunningTurn::cancel);
    }

    WorkerRoster.Exchange begin(
            Placement here, UUID process, WorkerRoster.Request request, long firstToken, long term) {
        long[] tokens = running.keySet().stream().mapToLong(Long::longValue).toArray();
        exchange = new WorkerRoster.Exchange(
                here, process, isOwn ? request : null, firstToken, WorkerRoster.Results.of(results), tokens, term);
        results.clear();
        deliverAt = Roster.NEVER;
        isUnsettled = false;
        lastToken = firstToken;
        return exchange;
    }

    /** Asks for an exchange, after one that is under way. */
    void wake() {
        exists = true;
        isUnsettled = true;
    }

    boolean awaits(WorkerRoster.Exchange sent) {
        return exchange != null && exchange.firstToken() == sent.firstToken();
    }

    /** Asks for an exchange, and gives up one that is under way. The roster refuses results that it has. */
    void repeat() {
        if (exchange != null) {
            exchange.results().forEach(results::add);
        }
        exchange = null;
        isUnsettled = true;
    }

    /** {@code turns} are those of the answer that this instance takes; the next exchange returns the others. */
    void accept(WorkerRoster.Answer answer, List<? extends RunningTurn<?>> turns) {
        exchange = null;
        nextTurnAt = answer.nextTurnAt();
        waitingSince = answer.waitingSince();
        unansweredSince = Roster.NEVER;
        exists |= nextTurnAt != Roster.NEVER;
        hasSuspect = answer.hasSuspect();
        isUnsettled |= turns.size() < answer.due().size();
        for (long token : answer.revoked()) {
            RunningTurn<?> turn = running.get(token);
            if (turn != null) {
                turn.interrupt("Interrupted, as the worker was terminated, or goes on at another instance");
            }
        }
        turns.forEach(turn -> running.put(turn.token(), turn));
    }
}
