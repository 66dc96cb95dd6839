package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.protocol.RosterQuery.SweepReport;
import dev.dispatch.engine.instances.Instances;
import dev.dispatch.engine.model.roster.Sender;
import dev.dispatch.engine.model.value.Deadline;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.TurnResult;
import dev.dispatch.engine.model.value.TurnResults;
import dev.dispatch.engine.turn.limits.ExchangeRounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The turn loop's end of the exchanges with one roster. It keeps the results that the roster has not confirmed, and
 * what the roster has said about its due turns. From those two, it tells the loop when the next exchange is due.
 *
 * <p>One exchange is in flight at a time. If it gets no answer, a new exchange replaces it, and carries the same
 * results again. Only the thread of the {@link TurnLoop} calls this class.
 */
final class RosterLink {
    private static final long MIN_TIMEOUT_MILLIS = 1_000;
    private static final long MAX_TIMEOUT_MILLIS = 30_000;

    private static final int MAX_SKIPS_IN_A_ROW = 16;

    /** A result, with its {@link RunningTurn#messageRetryMillis}. */
    private record BufferedResult(TurnResult result, long retryMillis) {
        /**
         * If the wall clock steps back, the roster moves the retries that it knows. This one would keep its old time,
         * and block its mailbox for as long as the step.
         */
        TurnResult sentAt(long now) {
            long retryAt = now + retryMillis;
            boolean hasSteppedBack = retryMillis >= 0 && result.next().at() - retryAt > Exchange.MIN_CLOCK_STEP_MILLIS;
            return hasSteppedBack ? result.retriedAt(retryAt) : result;
        }
    }

    final int key;
    final OpenAttempts attempts = new OpenAttempts();

    /** The pipelines of the exchanges up to this first token must not go on. The partition thread sets it. */
    volatile long pipelinesEndedUpTo = Long.MIN_VALUE;

    private boolean isOwn = true;

    // The exchange

    /**
     * Whether the roster needs an exchange at once. For example, it counts a cancelled attempt as running, or does not
     * know its new owner.
     */
    private boolean needsSync = true;

    private @Nullable Exchange inFlight;

    /**
     * An exchange that has timed out, but may still bring turns. An overloaded instance gets all its answers late, and
     * would take no turns if it dropped them. So the retry asks for no turns, and reports those of this exchange as
     * running. They are given back only if the retry is answered first.
     */
    private @Nullable Exchange overdue;

    /** The first token of the latest exchange, which identifies that exchange. */
    private long latestToken;

    /**
     * The timeout of an exchange, which backs off while answers are slow. Hazelcast itself would wait 5 s for a backup
     * that has moved.
     */
    private long timeoutMillis = MIN_TIMEOUT_MILLIS;

    /** How many exchanges have skipped the backlog while calls were waiting without a break. */
    private int skipsInARow;

    // The results that the roster has not confirmed, in their order

    private List<BufferedResult> unsentResults = new ArrayList<>();
    private List<BufferedResult> sentResults = new ArrayList<>();
    private long deliverAt = Deadline.NEVER;

    // What the roster has said in its answers, announcements and sweeps

    private boolean isLoaded;
    private long nextTurnAt = Deadline.NEVER;
    private long nextCallAt = Deadline.NEVER;
    private boolean hasDueSuspect;

    /**
     * The earliest deadline that the roster has announced since the last exchange began. An announcement can overtake
     * the answer.
     */
    private long announcedAt = Deadline.NEVER;

    private long oldestAnnouncedAt = Deadline.NEVER;

    /** Since when the oldest due turn has waited in the roster, as the last answer said. */
    private long waitingSince = Deadline.NEVER;

    /** Since when a turn is known to be due, if the roster has not answered since then. */
    private long unansweredSince = Deadline.NEVER;

    /** A roster gets an extra round for the work that a caller has just asked for; see {@link ExchangeRounds}. */
    private long nextExtraRoundAt = Deadline.NEVER;

    private long lastExtraRoundAt;

    RosterLink(int key) {
        this.key = key;
    }

    // When the next exchange is due

    /** Whether a turn of this instance was due by this time, or in the last extra round. */
    boolean hasDueTurns(long time) {
        return isOwn && nextTurnAt <= Math.max(time, lastExtraRoundAt);
    }

    /** Whether an exchange could begin now, and fetch turns that were due by this time. */
    boolean canFetch(long time) {
        return inFlight == null && hasDueTurns(time);
    }

    /** Whether an exchange could begin now, and fetch an attempt for which a caller waits. */
    boolean canFetchCalled(long now) {
        return inFlight == null && mayRequestTurns() && nextCallAt <= now;
    }

    /** Whether an exchange is due by this time, even if this instance has no capacity for more turns. */
    boolean mustDeliver(long time) {
        return inFlight == null && (needsSync || deliverAt <= time);
    }

    /**
     * When the next exchange is due after this time; {@link Deadline#NEVER} if an answer or a free thread must come
     * first.
     */
    long nextExchangeAfter(long time) {
        return inFlight != null
                ? Deadline.NEVER
                : Math.min(deliverAt, isOwn && !hasDueTurns(time) ? nextTurnAt : Deadline.NEVER);
    }

    /** Begins the extra round if it is due. Returns the time of the next one. */
    long advanceExtraRound(long now) {
        if (nextExtraRoundAt <= now || lastExtraRoundAt > now) { // the clock may have stepped back
            lastExtraRoundAt = now;
            nextExtraRoundAt = Deadline.NEVER;
        }
        return nextExtraRoundAt;
    }

    /** Orders the rosters. Unlike {@link #nextTurnAt}, it keeps a past time, so that urgent work goes first. */
    long oldestDeadline() {
        return Math.min(nextTurnAt, oldestAnnouncedAt);
    }

    /** When an exchange that skips the backlog can get an attempt for which a caller waits. */
    long nextCallAt() {
        return nextCallAt;
    }

    /** Whether the next exchange may ask for turns. */
    boolean mayRequestTurns() {
        // A roster that is not loaded could not fence an exchange that has timed out, and arrives after the load
        return isOwn && isLoaded && overdue == null;
    }

    /** False after many skips in a row, so that a flood of calls cannot starve the turns of this roster. */
    boolean maySkipBacklog() {
        return skipsInARow < MAX_SKIPS_IN_A_ROW;
    }

    /** Whether a worker is due that is suspected of crashing instances. */
    boolean hasDueSuspect() {
        return hasDueSuspect;
    }

    // One exchange

    /** Creates the next exchange, with all buffered results. The caller must send it. */
    Exchange beginExchange(
            Sender here,
            Instances instances,
            Exchange.@Nullable Request request,
            long firstToken,
            long epoch,
            boolean isStopping) {
        inFlight = new Exchange(
                here,
                instances.process(),
                instances.self().name(),
                isOwn ? request : null,
                firstToken,
                packResults(here.now().toEpochMilli()),
                runningTokens(),
                epoch,
                isStopping,
                instances.clusterTime());
        deliverAt = Deadline.NEVER;
        needsSync = false;
        latestToken = firstToken;
        if (request != null && request.limit() > 0) {
            skipsInARow = request.skipsBacklog() ? skipsInARow + 1 : 0;
        }
        oldestAnnouncedAt = Deadline.NEVER;
        announcedAt = Deadline.NEVER;
        return inFlight;
    }

    /** Packs the unsent results, and keeps them until the answer, because {@link #resync} may have to repeat them. */
    private TurnResults packResults(long now) {
        List<BufferedResult> empty = sentResults;
        sentResults = unsentResults;
        unsentResults = empty;
        return TurnResults.of(sentResults.stream().map(each -> each.sentAt(now)).toList());
    }

    private long[] runningTokens() {
        if (overdue == null) {
            return attempts.tokens();
        }
        LongStream expected = LongStream.range(overdue.firstToken(), overdue.firstToken() + requestedTurns());
        return LongStream.concat(LongStream.of(attempts.tokens()), expected).toArray();
    }

    boolean awaitsAnswer(Exchange sent) {
        return isSame(sent, inFlight) || isSame(sent, overdue);
    }

    private static boolean isSame(Exchange sent, @Nullable Exchange other) {
        return other != null && other.firstToken() == sent.firstToken();
    }

    /**
     * Ends an exchange. This instance runs the {@code taken} turns of the answer, and the next exchange gives the
     * others back.
     */
    void completeExchange(Exchange sent, Exchange.Answer answer, List<? extends RunningTurn<?>> taken, long now) {
        if (isSame(sent, inFlight)) {
            adaptTimeout(now);
            isLoaded |= answer.isAtHome();
            nextTurnAt = Math.min(answer.nextTurnAt(), announcedAt);
            nextCallAt = answer.nextCallAt();
            hasDueSuspect = answer.hasSuspect();
            waitingSince = answer.waitingSince();
            unansweredSince = Deadline.NEVER;
            inFlight = null;
            sentResults.clear();
            needsSync |= overdue != null;
            skipsInARow = nextCallAt <= now ? skipsInARow : 0;
        }
        overdue = null;
        needsSync |= taken.size() < answer.due().size();
        needsSync |= attempts.revoke(answer.revoked());
        attempts.addAll(taken);
        cancelWithdrawn();
    }

    /**
     * Buffers a result until the next exchange, which is due at this time at the latest. An urgent result never waits.
     */
    void addResult(RunningTurn<?> turn, long dueAt) {
        if (!turn.result().continues()) {
            attempts.remove(turn);
        }
        deliverAt = Math.min(deliverAt, dueAt);
        unsentResults.add(new BufferedResult(turn.result(), turn.messageRetryMillis()));
        needsSync |= turn.isUrgent();
        if (turn.hasSkippedBacklog) { // the call may be next in the mailbox, and gets this thread
            nextCallAt = Math.min(nextCallAt, turn.control.beganAt());
        }
    }

    // Deadlines that become known between two exchanges

    /**
     * Notes a deadline that the roster has announced after an exchange. If a newer exchange has begun, its answer
     * brings that deadline.
     */
    void onAnnouncement(long tokenOfExchange, long dueAt, long now, long extraRoundAt) {
        oldestAnnouncedAt = Math.min(oldestAnnouncedAt, dueAt);
        nextExtraRoundAt = Math.min(nextExtraRoundAt, extraRoundAt);
        if (tokenOfExchange == latestToken) {
            expectTurnAt(Math.max(dueAt, now)); // or a flood of past deadlines would bypass the rounds
        }
    }

    /**
     * Notes that the roster has a message or events. Without capacity for the message, the next round fetches the
     * events.
     */
    void onExchangeNeeded(long tokenOfExchange, long now) {
        onAnnouncement(tokenOfExchange, now, now, now);
        if (tokenOfExchange == latestToken) {
            deliverAt = Math.min(deliverAt, now);
        }
    }

    /**
     * Notes the report of a sweep, unless an exchange brings newer information.
     *
     * @param report null if the roster is not loaded
     * @param nextToken the first unused token when the sweep began
     */
    void onSweep(@Nullable SweepReport report, long nextToken) {
        isLoaded = report != null;
        if (report != null && latestToken < nextToken && inFlight == null) {
            expectTurnAt(report.nextTurnAt());
            needsSync |= !report.atHome(); // such as after the roster was loaded from the store
        }
    }

    private void expectTurnAt(long time) {
        announcedAt = Math.min(announcedAt, time);
        nextTurnAt = Math.min(nextTurnAt, time);
    }

    // The work that this instance has of the roster

    /** Whether no attempt is open, and the roster knows how each one has ended. */
    boolean isIdle() {
        return !needsSync && inFlight == null && attempts.isEmpty() && unsentResults.isEmpty();
    }

    /** The open attempts, plus those that the exchange in flight may bring. */
    int turnCount() {
        return attempts.size() + requestedTurns();
    }

    /** Counts the open attempts and the requested turns. A request that has timed out counts as one share at most. */
    int usedCapacity(int share) {
        // Slower turns shrink the capacity, so old requests to a few moving rosters could otherwise block all others
        return overdue == null ? turnCount() : attempts.size() + Math.min(requestedTurns(), share);
    }

    /** How many turns the exchange in flight may bring. */
    int requestedTurns() {
        Exchange.Request request = awaitedRequest();
        return request == null ? 0 : request.limit();
    }

    /** Whether this instance has, or has asked for, the turn of a worker that is suspected of crashing instances. */
    boolean runsSuspect() {
        Exchange.Request request = awaitedRequest();
        return (request != null && request.takesSuspect()) || attempts.hasSuspect();
    }

    /** Whether this instance has, or has asked for, a message for which a caller waits. */
    boolean servesCaller() {
        Exchange.Request request = awaitedRequest();
        return (request != null && request.skipsBacklog()) || attempts.hasAwaitedMessage();
    }

    /** The only exchange whose answer can bring turns. */
    private @Nullable Exchange awaited() {
        return overdue != null ? overdue : inFlight;
    }

    private Exchange.@Nullable Request awaitedRequest() {
        Exchange awaited = awaited();
        return awaited == null ? null : awaited.request();
    }

    /** How long the oldest due turn has been unable to begin, in milliseconds. Must be called about once a second. */
    long sampleLongestWait(long now) {
        unansweredSince = isOwn && nextTurnAt <= now ? Math.min(unansweredSince, now) : Deadline.NEVER;
        long inRoster = isOwn ? now - Math.min(now, Math.min(waitingSince, unansweredSince)) : 0;
        return Math.max(inRoster, attempts.longestWait(now));
    }

    // Moves, stops and timeouts

    boolean isOwn() {
        return isOwn;
    }

    void setOwn(boolean own) {
        if (isOwn != own) {
            resync(); // an exchange in flight may wait for a backup that has moved, and reserves capacity meanwhile
        }
        isOwn = own;
        if (!own) {
            needsSync |= attempts.removeParked();
            cancelQueued(); // a roster at another instance cannot withdraw them
        }
    }

    /**
     * Asks for a new exchange, which replaces any exchange in flight. The roster ignores a result that arrives twice.
     */
    void resync() {
        unsentResults.addAll(0, sentResults); // the results of a pipeline count only in their order
        sentResults.clear();
        inFlight = null;
        overdue = null;
        needsSync = true;
    }

    /** Asks for an exchange if the roster may have given attempts to this instance. */
    void syncIfBusy() {
        needsSync |= !isIdle();
    }

    /** Returns a turn to the roster without its result, as if it had not begun. */
    void giveBack(RunningTurn<?> turn) {
        attempts.remove(turn);
        needsSync = true;
    }

    /**
     * Like {@link #giveBack}, but waits until the roster has moved, or until {@link #flush}. Otherwise this instance
     * would get the turn again.
     */
    void giveBackAfterMove(RunningTurn<?> turn) {
        if (isOwn) {
            attempts.park(turn);
        } else {
            giveBack(turn);
        }
    }

    /** Makes the buffered results due now, and gives back the turns that wait for a move. */
    void flush() {
        needsSync |= attempts.removeParked();
        needsSync |= !unsentResults.isEmpty();
    }

    void cancelQueued() {
        needsSync |= attempts.cancelQueued();
    }

    void cancelWithdrawn() {
        Exchange awaited = awaited();
        needsSync |= attempts.cancelWithdrawn(awaited == null ? Long.MAX_VALUE : awaited.firstToken());
    }

    /** Interrupts the open attempts, and asks for an exchange if there are any. */
    void interrupt(String reason) {
        needsSync |= !attempts.isEmpty();
        attempts.interrupt(reason);
    }

    /**
     * Enforces the timeouts of the exchange and of the attempts, and gives back the attempts whose threads have died.
     *
     * @param isBacklogged whether the exchange may still wait at this instance. It is not repeated then
     */
    void enforceTimeouts(long now, boolean isBacklogged) {
        needsSync |= attempts.removeAbandoned();
        deliverAt = unsentResults.isEmpty() ? deliverAt : Math.min(deliverAt, now); // the clock may have stepped back
        if (inFlight != null && !isBacklogged && Math.abs(now - sentAt()) > timeoutMillis) {
            Exchange fetching = requestedTurns() > 0 ? awaited() : null;
            adaptTimeout(now);
            resync();
            overdue = fetching;
        }
        attempts.enforceTimeouts();
    }

    private void adaptTimeout(long now) {
        timeoutMillis = Math.max(MIN_TIMEOUT_MILLIS, Math.min(2 * (now - sentAt()), MAX_TIMEOUT_MILLIS));
    }

    private long sentAt() {
        return Objects.requireNonNull(inFlight).here().now().toEpochMilli();
    }
}
