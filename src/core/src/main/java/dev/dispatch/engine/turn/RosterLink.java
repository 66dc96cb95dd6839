package dev.dispatch.engine.turn;

import dev.dispatch.engine.registry.protocol.RosterQuery.SweepReport;
import dev.dispatch.engine.roster.Exchange;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.Results;
import dev.dispatch.engine.roster.Roster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a {@link TurnLoop} knows of a roster, and what it still has to tell it. One exchange is under way at a time. */
final class RosterLink {
    /** A result waits so long for the others of its roster. */
    private static final long COLLECT_MILLIS = 20;

    /** The least number of turns that an exchange asks for. */
    private static final int FEW_TURNS = 8;

    private static final long MIN_ANSWER_MILLIS = 1_000;
    private static final long MAX_ANSWER_MILLIS = 30_000;

    final int key;
    long nextTurnAt = Roster.NEVER;
    boolean hasSuspect;

    /** Until the roster is loaded, it cannot fence an exchange that was given up. So none may ask for turns. */
    boolean exists;

    /** Attempts without a result, by their token. */
    private final Map<Long, RunningTurn<?>> running = new LinkedHashMap<>();

    /** The tokens of attempts that must not begin. The partition thread adds a token, perhaps before the answer with that attempt arrives. */
    final Set<Long> withdrawn = ConcurrentHashMap.newKeySet();

    /** Results that the roster does not have yet. */
    private final List<Result> results = new ArrayList<>();

    private long deliverAt = Roster.NEVER;
    private boolean isOwn = true;
    private long lastToken;

    /** The earliest deadline that the roster has announced since the last exchange. It can arrive before the answer. */
    private long announced = Roster.NEVER;

    /** How many turns the last exchange brought that brought any. */
    private int lastTurns;

    private boolean hasBacklog;

    /** Null while none is under way. */
    private @Nullable Exchange exchange;

    /**
     * The timeout of an exchange, checked once a second. Hazelcast would wait 5 s for a backup that has moved. The timeout backs off while
     * answers are slow.
     */
    private long answerMillis = MIN_ANSWER_MILLIS;

    /** The roster may have attempts that no longer run, or not know where it lives. */
    private boolean isUnsettled = true;

    /** As the last answer said. */
    private long waitingSince = Roster.NEVER;

    /** Since when a turn is known to be due, without an answer since. */
    private long unansweredSince = Roster.NEVER;

    RosterLink(int key) {
        this.key = key;
    }

    /** Whether turns can be asked for that were due by this time. */
    boolean isDue(long time) {
        return exchange == null && hasDueTurns(time);
    }

    boolean hasDueTurns(long time) {
        return isOwn && nextTurnAt <= time;
    }

    /** Whether an exchange is needed even if this instance can take no turn. */
    boolean mustTell(long time) {
        return exchange == null && (isUnsettled || deliverAt <= time);
    }

    /** When the next exchange is due after this time; {@link Roster#NEVER} if an answer or a free thread must come first. */
    long nextAfter(long time) {
        return exchange != null
                ? Roster.NEVER
                : Math.min(deliverAt, isOwn && nextTurnAt > time ? nextTurnAt : Roster.NEVER);
    }

    /** How many turns to ask for. What an exchange may bring is reserved until its answer, so other rosters would wait for more. */
    int wanted() {
        return !exists ? 0 : hasBacklog ? Integer.MAX_VALUE : FEW_TURNS + 2 * lastTurns;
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

    void setOwn(boolean own) {
        isUnsettled |= isOwn != own;
        isOwn = own;
        if (!own) {
            cancelWaiting(); // a roster at another instance cannot withdraw them
        }
    }

    boolean isOwn() {
        return isOwn;
    }

    boolean canBeForgotten() {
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

    /**
     * Keeps the result of a turn for an exchange. While this instance stops, it keeps a failure to itself: another instance then repeats the turn
     * at once.
     *
     * @param rideMillis see {@link Pace#rideMillis}
     */
    void end(RunningTurn<?> turn, boolean isEnding, long now, long rideMillis) {
        running.remove(turn.token());
        Result result = turn.result();
        if (isEnding && result.isFailure()) {
            isUnsettled = true;
            return;
        }
        long ride = isOwn && nextTurnAt <= now + rideMillis ? nextTurnAt - now : 0;
        long wait = Math.max(ride, running.isEmpty() ? 0 : COLLECT_MILLIS);
        deliverAt = Math.min(
                deliverAt, Math.min(now + wait, Math.max(now, result.next().at())));
        results.add(result);
    }

    /** Gives up abandoned turns, and an exchange that has timed out. The roster hands out those turns again. */
    void dropLost(long now) {
        isUnsettled |= running.values().removeIf(RunningTurn::isAbandoned);
        deliverAt = results.isEmpty() ? deliverAt : Math.min(deliverAt, now); // the clock may have stepped back
        if (exchange != null && age(now) > answerMillis) {
            adaptAnswerMillis(now);
            repeat();
        }
    }

    private void adaptAnswerMillis(long now) {
        answerMillis = Math.max(MIN_ANSWER_MILLIS, Math.min(2 * age(now), MAX_ANSWER_MILLIS));
    }

    /** Of the exchange that is under way. */
    private long age(long now) {
        return now - Objects.requireNonNull(exchange).here().since().toEpochMilli();
    }

    /** Has the results delivered now. */
    void hurry() {
        isUnsettled |= !results.isEmpty();
    }

    void cancelWaiting() {
        isUnsettled |= running.values().removeIf(RunningTurn::cancel);
    }

    /** Gives up the withdrawn attempts that have not begun. */
    void cancelWithdrawn() {
        for (long token : List.copyOf(withdrawn)) {
            if (exchange == null || token < exchange.firstToken()) {
                cancel(token);
                withdrawn.remove(token);
            }
        }
    }

    private void cancel(long token) {
        RunningTurn<?> turn = running.get(token);
        if (turn != null && turn.cancel()) {
            running.remove(token);
            isUnsettled = true;
        }
    }

    /** Interrupts the running attempts, and asks for an exchange if there are any. */
    void interrupt(String reason) {
        isUnsettled |= !running.isEmpty();
        running().forEach(turn -> turn.interrupt(reason));
    }

    Exchange begin(
            Placement here,
            UUID process,
            String host,
            Exchange.Request request,
            long firstToken,
            long epoch,
            boolean isStopping) {
        long[] tokens = running.keySet().stream().mapToLong(Long::longValue).toArray();
        exchange = new Exchange(
                here,
                process,
                host,
                isOwn ? request : null,
                firstToken,
                Results.of(results),
                tokens,
                epoch,
                isStopping);
        results.clear();
        deliverAt = Roster.NEVER;
        isUnsettled = false;
        lastToken = firstToken;
        announced = Roster.NEVER;
        return exchange;
    }

    /** Notes a deadline that the roster has announced after the exchange with a first token. A later exchange brings it anyway. */
    void announce(long token, long dueAt) {
        if (token == lastToken) {
            announced = Math.min(announced, dueAt);
            nextTurnAt = Math.min(nextTurnAt, dueAt);
        }
    }

    boolean awaits(Exchange sent) {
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
    void accept(Exchange.Answer answer, List<? extends RunningTurn<?>> turns, long now) {
        adaptAnswerMillis(now);
        hasBacklog = answer.nextTurnAt()
                <= Objects.requireNonNull(exchange).here().since().toEpochMilli();
        lastTurns = turns.isEmpty() ? lastTurns : turns.size();
        exchange = null;
        nextTurnAt = Math.min(answer.nextTurnAt(), announced);
        waitingSince = answer.waitingSince();
        unansweredSince = Roster.NEVER;
        exists |= answer.isAtHome();
        hasSuspect = answer.hasSuspect();
        isUnsettled |= turns.size() < answer.due().size();
        for (long token : answer.revoked()) {
            cancel(token);
            RunningTurn<?> turn = running.get(token);
            if (turn != null) {
                turn.interrupt("Interrupted, as the worker was terminated, or goes on at another instance");
            }
        }
        turns.forEach(turn -> running.put(turn.token(), turn));
        cancelWithdrawn();
    }
}
