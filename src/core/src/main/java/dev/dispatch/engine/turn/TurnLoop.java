package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.pool.PoolGate;
import dev.dispatch.engine.registry.ClusterWatch;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.protocol.Committer;
import dev.dispatch.engine.roster.Exchange;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.Roster;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ErrorHandler;

/**
 * Runs the turns of one kind that are due at this instance. It exchanges results for due turns with the rosters that live here. An exchange waits
 * for the backups, so a turn begins only when no crash can undo the one before. It costs the same whatever it carries, so a busy
 * kind keeps a {@link Pace}. At rest, the loop sleeps until a deadline, or until a roster or the {@link ClusterWatch} wakes it.
 *
 * <p>One thread decides. The answers of rosters reach it through a queue, and other threads take the turns.
 */
final class TurnLoop<S> {
    private static final long STEP_MILLIS = 2;
    private static final long RETRY_MILLIS = 20;
    private static final long CHECK_MILLIS = 1_000;
    private static final int PARALLEL_EXCHANGES = 4;

    /** Answers are only noted, so they need no thread of their own. */
    private static final Executor HERE = Runnable::run;

    private static final Comparator<RosterLink> BY_DEADLINE = Comparator.comparingLong(roster -> roster.nextTurnAt);

    private final WorkerKind<S> kind;
    private final RosterClient client;
    private final Instances instances;
    private final ClusterWatch cluster;
    private final @Nullable Committer committer;
    private final InstantSource clock;
    private final KindMetrics metrics;
    private final ErrorHandler failures;
    private final PoolLimit pools;
    private final @Nullable RateLimit<RunningTurn<?>> rate;
    private final TurnThreads threads;
    private final Thread thread;
    private final Sweeps sweeps;
    private final Pace pace = new Pace();
    private final Map<Integer, RosterLink> rosters = new HashMap<>();
    private final Queue<Runnable> messages = new ConcurrentLinkedQueue<>();
    private Runnable wake;
    private Set<UUID> processes = Set.of();
    private boolean isOutnumbered;
    private Permit permit = Permit.PENDING;
    private boolean wasSuspended;
    private boolean takesTurns;
    private boolean isEnding;
    private boolean isStopping;

    private long nextToken;
    private long activeAt;
    private boolean wasCutShort;
    private long checkedAt;
    private long failedAt;

    /** Whether a free thread need not wake the loop: the next step comes soon, and no turn waits for a thread. */
    private volatile boolean isBusy;

    private volatile boolean hasClusterChanged = true;
    private volatile boolean isWoken;
    private volatile boolean isIdle;
    private volatile boolean haveTurnsEnded;
    private volatile boolean isStopped;

    /**
     * Starts nothing yet.
     *
     * @param committer null without a store
     * @param gates of the application's connection pools
     * @param rate null if the kind has none
     */
    TurnLoop(
            WorkerKind<S> kind,
            RosterClient client,
            ClusterWatch cluster,
            @Nullable Committer committer,
            InstantSource clock,
            Executor executor,
            List<PoolGate> gates,
            @Nullable RateLimit<RunningTurn<?>> rate,
            KindMetrics metrics,
            ErrorHandler failures) {
        this.kind = kind;
        this.client = client;
        this.instances = client.instances();
        this.cluster = cluster;
        this.committer = committer;
        this.clock = clock;
        this.metrics = metrics;
        this.failures = failures;
        this.nextToken = instances.process().getMostSignificantBits() >>> 2; // far from those of other processes
        this.thread = new Thread(this::run, "workers-" + kind.name());
        this.wake = () -> {
            isWoken = true;
            LockSupport.unpark(thread);
        };
        this.pools = new PoolLimit(gates, kind.settings().limit(), clock);
        this.rate = rate;
        this.sweeps = new Sweeps(client.rosters(), clock, this::tell, failures);
        this.threads = new TurnThreads(kind.settings().limit(), executor, pools, () -> {
            if (!isBusy) {
                wake.run();
            }
        });
    }

    /** Has a simulator take the place of the thread. It calls {@link #step} soon after each call of {@code stepSoon}. */
    void simulate(Runnable stepSoon) {
        wake = stepSoon;
    }

    /** Looks after the rosters that live here, but takes no turns yet. */
    void start() {
        thread.start();
    }

    /** Has the loop look at the cluster and its rosters. */
    void noticeChange() {
        hasClusterChanged = true;
        wake.run();
    }

    void takeTurns() {
        tell(() -> takesTurns = true);
    }

    /** Takes no more turns, and returns those that have not begun. Results are still delivered. */
    void endTurns() {
        tell(() -> {
            isEnding = true;
            rosters.values().forEach(RosterLink::hurry);
            cancelWaiting();
        });
    }

    /** Takes back {@link #endTurns}. */
    void resumeTurns() {
        tell(() -> {
            isEnding = false;
            haveTurnsEnded = false;
        });
    }

    private void cancelWaiting() {
        rosters.values().forEach(RosterLink::cancelWaiting);
        if (rate != null) {
            rate.clear();
        }
    }

    /** Whether, after {@link #endTurns}, all turns have ended, and their rosters know it. */
    boolean haveTurnsEnded() {
        return haveTurnsEnded;
    }

    /** Whether this instance has no rosters, and has delivered the results of all its turns. */
    boolean isIdle() {
        return isIdle;
    }

    /** Also tells the rosters that this instance stops, because a turn may ignore its interrupt. */
    void interruptTurns() {
        tell(() -> {
            isStopping = true;
            interrupt("Interrupted, as its instance stopped");
        });
    }

    private void interrupt(String reason) {
        cancelWaiting();
        rosters.values().forEach(roster -> roster.interrupt(reason));
    }

    void stop() {
        isStopped = true;
        LockSupport.unpark(thread);
    }

    private void tell(Runnable message) {
        messages.add(message);
        wake.run();
    }

    private void run() {
        while (!isStopped) {
            long pause = RETRY_MILLIS;
            isWoken = false;
            try {
                pause = step();
            } catch (RuntimeException | Error e) {
                failures.handleError(e);
            }
            if (!isWoken) { // a lock within the step may have used up the permit
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
            }
        }
    }

    /** Returns how long nothing is to do, in milliseconds. The wall clock may have stepped back since the last call. */
    long step() {
        if (wasCutShort) {
            // An error may have dropped an exchange or turns on their way
            hasClusterChanged = true;
            rosters.values().forEach(RosterLink::repeat);
            cancelWaiting();
        }
        wasCutShort = true;
        long pause = decide();
        wasCutShort = false;
        return pause;
    }

    private long decide() {
        isBusy = false;
        for (Runnable message = messages.poll(); message != null; message = messages.poll()) {
            message.run();
        }
        long now = clock.millis();
        for (RunningTurn<?> turn = threads.takeEnded(now); turn != null; turn = threads.takeEnded(now)) {
            turn.abandon(); // counts only if the next line fails
            Objects.requireNonNull(rosters.get(turn.roster()))
                    .end(turn, isEnding, isEnding ? now : pace.soonest(now), isEnding ? 0 : pace.rideMillis());
            metrics.count(turn, now);
            pace.ended(turn.result().next().at(), now);
            activeAt = now;
        }
        if (rate != null) {
            threads.add(rate.release());
        }
        pools.adjust(now);
        // A thread that goes on with a waiting turn does not wake the loop, and neither does a turn that reaches a pool
        boolean polls = threads.hasWaiting()
                || (threads.busy() > 0 && pools.limit() < kind.settings().limit());
        long pause = polls ? PoolLimit.ADJUST_MILLIS : Long.MAX_VALUE;
        pause = threads.grow(now) ? STEP_MILLIS : pause;
        noticeSuspension();
        noticePermit();
        if (!permit.isGranted() || !client.isWritable() || Math.abs(now - failedAt) < RETRY_MILLIS) {
            if (hasClusterChanged) {
                noticeMoves();
            }
            check(now);
            haveTurnsEnded |=
                    isEnding && permit.isDenied() && running().findAny().isEmpty();
            return Math.min(pause, RETRY_MILLIS);
        }
        if (noticeProcesses() || hasClusterChanged) {
            hasClusterChanged = false;
            sweeps.hurry();
            sweep(now);
        } else if (sweeps.untilNext(now) <= 0) {
            sweep(now);
        }
        check(now);
        rosters.values().removeIf(RosterLink::canBeForgotten);
        pause = Math.min(pause, exchangeAll(now));
        isIdle = rosters.isEmpty();
        haveTurnsEnded = isEnding && rosters.values().stream().allMatch(RosterLink::isSettled);
        if (Math.abs(now - activeAt) < 2 * CHECK_MILLIS) { // a last check sees that nothing runs
            pause = Math.min(pause, CHECK_MILLIS - Math.abs(now - checkedAt));
        }
        return Math.max(1, Math.min(pause, sweeps.untilNext(now)));
    }

    /** Begins the exchanges that are due, and returns how long no other one will be. */
    private long exchangeAll(long now) {
        // The oldest deadlines first, if there are more than threads
        List<RosterLink> ordered = new ArrayList<>(rosters.values());
        ordered.sort(BY_DEADLINE);
        long served = isEnding ? now : pace.serve(nextAfter(pace.served()), now);
        int capacity = capacity();
        boolean hasBacklog = false;
        boolean hasTurns = false;
        for (RosterLink roster : ordered) {
            if (roster.mustTell(served) || (roster.isDue(served) && capacity > queueLength() / PARALLEL_EXCHANGES)) {
                exchange(roster, capacity, now);
                capacity -= roster.requested();
            }
            hasBacklog |= roster.isDue(served);
            hasTurns |= roster.turns() > 0;
            activeAt = !roster.isSettled() || roster.hasDueTurns(now) ? now : activeAt;
        }
        long next = nextAfter(served);
        long round = isEnding ? now : pace.nextRoundAt();
        long pause = hasTurns && round > now ? round - now : next == Roster.NEVER ? next : Math.max(next, round) - now;
        if (rate != null) {
            boolean isDue = ordered.stream().anyMatch(roster -> roster.hasDueTurns(served));
            pause = Math.min(pause, rate.reserve(isDue, room() > 0));
        }
        isBusy = !hasBacklog && (pause <= RETRY_MILLIS || (hasTurns && round > now));
        return pause;
    }

    private long nextAfter(long served) {
        long next = Roster.NEVER;
        for (RosterLink roster : rosters.values()) {
            next = Math.min(next, roster.nextAfter(served));
        }
        return next;
    }

    /**
     * After a freeze, other instances may have repeated the turns that run here. This instance takes no turns, and tells its rosters that it may be
     * outnumbered: else a caller's change here would win the merge against all that the others did meanwhile.
     */
    private void noticeSuspension() {
        boolean suspends = cluster.isSuspended();
        if (suspends && !wasSuspended) {
            interrupt("Interrupted, as its instance was frozen");
        }
        if (suspends != wasSuspended) {
            rosters.values().forEach(RosterLink::repeat);
        }
        wasSuspended = suspends;
    }

    /** Another side repeats the turns of an instance that may not act. An exchange from before a loss is repeated. */
    private void noticePermit() {
        Permit present = instances.permit();
        if (present.isDenied() && !permit.isDenied()) {
            interrupt("Interrupted, as its instance was cut off from the others");
        }
        if (present.since() != permit.since()) {
            rosters.values().forEach(RosterLink::repeat);
        }
        permit = present;
    }

    /**
     * Returns whether processes have come or gone. Each roster must learn it, as it may wait for a turn of a lost one. An exchange that is
     * under way would wait some seconds for a lost backup.
     */
    private boolean noticeProcesses() {
        Set<UUID> present = instances.processes();
        if (present.equals(processes)) {
            return false;
        }
        processes = present;
        isOutnumbered = instances.isOutnumbered();
        rosters.values().forEach(RosterLink::repeat);
        return true;
    }

    private Stream<RunningTurn<?>> running() {
        return rosters.values().stream().flatMap(RosterLink::running);
    }

    /** How many more turns this instance can take. */
    private int capacity() {
        if (rate == null) {
            return room();
        }
        int requested =
                rosters.values().stream().mapToInt(RosterLink::requested).sum();
        return Math.max(0, Math.min(room(), rate.capacity() - requested));
    }

    /** The same without regard to the rate: one for each thread, and as many as begin soon after them. */
    private int room() {
        int present = 0;
        for (RosterLink roster : rosters.values()) {
            present += roster.turns();
        }
        return !takesTurns || isEnding || wasSuspended ? 0 : Math.max(0, pools.limit() + queueLength() - present);
    }

    /** With a rate, no turn waits for a thread: the queue could become a burst. */
    private int queueLength() {
        return rate == null ? threads.queueLength() : 0;
    }

    private void check(long now) {
        if (Math.abs(now - checkedAt) >= CHECK_MILLIS) {
            checkedAt = now;
            rosters.values().forEach(roster -> roster.dropLost(now));
            running().forEach(turn -> turn.enforceTimeout(now - pools.heldMillis(turn, now)));
            long waitMillis = rosters.values().stream()
                    .mapToLong(roster -> roster.waitMillis(now))
                    .max()
                    .orElse(0);
            metrics.report(threads.busy(), waitMillis, obstacle(), now);
        }
    }

    /** What may keep due turns from beginning; null if nothing is known, or if that is intended. */
    private @Nullable String obstacle() {
        String prefix = "dispatch.workers." + kind.name();
        if (!takesTurns || isEnding || permit.isDenied()) {
            return null;
        }
        if (!instances.areEnough()) {
            return instances.shortage();
        }
        String pool = pools.obstacle();
        if (pool != null) {
            return pool;
        }
        if (threads.busy() >= kind.settings().limit()) {
            return "%d run at once; %s.limit can allow more"
                    .formatted(kind.settings().limit(), prefix);
        }
        if (rate != null && rate.isReached()) {
            return "they have reached their rate; %s.rate can allow more".formatted(prefix);
        }
        return kind.settings().awaitStore()
                ? "each waits for the store, as %s.await-store says".formatted(prefix)
                : null;
    }

    /** Returns the keys of the rosters that live here. */
    private Set<Integer> noticeMoves() {
        Set<Integer> own = client.rosters().own();
        own.forEach(key -> rosters.computeIfAbsent(key, RosterLink::new));
        rosters.values().forEach(roster -> roster.setOwn(own.contains(roster.key)));
        return own;
    }

    /** Finds rosters that have moved here or away, or were replaced. */
    private void sweep(long now) {
        Set<Integer> own = noticeMoves();
        long token = nextToken;
        sweeps.sweep(
                own, now, reports -> rosters.values().forEach(roster -> roster.swept(reports.get(roster.key), token)));
    }

    private void exchange(RosterLink roster, int capacity, long now) {
        int share = Math.max(queueLength(), pools.limit()) / PARALLEL_EXCHANGES + 1;
        int limit = Math.min(capacity, Math.min(share, roster.wanted()));
        boolean takesSuspect = roster.hasSuspect && rosters.values().stream().noneMatch(RosterLink::runsSuspect);
        Exchange exchange = roster.begin(
                new Placement(instances.self().id(), instances.self().city(), Instant.ofEpochMilli(now)),
                instances.process(),
                instances.host(),
                new Exchange.Request(
                        processes,
                        isOutnumbered || wasSuspended,
                        limit,
                        takesSuspect,
                        kind.settings().awaitStore(),
                        committer != null && committer.outage() == null),
                nextToken,
                permit.since(),
                isStopping);
        nextToken += limit + 1;
        client.rosters()
                .exchange(roster.key, exchange, watcher(roster, exchange))
                .whenCompleteAsync((answer, failure) -> tell(() -> answered(roster, exchange, answer, failure)), HERE);
    }

    private Exchange.Watcher watcher(RosterLink roster, Exchange exchange) {
        long token = exchange.firstToken(); // the roster must not keep the results
        return new Exchange.Watcher() {
            @Override
            public void dueAt(long time) {

                tell(() -> roster.announce(token, Math.max(time, pace.soonest(clock.millis()))));
            }

            @Override
            public void withdrawn(long attempt) {
                roster.withdrawn.add(attempt); // not by a message: the caller of pause may return before the next step
                tell(roster::cancelWithdrawn);
            }

            @Override
            public void replaced() {
                noticeChange();
            }
        };
    }

    private void answered(RosterLink roster, Exchange exchange, Exchange.Answer answer, @Nullable Throwable failure) {
        if (!roster.awaits(exchange)) {
            return; // it was repeated
        }
        if (!instances.permit().isGrantedSince(exchange.epoch())) {
            roster.repeat(); // its backup may have been lost, and go on without these turns
        } else if (failure != null) {
            roster.repeat();
            failedAt = clock.millis();
            failures.handleError(failure);
        } else {
            accept(roster, answer);
        }
    }

    private void accept(RosterLink roster, Exchange.Answer answer) {
        List<RunningTurn<S>> turns = new ArrayList<>();
        if (!isEnding && roster.isOwn()) {
            answer.due()
                    .forEach(worker -> turns.add(new RunningTurn<>(kind, roster.key, worker, roster.withdrawn, clock)));
        }
        roster.accept(answer, turns, clock.millis());
        if (rate == null) {
            threads.add(turns);
        } else {
            rate.hold(turns);
        }
        if (!answer.isAtHome()) {
            hasClusterChanged = true;
        }
        if (answer.awaitsSave() && kind.settings().awaitStore() && committer != null) {
            committer.requestSave(kind.name(), roster.key);
        }
    }
}
