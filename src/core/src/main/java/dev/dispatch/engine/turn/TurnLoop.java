package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.pool.PoolGate;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.protocol.RosterQuery.SweepReport;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.WorkerRoster;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ErrorHandler;

/**
 * Runs the turns of one kind that are due at this instance. It exchanges results for due turns with the rosters that live here. An exchange waits
 * for the backups, so a turn begins only when no crash can undo the one before. It costs the same whatever it carries, so few and full ones
 * are cheapest.
 *
 * <p>One thread decides. The answers of rosters reach it through a queue, and other threads take the turns.
 */
final class TurnLoop<S> {
    /** How soon a turn begins that somebody at another instance has made due. */
    private static final long SWEEP_MILLIS = 100;

    /** Sweeps of many kinds can overload the partition threads. Each waits for a multiple of the time of the last one, up to a limit. */
    private static final int SWEEP_BACKOFF = 10;

    private static final long MAX_SWEEP_MILLIS = 2_000;

    private static final long STEP_MILLIS = 2;
    private static final long RETRY_MILLIS = 20;
    private static final long CHECK_MILLIS = 1_000;
    private static final int PARALLEL_EXCHANGES = 4;

    /** Answers are only noted, so they need no thread of their own. */
    private static final Executor HERE = Runnable::run;

    private final WorkerKind<S> kind;
    private final RosterClient client;
    private final Instances instances;
    private final BooleanSupplier isSuspended;
    private final InstantSource clock;
    private final KindMetrics metrics;
    private final ErrorHandler failures;
    private final PoolLimit pools;
    private final @Nullable RateLimit<RunningTurn<?>> rate;
    private final TurnThreads threads;
    private final Thread thread;
    private final Map<Integer, RosterLink> rosters = new HashMap<>();
    private final Queue<Runnable> messages = new ConcurrentLinkedQueue<>();
    private Set<UUID> processes = Set.of();
    private boolean isOutnumbered;
    private Mandate mandate = Mandate.PENDING;
    private boolean wasSuspended;
    private boolean takesTurns;
    private boolean isEnding;
    private int largestRoster;
    private long nextToken;
    private long sweptAt;
    private Set<Integer> sweptRosters = Set.of();
    private long askedAt;
    private long askAfterMillis;
    private boolean wasCutShort;
    private long checkedAt;
    private long failedAt;

    /** Whether a free thread need not wake the loop: the next step comes soon, and no turn waits for a thread. */
    private volatile boolean isBusy;

    private volatile boolean isIdle;
    private volatile boolean haveTurnsEnded;
    private volatile boolean isStopped;

    /**
     * Starts nothing yet.
     *
     * @param isSuspended whether the others may have removed this instance, after a freeze
     * @param gates of the application's connection pools
     * @param rate null if the kind has none
     */
    TurnLoop(
            WorkerKind<S> kind,
            RosterClient client,
            BooleanSupplier isSuspended,
            InstantSource clock,
            Executor executor,
            List<PoolGate> gates,
            @Nullable RateLimit<RunningTurn<?>> rate,
            KindMetrics metrics,
            ErrorHandler failures) {
        this.kind = kind;
        this.client = client;
        this.instances = client.instances();
        this.isSuspended = isSuspended;
        this.clock = clock;
        this.metrics = metrics;
        this.failures = failures;
        this.nextToken = instances.process().getMostSignificantBits() >>> 2; // far from those of other processes
        this.thread = new Thread(this::run, "workers-" + kind.name());
        this.pools = new PoolLimit(gates, kind.settings().limit(), clock);
        this.rate = rate;
        this.threads = new TurnThreads(
                kind.settings().limit(), executor, pools, () -> LockSupport.unpark(isBusy ? null : thread));
    }

    /** Looks after the rosters that live here, but takes no turns yet. */
    void start() {
        thread.start();
    }

    /** Has the loop ask a roster for due turns now. */
    void wake(int key) {
        tell(() -> Optional.ofNullable(rosters.get(key)).ifPresent(RosterLink::wake));
    }

    void takeTurns() {
        tell(() -> takesTurns = true);
    }

    /** Takes no more turns, and returns those that have not begun. Results are still delivered. */
    void endTurns() {
        tell(() -> {
            isEnding = true;
            cancelWaiting();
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

    void interruptTurns() {
        tell(() -> running().forEach(turn -> turn.interrupt("Interrupted, as its instance stopped")));
    }

    void stop() {
        isStopped = true;
        LockSupport.unpark(thread);
    }

    private void tell(Runnable message) {
        messages.add(message);
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!isStopped) {
            long pause = RETRY_MILLIS;
            try {
                pause = step();
            } catch (RuntimeException | Error e) {
                failures.handleError(e);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
        }
    }

    /** Returns how long nothing is to do, in milliseconds. The wall clock may have stepped back since the last call. */
    long step() {
        if (wasCutShort) {
            // An error may have dropped an exchange or turns on their way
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
            Objects.requireNonNull(rosters.get(turn.roster())).end(turn, isEnding, now);
            metrics.count(turn, now);
        }
        if (rate != null) {
            threads.add(rate.release());
        }
        long pause = pools.adjust(now) ? PoolLimit.ADJUST_MILLIS : SWEEP_MILLIS;
        pause = threads.grow(now) ? STEP_MILLIS : pause;
        noticeSuspension();
        noticeMandate();
        if (!mandate.isGranted() || !client.isWritable() || Math.abs(now - failedAt) < RETRY_MILLIS) {
            check(now);
            haveTurnsEnded |=
                    isEnding && mandate.isDenied() && running().findAny().isEmpty();
            return Math.min(pause, RETRY_MILLIS);
        }
        if (noticeProcesses() || Math.abs(now - sweptAt) >= SWEEP_MILLIS) {
            sweep(now);
            check(now);
        }
        // The oldest deadlines first, if there are more than threads
        List<RosterLink> ordered = new ArrayList<>(rosters.values());
        ordered.sort(Comparator.comparingLong(roster -> roster.nextTurnAt));
        for (RosterLink roster : ordered) {
            if (roster.mustTell(now) || (roster.isDue(now) && capacity() > queueLength() / PARALLEL_EXCHANGES)) {
                exchange(roster, now);
            }
            pause = Math.min(pause, roster.untilNext(now));
        }
        if (rate != null) {
            boolean isDue = ordered.stream().anyMatch(roster -> roster.hasDueTurns(now));
            pause = Math.min(pause, rate.reserve(isDue, room() > 0));
        }
        isBusy = pause <= RETRY_MILLIS && ordered.stream().noneMatch(roster -> roster.isDue(now));
        isIdle = rosters.isEmpty();
        haveTurnsEnded = isEnding && ordered.stream().allMatch(RosterLink::isSettled);
        return Math.max(1, Math.min(pause, sweptAt + SWEEP_MILLIS - now));
    }

    /**
     * After a freeze, other instances may have repeated the turns that run here. This instance takes no turns, and tells its rosters that it may be
     * outnumbered: else a caller's change here would win the merge against all that the others did meanwhile.
     */
    private void noticeSuspension() {
        boolean suspends = isSuspended.getAsBoolean();
        if (suspends && !wasSuspended) {
            running().forEach(turn -> turn.interrupt("Interrupted, as its instance was frozen"));
        }
        if (suspends != wasSuspended) {
            rosters.values().forEach(RosterLink::repeat);
        }
        wasSuspended = suspends;
    }

    /** Another side repeats the turns of an instance that may not act. Each roster must learn a new term. */
    private void noticeMandate() {
        Mandate present = instances.mandate();
        if (present.isDenied() && !mandate.isDenied()) {
            cancelWaiting();
            running().forEach(turn -> turn.interrupt("Interrupted, as its instance was cut off from the others"));
        }
        if (present.term() != mandate.term()) {
            rosters.values().forEach(RosterLink::repeat);
        }
        mandate = present;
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
        int present = rosters.values().stream().mapToInt(RosterLink::turns).sum();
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
        if (!takesTurns || isEnding || mandate.isDenied()) {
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

    /** Finds rosters that have moved here or away, and turns that somebody has made due. */
    private void sweep(long now) {
        sweptAt = now;
        Set<Integer> own = client.rosters().own();
        own.forEach(key -> rosters.computeIfAbsent(key, RosterLink::new));
        rosters.values().removeIf(roster -> roster.setOwn(own.contains(roster.key)));
        if (own.equals(sweptRosters) && Math.abs(now - askedAt) < askAfterMillis) {
            return;
        }
        sweptRosters = own;
        askedAt = now;
        askAfterMillis = MAX_SWEEP_MILLIS; // until the answer
        long token = nextToken;
        client.rosters()
                .sweep(own)
                .whenCompleteAsync(
                        (reports, failure) -> {
                            if (failure != null) {
                                failures.handleError(failure);
                            } else {
                                long tookMillis = clock.millis() - now;
                                messages.add(() -> swept(reports, token, tookMillis));
                            }
                        },
                        HERE);
    }

    private void swept(Map<Integer, SweepReport> reports, long token, long tookMillis) {
        askAfterMillis = Math.min(MAX_SWEEP_MILLIS, SWEEP_BACKOFF * tookMillis);
        largestRoster =
                reports.values().stream().mapToInt(SweepReport::workers).max().orElse(largestRoster);
        rosters.values().forEach(roster -> roster.swept(reports.get(roster.key), token));
    }

    private void exchange(RosterLink roster, long now) {
        // What one exchange may bring is reserved until its answer, so other rosters would wait for a greater limit
        int share = Math.max(queueLength(), pools.limit()) / PARALLEL_EXCHANGES;
        int limit = roster.exists ? Math.min(capacity(), Math.min(share, largestRoster) + 1) : 0;
        boolean takesSuspect = roster.hasSuspect && rosters.values().stream().noneMatch(RosterLink::runsSuspect);
        WorkerRoster.Exchange exchange = roster.begin(
                new Placement(instances.self().id(), instances.self().city(), Instant.ofEpochMilli(now)),
                instances.process(),
                new WorkerRoster.Request(
                        processes,
                        isOutnumbered || wasSuspended,
                        limit,
                        takesSuspect,
                        kind.settings().awaitStore()),
                nextToken,
                mandate.term());
        nextToken += limit + 1;
        CompletionStage<WorkerRoster.Answer> answering = client.rosters().exchange(roster.key, exchange);
        answering.whenCompleteAsync(
                (answer, failure) -> tell(() -> {
                    if (!roster.awaits(exchange)) {
                        return; // it was repeated
                    }
                    if (!instances.mandate().holdsIn(exchange.term())) {
                        roster.repeat(); // its backup may have been lost, and go on without these turns
                    } else if (failure == null) {
                        List<RunningTurn<S>> turns = answer.due().stream()
                                .filter(worker -> !isEnding)
                                .map(worker -> new RunningTurn<>(kind, roster.key, worker, clock))
                                .toList();
                        roster.accept(answer, turns);
                        if (rate == null) {
                            threads.add(turns);
                        } else {
                            rate.hold(turns);
                        }
                    } else {
                        roster.repeat();
                        failedAt = clock.millis();
                        failures.handleError(failure);
                    }
                }),
                HERE);
    }
}
