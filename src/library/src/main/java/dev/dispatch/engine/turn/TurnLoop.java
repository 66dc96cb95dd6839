package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.Delay;
import dev.dispatch.engine.cluster.KindPause;
import dev.dispatch.engine.cluster.ReplicatingClient;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.model.history.FailureGroup;
import dev.dispatch.engine.model.mailbox.StoredKeys;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.turn.pool.PoolGate;
import dev.dispatch.engine.turn.pool.PoolLimit;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.member.ProtocolFeature;
import dev.dispatch.grid.member.transport.BatchScope;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.time.Loop;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Drives the turns of one kind at this instance. A turn takes this path:
 *
 * <ol>
 *   <li>{@link #sendDueExchanges} asks each roster with a due worker for turns.
 *   <li>The roster marks the attempts as running; {@code WorkerRoster} describes that side. It answers when its backups
 *       agree, so a turn begins only when the backups have the last result.
 *   <li>{@link #startTurns} passes each attempt to another thread. There, {@link RunningTurn#callWorker} is one whole
 *       execution: it reads the state, calls the worker, and computes the next deadline.
 *   <li>If the worker throws, {@link ScheduledTask#afterFailure} chooses the time of the retry, or gives up.
 *   <li>{@link #collectResults} buffers the result. The next exchange carries it to the roster, which commits it. A
 *       retry is only another deadline, so it begins at the first step.
 * </ol>
 *
 * <p>A message takes the same path, but {@link MessageTask#afterFailure} chooses between a retry and a dead letter. If
 * a {@code call} waits for a thread, the next free thread goes to its worker, within the {@link CallBudget}.
 *
 * <p>One thread runs all {@linkplain #step steps}, and sleeps in between until a deadline or an event. Any thread may
 * call the other methods that are not private. Durations use {@code Math.abs}, because the wall clock can step back.
 */
public final class TurnLoop<S> {
    private static final long RECHECK_MILLIS = 20;

    /**
     * No answer counts while the permit is pending, so a stopping instance repeats its deliveries only at this
     * interval.
     */
    private static final long PENDING_RETRY_MILLIS = 1_000;

    /** The interval at which timeouts are enforced and metrics are updated. */
    private static final long MONITOR_MILLIS = 1_000;

    /** A shorter wait is normal for a busy kind, and is no {@link Delay}. */
    private static final long MIN_DELAY_MILLIS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final WorkerKind<S> kind;
    private final ReplicatingClient client;
    private final @Nullable Committer committer;
    private final TurnFactory<S> factory;
    private final RosterEventHandler rosterEvents;
    private final InstantSource clock;
    private final KindMetrics metrics;
    private final ErrorHandler errors;
    private final Loop events;
    private final RosterLinks links;
    private final ClusterTracker cluster;
    private final TurnExecutor executor;
    private final CallBudget callBudget;
    private final CrashHint crashHint;
    private final ExchangeRounds rounds = new ExchangeRounds();

    private LoopPhase phase = LoopPhase.NEW;

    /** See {@link Exchange#isStopping}. A stop can be announced in any phase. */
    private boolean isStopAnnounced;

    private boolean hasStepFailed;

    /** Each attempt has a fencing token, by which its roster recognizes the result. */
    private long nextToken;

    private long activeAt;
    private long monitoredAt;
    private long exchangeFailedAt;

    private volatile Optional<Delay> delay = Optional.empty();
    private volatile boolean isKindPaused;
    private volatile boolean isIdle;
    private volatile boolean haveTurnsEnded;

    /**
     * Starts nothing yet.
     *
     * @param committer null without a store
     * @param pools a gate for each connection pool of the application
     * @param rate null if the kind has none
     * @param keys null without a store
     */
    TurnLoop(
            WorkerKind<S> kind,
            ReplicatingClient client,
            @Nullable Committer committer,
            InstantSource clock,
            Executor threads,
            List<PoolGate> pools,
            @Nullable RateLimit<RunningTurn<?>> rate,
            KindMetrics metrics,
            ErrorHandler errors,
            @Nullable StoredKeys keys,
            RosterEventListener listener) {
        this.kind = kind;
        this.client = client;
        this.committer = committer;
        this.factory = new TurnFactory<>(kind, client, keys, clock);
        this.rosterEvents = new RosterEventHandler(kind, client, committer, listener, errors);
        this.clock = clock;
        this.metrics = metrics;
        this.errors = errors;
        // Far from the tokens of other processes
        this.nextToken = client.instances().process().getMostSignificantBits() >>> 2;
        this.events = new Loop("workers-" + kind.name(), () -> BatchScope.call(this::step), RECHECK_MILLIS, errors);
        this.links = new RosterLinks(client.rosters(), events, errors);
        this.cluster = new ClusterTracker(client, links, this::interrupt);
        PoolLimit poolLimit = new PoolLimit(kind.name(), pools, kind.settings().limit(), clock);
        this.executor = new TurnExecutor(kind, threads, poolLimit, rate, links, client.nanoTime(), events::wake);
        this.callBudget = new CallBudget(kind.settings().rate());
        this.crashHint = new CrashHint(kind);
    }

    /** Does all that is due, and returns how long the loop may sleep, in milliseconds. */
    long step() {
        if (hasStepFailed) { // the error may have dropped an exchange, or turns on their way to a thread
            links.invalidate();
            links.forEach(RosterLink::resync);
            cancelQueued();
        }
        hasStepFailed = true;
        events.runTasks();
        long now = clock.millis();
        collectResults(now);
        long sleep = executor.startWaiting(now);
        boolean mayFetch = cluster.checkGate() && !hasExchangeJustFailed(now);
        sleep = Math.min(sleep, mayFetch ? stepWhileOpen(now) : stepWhileClosed(now));
        hasStepFailed = false;
        return Math.max(1, sleep);
    }

    private long stepWhileOpen(long now) {
        cluster.checkMembers();
        cluster.checkClock(now);
        links.refresh(nextToken, now);
        monitor(now);
        long sleep = sendDueExchanges(now);
        isIdle = links.isEmpty();
        haveTurnsEnded = phase.isEnding() && links.areIdle();
        if (Math.abs(now - activeAt) < 2 * MONITOR_MILLIS) { // a last update of the metrics sees that nothing runs
            sleep = Math.min(sleep, MONITOR_MILLIS - Math.abs(now - monitoredAt));
        }
        return Math.min(sleep, links.millisUntilSweep(now));
    }

    /**
     * Results normally wait until the gate opens. But an instance that stops may never get its permit back, and its
     * rosters can outlive it. So it delivers its results without asking for turns. That is as safe as an exchange that
     * the network has delayed: the roster checks the tokens.
     */
    private long stepWhileClosed(long now) {
        links.refreshLocally();
        monitor(now);
        boolean canDeliver = client.gate().hasEnoughInstances();
        if (phase.isEnding() && !cluster.permit().isGranted() && canDeliver && !hasExchangeJustFailed(now)) {
            links.forEach(link -> {
                if (link.mustDeliver(now)) {
                    send(link, null, now);
                }
            });
        }
        haveTurnsEnded |= phase.isEnding()
                && cluster.permit().isDenied()
                && (canDeliver ? links.areIdle() : links.turnCount() == 0);
        return RECHECK_MILLIS;
    }

    private boolean hasExchangeJustFailed(long now) {
        boolean isPending = cluster.permit().state() == Permit.State.PENDING;
        return Math.abs(now - exchangeFailedAt) < (isPending ? PENDING_RETRY_MILLIS : RECHECK_MILLIS);
    }

    /**
     * Sends an exchange to each roster whose results or turns were due in the last round. Waiting callers go first, and
     * then the earliest deadline. No exchange asks for more than its roster's share of the capacity. Returns the
     * milliseconds until the next exchange is due.
     */
    private long sendDueExchanges(long now) {
        long nextExtraRoundAt = links.advanceExtraRounds(now);
        long dueBy = phase.isEnding() ? now : rounds.advance(links.nextExchangeAfter(rounds.lastRoundAt()), now);
        boolean takesTurns = phase.beginsAttempts() && !isKindPaused && !cluster.isSuspended();
        int capacity = takesTurns ? executor.capacity() : 0;
        int share = executor.share();
        if (takesTurns) {
            capacity = fetchForCallers(capacity, share, now);
        }
        for (RosterLink link : links.byDeadline()) {
            if (link.mustDeliver(dueBy) || (link.canFetch(dueBy) && capacity > 0)) {
                capacity -= fetch(link, Math.min(capacity, share), false, now);
            }
            activeAt = !link.isIdle() || link.hasDueTurns(now) ? now : activeAt;
        }
        long next = Math.max(links.nextExchangeAfter(dueBy), phase.isEnding() ? now : rounds.nextRoundAt());
        return Math.min(Math.min(next, nextExtraRoundAt) - now, executor.reserveRate(dueBy, takesTurns));
    }

    /** Fetches the attempts for which callers wait, and returns the capacity that is left. */
    private int fetchForCallers(int capacity, int share, long now) {
        List<RosterLink> called = links.called(now);
        if (called.isEmpty() || !mayCallsSkipBacklog()) {
            return capacity;
        }
        if (capacity == 0 && mayCallExceedCapacity()) {
            fetch(called.get(0), 1, true, now);
        }
        int left = capacity;
        for (RosterLink link : called) {
            if (left > 0 && callBudget.isAvailable()) {
                left -= fetch(link, Math.min(left, share), link.maySkipBacklog(), now);
            }
        }
        return left;
    }

    /**
     * If turns wait for connections, one call at a time can still run, because calls have their own lane at the pool.
     */
    private boolean mayCallExceedCapacity() {
        // Calls also pull overdue turns forward, and those would use up the capacity for good
        return executor.hasSpareThread()
                && !links.servesCaller()
                && (callBudget.isAvailable() || !links.hasSkippedBacklog());
    }

    private boolean mayCallsSkipBacklog() {
        return phase.takesScheduledTurns() && client.instances().allKnow(ProtocolFeature.CALLS_SKIP_BACKLOG);
    }

    /** Sends an exchange with a request for turns, and returns how much of the capacity it has reserved. */
    private int fetch(RosterLink link, int capacity, boolean skipsBacklog, long now) {
        int limit = link.mayRequestTurns() ? capacity : 0;
        Exchange.Request request = Exchange.Request.of(cluster.processes(), limit, option -> switch (option) {
            case IN_MINORITY -> cluster.mayBeOutnumbered();
            // Suspects run one at a time, so that the next crash shows the culprit
            case TAKES_SUSPECT -> link.hasDueSuspect() && !links.runsSuspect();
            case AWAITS_STORE -> kind.settings().awaitStore();
            case AWAITS_CALLS -> committer != null && committer.outage() == null;
            case ONLY_CALLED -> !phase.takesScheduledTurns() && !phase.isEnding();
            case RECORDS_ATTEMPTS -> kind.isRecurring();
            case SKIPS_BACKLOG -> skipsBacklog;
            case REWINDS_AFTER_MERGE -> client.instances().allKnow(ProtocolFeature.REWIND_AFTER_MERGE);
        });
        send(link, request, now);
        return limit;
    }

    /** Sends the buffered results to a roster, with a request for turns unless that is null. */
    private void send(RosterLink link, Exchange.@Nullable Request request, long now) {
        Instances instances = client.instances();
        Placement here = new Placement(instances.self().id(), instances.self().name(), Instant.ofEpochMilli(now));
        Exchange exchange = link.beginExchange(
                here, instances, request, nextToken, cluster.permit().since(), isStopAnnounced);
        nextToken += (request == null ? 0 : request.limit()) + 1;
        client.rosters()
                .exchange(link.key, exchange, watcher(link, exchange.firstToken()))
                .whenCompleteAsync(
                        (answer, failure) -> events.execute(() -> onAnswer(link, exchange, answer, failure)),
                        Runnable::run);
    }

    private void onAnswer(RosterLink link, Exchange exchange, Exchange.Answer answer, @Nullable Throwable failure) {
        if (failure == null) {
            rosterEvents.handle(
                    link.key, answer.events()); // also of an answer that is dropped, since no other repeats them
        }
        if (!link.awaitsAnswer(exchange)) {
            return; // a newer exchange has replaced it
        }
        Permit permit = client.gate().permit();
        boolean isLastDelivery = phase.isEnding() && permit.isDenied();
        if (!permit.isGrantedSince(exchange.epoch()) && !isLastDelivery) {
            retryExchangeLater(link); // an instance was lost, so a backup that lacks this exchange may take over
        } else if (failure != null) {
            retryExchangeLater(link);
            errors.handleError(failure);
        } else {
            startTurns(link, exchange, answer);
        }
    }

    private void retryExchangeLater(RosterLink link) {
        link.resync();
        exchangeFailedAt = clock.millis();
    }

    private void startTurns(RosterLink link, Exchange exchange, Exchange.Answer answer) {
        boolean takesTurns = !phase.isEnding() && !isKindPaused && link.isOwn();
        List<RunningTurn<S>> turns = takesTurns ? factory.create(link, exchange, answer) : List.of();
        link.completeExchange(exchange, answer, turns, clock.millis());
        crashHint.onAnswer(answer, links, clock.millis());
        if (answer.recordedAt() != 0 && committer != null) {
            executor.submitAfterSave(turns, link.key, answer.recordedAt(), committer);
        } else {
            executor.submit(turns);
        }
        if (!answer.isAtHome()) {
            links.invalidate();
        }
        if (answer.awaitsSave() && kind.settings().awaitStore() && committer != null) {
            committer.requestSave(kind.name(), link.key);
        }
    }

    private void collectResults(long now) {
        for (RunningTurn<?> turn = executor.pollEnded(now); turn != null; turn = executor.pollEnded(now)) {
            RosterLink link = links.of(turn);
            if (!turn.hasFailedUnexpectedly() || !phase.excusesFailures()) {
                long nextTurnAt = turn.result().next().at();
                link.addResult(turn, phase.isEnding() ? now : rounds.deliveryDeadline(nextTurnAt, now));
                metrics.countIfFailedCall(turn, now);
            } else if (phase.isEnding()) {
                link.giveBack(turn); // another instance retries at once
            } else {
                link.giveBackAfterMove(turn);
            }
            metrics.count(turn, now);
            if (!turn.result().continues()) {
                callBudget.count(turn.hasSkippedBacklog, turn.attemptNanos(), executor.limit());
            }
            if (!turn.isMessage()) {
                rounds.recordTurn(turn.result().next().at(), now);
            }
            activeAt = now;
        }
    }

    /**
     * The roster keeps the watcher until the next exchange. So the watcher must not refer to the exchange, which holds
     * all results.
     */
    private Exchange.Watcher watcher(RosterLink link, long tokenOfExchange) {
        return new Exchange.Watcher() {
            @Override
            public void dueAt(long time) {
                events.execute(() -> {
                    long now = clock.millis();
                    link.onAnnouncement(tokenOfExchange, time, now, rounds.planExtraRound(Math.max(time, now), now));
                });
            }

            @Override
            public void needsExchange() {
                events.execute(() -> link.onExchangeNeeded(tokenOfExchange, clock.millis()));
            }

            @Override
            public void needsSave() {
                if (committer != null) {
                    committer.requestSave(kind.name(), link.key);
                }
            }

            @Override
            public void withdrawn(long token) {
                link.attempts.withdrawn.add(token); // at once, because Workers.pause may return before the next step
                events.execute(link::cancelWithdrawn);
            }

            @Override
            public boolean takesPipelines() {
                return factory.usesPipelines();
            }

            @Override
            public void endPipelines() {
                link.pipelinesEndedUpTo = tokenOfExchange;
            }

            @Override
            public void replaced() {
                noticeChange();
            }
        };
    }

    private void monitor(long now) {
        if (Math.abs(now - monitoredAt) >= MONITOR_MILLIS) {
            monitoredAt = now;
            links.forEach(link -> link.enforceTimeouts(now));
            if (isKindPaused) {
                metrics.resume(now);
            }
            long waitMillis = links.sampleLongestWait(now);
            String bottleneck = describeBottleneck();
            metrics.report(executor.busyThreads(), waitMillis, bottleneck, now);
            delay = findDelay(waitMillis, bottleneck);
        }
    }

    private Optional<Delay> findDelay(long backlogMillis, @Nullable String bottleneck) {
        List<Delay.ConnectionWait> connections = links.connectionWaits();
        long waitMillis =
                connections.stream().mapToLong(Delay.ConnectionWait::waitMillis).reduce(backlogMillis, Math::max);
        if (waitMillis < MIN_DELAY_MILLIS || isKindPaused || !phase.takesScheduledTurns()) {
            return Optional.empty();
        }
        return Optional.of(
                new Delay(kind.name(), client.instances().self().name(), waitMillis, bottleneck, connections));
    }

    /** Why turns or messages waited here within the last second; empty if none did. */
    public Optional<Delay> delay() {
        return delay;
    }

    /** See {@link KindMetrics#failedCalls}. */
    public List<FailureGroup> failedCalls() {
        return metrics.failedCalls(clock.millis()).toList();
    }

    /** Says what may delay due turns; null if nothing is known, or if the delay is intended. */
    private @Nullable String describeBottleneck() {
        if (!phase.takesScheduledTurns() || cluster.permit().isDenied()) {
            return null;
        }
        return client.gate().hasEnoughInstances()
                ? executor.describeBottleneck()
                : client.gate().shortage();
    }

    private void cancelQueued() {
        links.forEach(RosterLink::cancelQueued);
        executor.dropCancelled();
    }

    private void interrupt(String reason) {
        cancelQueued();
        links.forEach(link -> link.interrupt(reason));
    }

    /**
     * Begins no attempt during a pause of the kind, in any phase. Null ends the pause. Only one thread at a time may
     * call this method.
     */
    public void setPause(@Nullable KindPause pause) {
        metrics.setPause(pause);
        if (isKindPaused != (pause != null)) {
            isKindPaused = pause != null;
            log.info(
                    isKindPaused ? "The kind {} is paused; its turns and messages wait" : "The kind {} is resumed",
                    kind.name());
            events.execute(() -> {
                cancelQueued();
                metrics.resume(clock.millis());
            });
        }
    }

    /** Wakes the loop, because the members, the gate or the owners of rosters may have changed. */
    void noticeChange() {
        links.invalidate();
        events.wake();
    }

    /** Replaces {@link #start}; see {@link Loop#simulate}. */
    void simulate(Runnable stepSoon) {
        events.simulate(stepSoon);
    }

    // The life cycle, in its order

    void start() {
        events.start();
    }

    /**
     * Handles only the mailboxes in which a {@code call} waits. For the time before {@link #takeTurns}, and after the
     * turns have ended.
     */
    public void answerCallsOnly() {
        events.execute(() -> {
            phase = phase.answerCallsOnly();
            haveTurnsEnded = false;
        });
    }

    void takeTurns() {
        events.execute(() -> {
            phase = phase.takeTurns();
            links.forEach(RosterLink::flush); // repeats the turns that failed while the context was stopped
            links.forEach(RosterLink::resync);
        });
    }

    /** Tells the rosters that this process is about to end, so that a kill from now on counts as no crash. */
    public void announceStop() {
        events.execute(() -> {
            isStopAnnounced = true;
            links.forEach(RosterLink::syncIfBusy);
        });
    }

    /**
     * Notes that the application has begun to stop. Turns go on, but may now fail because their beans have stopped.
     * Such a failure does not count, and the next owner repeats the turn.
     */
    public void beginStop() {
        events.execute(() -> phase = phase.beginStop());
    }

    /** Begins no more turns. Running turns go on, and their results are still delivered. */
    public void endTurns() {
        events.execute(() -> {
            phase = phase.endTurns();
            links.forEach(RosterLink::flush);
            cancelQueued();
        });
    }

    /** Interrupts the turns that still run, because this instance stops. */
    public void interruptTurns() {
        events.execute(() -> {
            phase = phase.interruptTurns();
            isStopAnnounced = true; // so a turn that ignores its interrupt counts as no crash
            interrupt("Interrupted, as its instance stopped");
        });
    }

    /** Notes that Spring starts the context again, as it does for tests. Must precede the next {@link #takeTurns}. */
    public void cancelStop() {
        events.execute(() -> {
            isStopAnnounced = false;
            metrics.resume(clock.millis());
        });
    }

    /** Whether, after {@link #endTurns}, all turns have ended, and their rosters have the results. */
    public boolean haveTurnsEnded() {
        return haveTurnsEnded;
    }

    /** Whether this instance owns no rosters, and has delivered the results of all its turns. */
    public boolean isIdle() {
        return isIdle;
    }

    void stop() {
        events.stop();
    }
}
