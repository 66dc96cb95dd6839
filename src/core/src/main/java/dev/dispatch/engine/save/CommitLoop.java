package dev.dispatch.engine.save;

import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.outbox.OutboxRelay;
import dev.dispatch.engine.registry.protocol.Acknowledgments;
import dev.dispatch.engine.registry.protocol.Committer;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.SaveCommand;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Mark;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.SaveLog.Comparison;
import dev.dispatch.engine.roster.SaveLog.Summary;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.save.RosterRequests.Answers;
import dev.dispatch.engine.save.RosterRequests.Request;
import dev.dispatch.engine.settings.DispatchProperties.Acknowledge;
import dev.dispatch.engine.sql.StoreException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Keeps the rosters of an application in line with the store, which is the truth. Each step commits the rosters that calls or turns wait for.
 * About once a second, and after each change of the cluster, a step also reviews all rosters of this instance: it compares them with the store,
 * loads the missing ones, and saves the results of turns.
 */
public final class CommitLoop extends StoreLoop implements Committer {

    private static final long REVIEW_MILLIS = 800;
    private static final long RETRY_MILLIS = 20;
    private static final long LATE_ANSWER_MILLIS = 50;
    private static final long STANDBY_MILLIS = 250;
    private static final long MAX_BACKOFF_MILLIS = 1_000;

    /** A store that has gone back refuses the next save. A roster at rest notices it after this time. */
    private static final long COMPARE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Longer than the drain before a stop. */
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final Logger log = LoggerFactory.getLogger(CommitLoop.class);

    private record Connection(Instances instances, RosterRequests requests, GroupCommit commits) {}

    private final FencedTable table;
    private final ErrorHandler failures;
    private final OutageDetector outages;
    private final Set<RosterId> requested = ConcurrentHashMap.newKeySet();

    /** The rosters whose rows the store has lost, until they know it. */
    private final Set<RosterId> lost = new TreeSet<>();

    private volatile @Nullable Connection connection;
    private volatile @Nullable OutboxRelay outbox;
    private final AtomicBoolean isRelayRequested = new AtomicBoolean();
    private final AtomicBoolean hasClusterChanged = new AtomicBoolean();

    /** The rosters that this instance owned at this {@code nanoTime} are loaded. */
    private volatile long loadedAsOf;

    /** The {@code nanoTime} of the last review in which this instance owned each roster. */
    private final Map<RosterId, Long> ownedAt = new TreeMap<>();

    /** The latest summary of each roster of this instance. */
    private final Map<RosterId, Summary> reported = new TreeMap<>();

    private long reviewAt;
    private long compareAt;
    private long loads;

    /** The number of the mark that each roster had at the stop. Other instances may add changes without end. */
    private final Map<RosterId, Long> endsAtStop = new TreeMap<>();

    /** The rosters that the stop still waits for; null before the stop. */
    private @Nullable Set<RosterId> rest;

    public CommitLoop(
            FencedTable table,
            Acknowledge acknowledge,
            StoreStatus status,
            ErrorHandler failures,
            InstantSource clock,
            LongSupplier nanoTime) {
        super(table, status, failures, clock, nanoTime);
        this.table = table;
        this.failures = failures;
        this.outages = new OutageDetector(acknowledge, nanoTime);
        status.watch(outages);
        loadedAsOf = reviewAt = compareAt = nanoTime.getAsLong();
    }

    /** Must be called before the first step. */
    public void connect(Instances instances, Acknowledgments acknowledgments) {
        RosterRequests requests = new RosterRequests(rosters, instances, outages, failures, nanoTime);
        loads = instances.process().getLeastSignificantBits(); // far from those of other processes
        connection =
                new Connection(instances, requests, new GroupCommit(this, table, requests, instances, acknowledgments));
    }

    /** Has the loop apply the rows of the outbox. */
    public void relay(OutboxRelay relay) {
        outbox = relay;
    }

    /** Has the rosters reviewed, because they may have moved, or the permit has changed. Any thread may call it. */
    public void noticeChange() {
        hasClusterChanged.set(true);
        hurry();
    }

    @Override
    public Instances instances() {
        return Objects.requireNonNull(connection).instances();
    }

    private RosterRequests requests() {
        return Objects.requireNonNull(connection).requests();
    }

    private GroupCommit commits() {
        return Objects.requireNonNull(connection).commits();
    }

    @Override
    public @Nullable String outage() {
        return outages.outage();
    }

    @Override
    public void requestSave(String kind, int roster) {
        if (requested.add(new RosterId(kind, roster))) {
            hurry();
        }
    }

    @Override
    public void requestRelay() {
        isRelayRequested.set(true);
        hurry();
    }

    /**
     * Blocks until the rosters that this instance owns are loaded. Returns earlier if the store fails, stops, or makes no progress for 30 s, or
     * if this thread is interrupted.
     */
    public void awaitLoaded() {
        long start = nanoTime.getAsLong();
        noticeChange();
        while (loadedAsOf - start < 0
                && !rosters.own().isEmpty()
                && !isStopping()
                && !instances().permit().isDenied()
                && status.isProgressing(nanoTime.getAsLong())
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }

    @Override
    public long step(boolean isLast) {
        requests().reset();
        try {
            return super.step(isLast);
        } finally {
            outages.endWait();
        }
    }

    @Override
    long backOff(StoreException failure, long last) {
        outages.failed(String.valueOf(failure.getMessage()));
        return last == 0 ? RETRY_MILLIS : Math.min(MAX_BACKOFF_MILLIS, last + MIN_BACKOFF_MILLIS);
    }

    /** A roster does not list frequent turns, so it may have some although nothing counts as unsaved. */
    @Override
    boolean mayStopUnsaved() {
        return false;
    }

    @Override
    long loadAndSave(boolean isLast) {
        if (isSuspect()) {
            reviewAt = compareAt = nanoTime.getAsLong();
        }
        Permit permit = instances().permit();
        if (!permit.isGranted()) {
            return standBy(isLast && permit.isDenied());
        }
        if (isLast) {
            return saveRest(permit) ? DONE : RETRY_MILLIS;
        }
        boolean reviews = hasClusterChanged.getAndSet(false) || nanoTime.getAsLong() - reviewAt >= 0;
        if (reviews) {
            review(permit);
        }
        saveRequested(permit);
        OutboxRelay relay = outbox;
        if (relay != null && (isRelayRequested.getAndSet(false) || (reviews && relay.isDue()))) {
            relay(relay, permit);
        }
        if (requests().isIncomplete()) {
            reviewWithin(LATE_ANSWER_MILLIS);
        }
        // A step that has left its commit for later does not show that the store can be written again
        if (!commits().hasFailed() || !requests().isIncomplete()) {
            outages.succeeded();
            status.succeeded();
        }
        recordProgress();
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(reviewAt - nanoTime.getAsLong()) + 1);
    }

    private void reviewWithin(long millis) {
        long latest = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
        reviewAt = latest - reviewAt < 0 ? latest : reviewAt;
    }

    /** Only reports what is unsaved, and keeps the tables, because the member list is in one of them. */
    private long standBy(boolean mayStop) {
        reviewWithin(0);
        if (isCheckDue()) {
            Set<RosterId> own = rosters.own();
            report(own, requests().summarize(own));
            if (mayStop && status.unsaved() == 0) {
                return DONE;
            }
            var unused = check(own, Set.of());
        }
        return STANDBY_MILLIS;
    }

    private void review(Permit permit) {
        long start = nanoTime.getAsLong();
        reviewAt = start + TimeUnit.MILLISECONDS.toNanos(REVIEW_MILLIS);
        Set<RosterId> own = rosters.own();
        own.forEach(id -> ownedAt.put(id, start));
        Answers<RosterId, Summary> answers = requests().summarize(own);
        Map<RosterId, Summary> summaries = answers.given();
        report(own, answers);
        if (isCheckDue()) {
            checkRows(own);
        }
        compare(summaries, permit);
        load(answers.absent(), permit);
        if (select(reported, Summary::isLoaded).containsAll(own)) {
            loadedAsOf = start;
        } else {
            reviewWithin(RETRY_MILLIS);
        }
        saveInBatches(summaries, permit);
        retryRejected(commits().dueForRetry(reported), permit);
    }

    private void report(Set<RosterId> own, Answers<RosterId, Summary> answers) {
        reported.putAll(answers.given());
        reported.keySet().removeIf(id -> !own.contains(id) || answers.absent().contains(id));
        status.report(reported, nanoTime.getAsLong());
    }

    /** Has all rosters of this instance saved whole if the store has lost rows. */
    private void checkRows(Set<RosterId> own) {
        lost.addAll(check(own, select(reported, Summary::isLoaded)).rosters());
        if (!lost.isEmpty()) {
            restartStop();
            compareAt = nanoTime.getAsLong();
            reviewWithin(0);
            Answers<RosterId, Boolean> told =
                    requests().ask(lost, id -> new Request<>(id, new SaveCommand.RequireFullSave()));
            lost.removeAll(told.given().keySet());
            lost.removeAll(told.absent());
        }
    }

    /** Shows rosters their stored marks, and unloads those that have not passed through them. */
    private void compare(Map<RosterId, Summary> summaries, Permit permit) {
        boolean isDue = nanoTime.getAsLong() - compareAt >= 0
                || !select(summaries, roster -> roster.comparedIn() < permit.epoch())
                        .isEmpty();
        if (!isDue || summaries.isEmpty()) {
            return;
        }
        Map<RosterId, Mark> marks = table.marks(summaries.keySet());

        Map<RosterId, SaveCommand.Compare> commands = new TreeMap<>();
        summaries.forEach((id, roster) -> {
            Mark found = Objects.requireNonNull(marks.get(id));
            if (!found.equals(roster.stored()) || roster.comparedIn() < permit.epoch()) {
                commands.put(id, new SaveCommand.Compare(roster.stored(), found, permit.epoch()));
            }
        });
        Map<RosterId, Integer> answers =
                requests().submit(commands.keySet(), id -> Objects.requireNonNull(commands.get(id)));
        compareAt = nanoTime.getAsLong() + (answers.size() == commands.size() ? COMPARE_NANOS : 0);
        if (answers.containsValue(Comparison.WENT_BACK.ordinal())) {
            restartStop();
            log.warn("{} has gone back in time; replacing its workers by those in memory", table.database().place);
        }
        Set<RosterId> diverged = select(answers, answer -> answer == Comparison.DIVERGED.ordinal());
        if (diverged.stream().map(summaries::get).anyMatch(Summary::isLoaded)) {
            log.warn(
                    "{} has changes that this instance has missed; loading these workers again",
                    table.database().place);
        }
        var unused = requests()
                .submit(
                        diverged,
                        id -> new SaveCommand.Unload(
                                Objects.requireNonNull(summaries.get(id)).load()));
        if (answers.values().stream().anyMatch(answer -> answer != Comparison.PASSED.ordinal())) {
            reviewWithin(0);
        }
    }

    /** Reads rosters, and saves their fresh marks. That save fails if another one has come in between, and fences all earlier copies. */
    private void load(Set<RosterId> ids, Permit permit) {
        if (ids.isEmpty()) {
            return;
        }
        Map<RosterId, WorkerRoster> empty = new TreeMap<>();
        new TreeMap<>(table.marks(ids)).forEach((id, mark) -> empty.put(id, WorkerRoster.stored(mark, ++loads)));
        try {
            table.fill(empty, clock.millis(), filled -> {
                if (isStopping() || !instances().permit().isGrantedSince(permit.since())) {
                    throw new CancellationException();
                }
                recordProgress();
                filled.forEach(lostRows::loaded);
                // A kind may have left the cluster meanwhile
                List<RosterId> served = filled.keySet().stream()
                        .filter(id -> rosters.of(id.kind()).isServed())
                        .toList();
                requested.addAll(requests()
                        .submit(served, id -> new RosterCommand.LoadRoster(Objects.requireNonNull(filled.get(id))))
                        .keySet());
                saveRequested(permit);
            });
        } catch (CancellationException e) {
            log.debug("Stopped loading", e);
        }
    }

    /** Calls wait for one batch at most. */
    private void saveInBatches(Map<RosterId, Summary> summaries, Permit permit) {
        Map<RosterId, Long> rows = new TreeMap<>();
        summaries.forEach((id, roster) -> {
            if (roster.needsSave()) {
                rows.put(id, (long) roster.unsaved());
            }
        });
        for (List<RosterId> batch : KindRosters.batches(rows, table.batchSize())) {
            requested.addAll(batch);
            if (!saveRequested(permit)) {
                return;
            }
        }
    }

    /** One roster after the other, or the store would reject so many rows at once that it counts as failed. */
    private void retryRejected(Collection<RosterId> ids, Permit permit) {
        for (RosterId id : ids) {
            requested.addAll(requests()
                    .submit(List.of(id), any -> new SaveCommand.RetryRejected())
                    .keySet());
            if (!saveRequested(permit)) {
                return;
            }
        }
    }

    /** Returns false if the save was refused. */
    private boolean saveRequested(Permit permit) {
        Set<RosterId> ids = new TreeSet<>(requested);
        requested.removeAll(ids);
        ids.removeIf(id -> !rosters.kinds.containsKey(id.kind())); // the review saves a new kind, once it is served
        if (!commits().save(ids, permit)) {
            compareAt = nanoTime.getAsLong();
            reviewWithin(RETRY_MILLIS);
            return false;
        }

        return true;
    }

    private void relay(OutboxRelay relay, Permit permit) {
        Map<RosterId, Mark> compared = requests()
                .submit(
                        new TreeSet<>(rosters.own()),
                        id -> new WorkerCommand.IfCompared<>(permit.since(), new WorkerCommand.FindStoredMark()));
        reviewWithin(relay.apply(compared, requests()));
    }

    /**
     * Returns whether the store has all that the rosters had at the stop. That includes the rosters of other instances: this one may have changed
     * them after the last save of an owner that stops at the same time.
     */
    private boolean saveRest(Permit permit) {
        Set<RosterId> own = rosters.own();
        own.forEach(id -> ownedAt.put(id, nanoTime.getAsLong()));
        Answers<RosterId, Summary> ofOwn = requests().summarize(own);
        report(own, ofOwn);
        checkRows(own);
        if (!lost.isEmpty()) {
            return false;
        }
        if (rest == null) {
            compare(ofOwn.given(), permit);
            retryRejected(select(reported, roster -> roster.rejected() > 0), permit);
            rest = new TreeSet<>(rosters.all());
        }
        Set<RosterId> open = rest;
        Answers<RosterId, Summary> answers = requests().ask(open, id -> new Request<>(id, questionAtStop(id)));
        open.removeAll(answers.absent());
        Map<RosterId, Summary> behind = new TreeMap<>();
        answers.given().forEach((id, roster) -> {
            long end = endsAtStop.computeIfAbsent(id, first -> roster.end());
            if (roster.isLoaded() && roster.needsSave() && roster.stored().number() < end) {
                behind.put(id, roster);
            } else {
                open.remove(id);
                extendStop();
            }
        });
        compare(behind, permit);
        saveInBatches(behind, permit);
        saveRequested(permit);
        return rest != null && open.isEmpty();
    }

    /** The store has lost what a stop may already count as saved. */
    private void restartStop() {
        rest = null;
        endsAtStop.clear();
    }

    /** A roster may have moved to an instance that stops too, and has listed its rest already. */
    private SaveCommand<Summary> questionAtStop(RosterId id) {
        Long owned = ownedAt.get(id);
        return owned != null && nanoTime.getAsLong() - owned < RECENT_NANOS
                ? new SaveCommand.ListRest()
                : new SaveCommand.Summarize();
    }

    static <V> Set<RosterId> select(Map<RosterId, V> all, Predicate<V> condition) {
        return all.entrySet().stream()
                .filter(each -> condition.test(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
