package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.RosterRequests;
import dev.dispatch.engine.cluster.RosterRequests.Answers;
import dev.dispatch.engine.cluster.Rosters;
import dev.dispatch.engine.cluster.ServedRosters;
import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.cluster.protocol.RosterOperation;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.instances.Instances;
import dev.dispatch.engine.instances.Permit;
import dev.dispatch.engine.member.transport.BatchScope;
import dev.dispatch.engine.model.SaveLog.Comparison;
import dev.dispatch.engine.model.SaveLog.Summary;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.roster.CallTimes;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.Acknowledgment;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.RejectedWorker;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.engine.model.value.WorkerId;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.tables.FencedTable;
import dev.dispatch.engine.time.Loop;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Keeps the rosters of this instance in line with the store. The store is the truth, and the rosters are a replicated
 * cache of it. Commands and turns change only a roster, and this loop then writes those changes to the database.
 *
 * <p>One thread runs {@link #loadAndSave} again and again, for all kinds. It has four jobs:
 *
 * <ol>
 *   <li><b>Save.</b> A command that has changed a roster {@linkplain #requestSave requests a save}, and its caller
 *       waits. The next step {@linkplain #save saves} all such rosters in one transaction, and then acknowledges the
 *       commands.
 *   <li><b>Review.</b> About once a second, and after each change of the cluster, a step first {@linkplain #review
 *       reviews} the rosters of this instance. It unloads stale rosters, saves the changes that nobody waits for, and
 *       loads missing rosters. A cold start and a failover are such reviews.
 *   <li><b>Relay.</b> A step {@linkplain #relayIfDue applies} the rows that transactions have left in the outbox.
 *   <li><b>Stop.</b> In a graceful shutdown, the steps only work on the {@linkplain #continueLastSave last save}.
 * </ol>
 *
 * <p>Each save carries two fencing tokens, so an instance with outdated knowledge cannot write. The <em>mark</em> is
 * the version of a roster: a save moves it by compare-and-set. The <em>epoch</em> is the version of the member list,
 * which names the instances that may act: a save fails if the list has changed. An instance that is on the list has a
 * {@link Permit} with that epoch.
 *
 * <p>If the database fails, the step ends with an exception, and the loop repeats it after a backoff. The changes stay
 * in their rosters meanwhile. Other threads may call the public methods, except {@link #step}.
 */
public final class CommitLoop implements Committer {

    /** What {@link #step} returns after the last save. */
    public static final long DONE = -1;

    public static final long MIN_BACKOFF_MILLIS = 500;

    /** How long a stop waits for the last save after its latest progress. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

    static final long REVIEW_MILLIS = 800;

    /** A busy roster notices a restored database at its next save. An idle roster notices it after this time. */
    private static final long COMPARISON_MILLIS = 5_000;

    private static final long RETRY_MILLIS = 20;
    private static final long LATE_ANSWER_MILLIS = 50;
    private static final long STANDBY_MILLIS = 250;
    private static final long MAX_BACKOFF_MILLIS = 1_000;

    /**
     * How many workers of wake-up calls can wait in each queue for the next step. A pass over the outbox finds the rows
     * of further workers.
     */
    private static final int MAX_NAMED = 500;

    private static final Logger log = LoggerFactory.getLogger(CommitLoop.class);

    /** The rosters that need a full save, and whether lost rows are the reason. */
    private record FullSaves(Set<RosterId> rosters, boolean areForLostRows) {}

    public final ServedRosters rosters = new ServedRosters();
    public final LostRowCheck lostRows;
    public final CommitDelay delay;
    public final StoreStatus status;
    public final InstantSource clock;
    public final LongSupplier nanoTime;
    private final FencedTable table;
    private final Instances instances;
    private final RosterRequests requests;
    private final OwnedRosters owned;
    private final Housekeeping housekeeping;
    private volatile boolean isPaused;

    // The thread and its steps

    private final ErrorHandler failures;
    private final Loop loop;
    private long backoffMillis;
    private volatile long stopTimeoutFrom;
    private volatile boolean isStopping;
    private volatile boolean isWakeUpRequested;

    private boolean isOpen;
    private boolean isMaintenanceRequested = true;
    private long maintainedAt;

    /** Whether the store has lost rows, and {@link #maintain} has not asked for their full saves yet. */
    private boolean hasLostRows;

    // Saves

    /** The rosters that the next transaction must save. */
    private final Set<RosterId> waiting = ConcurrentHashMap.newKeySet();

    private final SaveBacklog backlog = new SaveBacklog();
    private final RejectedWorkers rejections;
    private final Acknowledgments acknowledgments;
    private final Consumer<Set<WorkerId>> followUpListener;

    /** Whether the last commit has thrown an exception. */
    private boolean hasCommitFailed;

    // Reviews

    private final AtomicBoolean isReviewRequested = new AtomicBoolean();
    private final IntervalTimer nextReview;
    private final IntervalTimer nextComparison;
    private final TurnSaveRate turnSaves;
    private final RosterLoader loader;

    /** The rosters whose rows the store has lost, and that do not know yet that they must save all their workers. */
    private final Set<RosterId> needFullSave = new TreeSet<>();

    /** All rosters that this instance owned at this {@code nanoTime} are loaded. */
    private volatile long loadedAsOf;

    // The outbox

    private final OutboxRelay relay;

    // A call that names one worker has its own queue, so batches cannot crowd it out. Most messages come in such calls
    private final BlockingQueue<WorkerId> namedAlone = new ArrayBlockingQueue<>(MAX_NAMED);
    private final BlockingQueue<WorkerId> namedInBatches = new ArrayBlockingQueue<>(MAX_NAMED);

    // The last save

    /** Becomes false again if the store loses data, because what was already saved may be lost. */
    private boolean hasLastSaveBegun;

    /**
     * The number of the mark that the store must reach for each roster. It is fixed, because other instances may go on
     * making changes.
     */
    private final Map<RosterId, Long> lastSaveTargets = new HashMap<>();

    /** The rosters that are not known to have reached their target. */
    private final Set<RosterId> belowTarget = new TreeSet<>();

    /**
     * Starts nothing yet.
     *
     * @param followUpListener wakes the owners of workers for which a save has written rows to the outbox. It must not
     *     block
     */
    public CommitLoop(
            FencedTable table,
            OutboxRelay relay,
            Instances instances,
            Acknowledgments acknowledgments,
            HeapBudget heap,
            CrashCheck crashes,
            Consumer<Set<WorkerId>> followUpListener,
            StoreStatus status,
            ErrorHandler failures,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.table = table;
        this.lostRows = new LostRowCheck(table, rosters, clock);
        this.delay = new CommitDelay(nanoTime);
        this.status = status;
        this.failures = failures;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.loop = new Loop("worker-store", this::stepOnThread, MIN_BACKOFF_MILLIS, failures);
        this.relay = relay;
        this.instances = instances;
        this.acknowledgments = acknowledgments;
        this.followUpListener = followUpListener;
        table.reportWaitsTo(status.outages);
        requests = new RosterRequests(rosters, this::permit, failures, nanoTime);
        owned = new OwnedRosters(rosters, requests, status, nanoTime);
        housekeeping = new Housekeeping(table, clock, nanoTime);
        rejections = new RejectedWorkers(table);
        nextReview = new IntervalTimer(nanoTime);
        nextComparison = new IntervalTimer(nanoTime);
        turnSaves = new TurnSaveRate(status, nanoTime);
        loader = new RosterLoader(table, instances, heap, crashes, status, clock, () -> saveWaiting(permit()));
        loadedAsOf = nanoTime.getAsLong();
    }

    // The thread

    /** Starts the thread. Until {@link #serve}, it only maintains the table. */
    public void start() {
        recordProgress();
        loop.start();
    }

    /** Sets the kinds whose rosters the loop loads and saves. The map may grow later. */
    public void serve(Map<String, Rosters> kinds) {
        rosters.serve(kinds);
        isWakeUpRequested = true;
        loop.wake();
    }

    /**
     * Lets a simulator take the place of the thread. The simulator calls {@link #step} soon after each call of
     * {@code stepSoon}.
     */
    public void simulate(Runnable stepSoon) {
        loop.simulate(stepSoon);
    }

    /** Ends the present or next pause, unless that is a backoff. Any thread may call it. */
    public void wakeUp() {
        isWakeUpRequested = true;
        if (status.failure() == null && !delay.isWaiting()) {
            loop.wake();
        }
    }

    public boolean isStopping() {
        return isStopping;
    }

    /**
     * Saves the remaining changes, and ends the thread. Gives up 15 s after the call, or after the last
     * {@link #extendStopTimeout}.
     */
    public void stop() {
        stopTimeoutFrom = nanoTime.getAsLong();
        isStopping = true;
        loop.wake();
        if (!awaitLastSave()) {
            log.error(
                    "Could not save the last changes ({}) within {} s; they are lost unless another instance stays",
                    status.unsaved(),
                    STOP_TIMEOUT.toSeconds());
            abort();
        }
    }

    private boolean awaitLastSave() {
        while (!loop.awaitEnd(Duration.ofMillis(50))) {
            if (nanoTime.getAsLong() - stopTimeoutFrom >= STOP_TIMEOUT.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
        }
        return true;
    }

    /** Ends the thread without a last save. */
    public void abort() {
        loop.abort();
    }

    private long stepOnThread() {
        isWakeUpRequested = false;
        boolean isLast = isStopping;
        long pause = step(isLast);
        if (pause == DONE) {
            loop.stop();
        }
        delay.await();
        loop.forgetWakeUps();
        boolean isDue = isStopping ? !isLast : isWakeUpRequested && backoffMillis == 0;
        return isDue ? 0 : pause;
    }

    // One step

    /**
     * Loads and saves once. The thread calls this, or a simulator in its place.
     *
     * @param isLast whether the instance stops
     * @return the pause until the next step in milliseconds, or {@link #DONE}
     */
    public long step(boolean isLast) {
        requests.beginStep();
        status.outages.watchThisThread();
        try {
            if (isLast) {
                isMaintenanceRequested = true; // somebody may have just deleted the file of the store
            }
            long pause = loadAndSave(isLast);
            backoffMillis = 0;
            return pause;
        } catch (StoreException e) {
            table.database().reconnectAfter(e); // drops connections that may be broken
            isOpen = false;
            backoffMillis = nextBackoff(backoffMillis);
            if (!Thread.currentThread().isInterrupted()) { // after abort(), a failure is expected
                status.failed(String.valueOf(e.getMessage()));
            }
        } catch (RuntimeException | Error e) {
            backoffMillis = MIN_BACKOFF_MILLIS;
            failures.handleError(e);
        }
        isMaintenanceRequested = true;
        if (!isLast) {
            return backoffMillis;
        }
        return MIN_BACKOFF_MILLIS; // the store may lack frequent turns even if no change counts as unsaved
    }

    private long loadAndSave(boolean isLast) {
        if (isPaused) {
            lostRows.reset();
            loader.expectMissing();
        }
        if (isMaintenanceRequested) { // as after each step that has failed
            compareWithin(0); // a save that has failed may have committed all the same
            relay.requestPass(); // the failure may have dropped the workers of wake-up calls
        }
        Permit permit = permit();
        if (!permit.isGranted()) {
            return standBy(isLast && permit.isDenied());
        }
        if (isLast) {
            return continueLastSave(permit) ? DONE : RETRY_MILLIS;
        }
        boolean isRequested = isReviewRequested.getAndSet(false);
        boolean isReview = isRequested || nextReview.isDue();
        if (isReview) {
            review(permit, isRequested);
        }
        saveWaiting(permit);
        relayIfDue(isReview, permit);

        // The loop does not wait long for a roster that moves, or whose backup is frozen. It asks again soon instead
        if (requests.isIncomplete()) {
            nextReview.shortenTo(LATE_ANSWER_MILLIS);
        }
        // If a roster is late, this step may not have retried the failed commit. It then does not prove that writes
        // work again
        if (!hasCommitFailed || !requests.isIncomplete()) {
            status.succeeded();
        }
        recordProgress();

        // Expired rows are deleted last, because nobody waits for that
        long untilHousekeeping = isPaused ? Long.MAX_VALUE : housekeeping.runIfDue(this::loadedUnlessLoading);
        return backlog.isEmpty() ? Math.min(untilHousekeeping, nextReview.remainingMillis()) : 0;
    }

    private Permit permit() {
        return instances.gate().permit();
    }

    /** Empty during a load, because a cleanup would pass the missing rosters by. */
    private Set<RosterId> loadedUnlessLoading() {
        return owned.areAllLoaded() || heapShortage() != null ? owned.loaded() : Set.of();
    }

    /**
     * The step of an instance that may not act, for example while the survivors of a crash replace the member list. It
     * saves nothing, but maintains the tables, because one of them holds that list.
     */
    private long standBy(boolean mayStop) {
        nextReview.shortenTo(0); // the first step with a permit begins with a review
        if (isMaintenanceDue()) {
            owned.refreshAll(permit().epoch());
            if (mayStop && status.unsaved() == 0) {
                return DONE;
            }
            try {
                maintain(owned.ids(), Set.of());
            } catch (StoreException e) {
                hasCommitFailed = false; // reads fail too, so the next successful read ends this outage
                throw e;
            }
            // A database that is read-only or full still answers reads
            if (!hasCommitFailed) {
                status.succeeded();
            }
        }
        return STANDBY_MILLIS;
    }

    /** The pause after a failure of the store, in milliseconds; {@code last} is 0 if the step before has succeeded. */
    private static long nextBackoff(long last) {
        return last == 0 ? RETRY_MILLIS : Math.min(MAX_BACKOFF_MILLIS, last + MIN_BACKOFF_MILLIS);
    }

    private boolean isMaintenanceDue() {
        return isMaintenanceRequested || nanoTime.getAsLong() - maintainedAt >= MAINTENANCE_INTERVAL.toNanos();
    }

    /**
     * Keeps the table usable: opens it again after a failure, runs its periodic work, and checks that it has not lost
     * rows. {@code own} are the rosters of this instance, and {@code loaded} is the part of them that is in memory.
     */
    private FullSaves maintain(Set<RosterId> own, Set<RosterId> loaded) {
        long start = nanoTime.getAsLong();
        table.database().maintainConnections(() -> table.createsFile(own), this::fileReplaced);
        if (!isOpen) {
            table.open();
            isOpen = true;
        }
        Set<RosterId> outdated = table.maintain(loaded, clock.millis());
        if (lostRows.hasLostRows(loaded)) {
            log.warn("{} has lost rows; saving all again", table.database().place);
            hasLostRows = true;
        }
        maintainedAt = start;
        isMaintenanceRequested = false;
        if (hasLostRows && !loaded.isEmpty()) {
            hasLostRows = false;
            return new FullSaves(loaded, true);
        }
        return new FullSaves(outdated, false);
    }

    private void fileReplaced() {
        hasLostRows = true;
        isOpen = false;
    }

    public void recordProgress() {
        status.recordProgress(nanoTime.getAsLong());
    }

    /** Restarts the timeout of {@link #stop}, because the last save makes progress. */
    public void extendStopTimeout() {
        stopTimeoutFrom = nanoTime.getAsLong();
    }

    // Save

    @Override
    public void requestSave(String kind, int roster) {
        if (waiting.add(new RosterId(kind, roster))) {
            wakeUp();
        }
    }

    /**
     * Saves all waiting rosters in one transaction. This is a group commit: the commands that arrive during one
     * transaction share the next. Returns false if the save was refused.
     */
    private boolean saveWaiting(Permit permit) {
        Set<RosterId> ids = new TreeSet<>(waiting);
        waiting.removeAll(ids);
        ids.addAll(requests.lateFor(new SaveCommand.TakeCheckpoint(List.of())));
        ids.removeIf(id -> !rosters.hasKind(id.kind())); // a review saves a new kind, once the loop serves it
        boolean isSaved = save(ids, permit);
        if (!isSaved) {
            compareWithin(RETRY_MILLIS); // one of the rosters may be stale
        }
        return isSaved;
    }

    /** Like {@link #saveWaiting}, with these rosters in the same transaction. */
    private boolean saveWithWaiting(Collection<RosterId> ids, Permit permit) {
        waiting.addAll(ids);
        return saveWaiting(permit);
    }

    /**
     * Saves the rosters that answer in time, and that fit into one transaction. The others follow in later steps.
     * Returns false if this instance has lost its permit, or if the store has found a fencing token outdated.
     */
    private boolean save(Collection<RosterId> ids, Permit permit) {
        long start = nanoTime.getAsLong();
        // A checkpoint has the changes of a roster since its last save. A roster answers only when its backups have
        // those changes too. So a backup that takes over after a crash is rarely behind the store, and need not load
        Map<RosterId, RosterCheckpoint> checkpoints = backlog.next(ids, some -> takeCheckpoints(some, Map.of()));
        while (!checkpoints.isEmpty()) {
            // If an instance was lost meanwhile, Hazelcast may have returned checkpoints that no backup has
            Permit present = permit();
            if (!present.isGrantedSince(permit.since())) {
                return false;
            }
            owned.forgetMarks(checkpoints.keySet()); // they are in doubt if the commit fails or is refused
            checkpoints.values().forEach(each -> each.mail().erasures().forEach(lostRows::erasing));
            hasCommitFailed = true; // stays true if the commit throws
            FencedTable.Outcome outcome = table.commit(present.epoch(), checkpoints, clock.millis());
            hasCommitFailed = false;
            if (outcome instanceof FencedTable.Committed) {
                status.outages.committed();
                BatchScope.run(() -> announceSave(checkpoints, present, start));
                return true;
            }
            if (!(outcome instanceof FencedTable.Rejected rejected)) {
                // A mark or the epoch is stale. Check the epoch in both cases, because on PostgreSQL a stale mark can
                // hide a stale epoch
                instances.gate().permits().refresh();
                return false;
            }
            // The database rejects the rows of some workers. They must not block all others, so try again without them
            rejected.rows().forEach(rejections::logOnce);
            checkpoints.keySet().removeAll(rejected.rows().keySet());
            checkpoints.putAll(takeCheckpoints(rejected.rows().keySet(), rejected.rows()));
        }
        return true;
    }

    private Map<RosterId, RosterCheckpoint> takeCheckpoints(
            Collection<RosterId> ids, Map<RosterId, List<RejectedWorker>> rejected) {
        return requests.submit(ids, id -> new SaveCommand.TakeCheckpoint(rejected.getOrDefault(id, List.of())));
    }

    /** Tells all that wait for a committed save: its rosters, the callers, and the targets of its follow-ups. */
    private void announceSave(Map<RosterId, RosterCheckpoint> checkpoints, Permit permit, long start) {
        List<Acknowledgment> callers = new ArrayList<>();
        Set<WorkerId> followUpTargets = new HashSet<>();
        checkpoints.forEach((id, saved) -> {
            // The roster learns that it is saved, and releases the turns that have waited for that. If this command
            // gets lost, the store refuses the next save, and the roster is compared
            requests.fireAndForget(id, new SaveCommand.Compare(saved.from(), saved.to(), permit.epoch()));
            owned.recordSave(id, saved.to(), permit);
            if (!saved.workers().isEmpty()) {
                lostRows.saved(id, saved.workers().get(saved.workers().size() - 1));
            }
            if (saved.acknowledgments().isEmpty()) {
                // Saves for commands do not prolong a shutdown, because other instances may never stop sending them
                extendStopTimeout();
            }
            callers.addAll(saved.acknowledgments());
            saved.mail()
                    .followUps()
                    .forEach(followUp -> followUpTargets.add(followUp.row().workerId()));
        });
        // The callers return now. For a Workers.call, the acknowledgment carries the reply of the worker
        acknowledgments.send(callers);
        if (!followUpTargets.isEmpty()) {
            followUpListener.accept(followUpTargets);
        }
        recordProgress();
        delay.afterSave(start, callers.size());
    }

    /**
     * Saves the rosters that have unsaved changes. Each batch takes the waiting rosters along, so a command waits for
     * one batch at most.
     */
    private void saveInBatches(Map<RosterId, Summary> summaries, Permit permit) {
        Map<RosterId, Long> rows = new TreeMap<>();
        summaries.forEach((id, summary) -> {
            if (summary.needsSave()) {
                rows.put(id, (long) summary.unsaved());
            }
        });
        for (List<RosterId> batch : ServedRosters.batches(rows, table.batchSize())) {
            if (!saveWithWaiting(batch, permit)) {
                return;
            }
        }
    }

    // Review

    /** Requests a review and a pass over the outbox, for example because rosters may have moved. */
    public void requestReview() {
        relay.requestPass();
        isReviewRequested.set(true);
        wakeUp();
    }

    private void review(Permit permit, boolean isRequested) {
        long start = nanoTime.getAsLong();
        nextReview.restart(REVIEW_MILLIS);
        boolean isComparisonDue = nextComparison.isDue();
        Answers<RosterId, Summary> answers =
                isRequested || isComparisonDue ? owned.refreshAll(permit.epoch()) : owned.refresh(permit.epoch());
        Map<RosterId, Summary> summaries = answers.given();
        if (isMaintenanceDue()) {
            repairLostRows();
        }
        compareIfDue(summaries, permit.epoch(), isComparisonDue);

        // Rosters defer the results of frequent turns, so that those do not flood the database. Save them now, if the
        // rate allows it
        summaries.putAll(requests.submit(turnSaves.chooseDue(summaries), id -> new SaveCommand.QueueDeferredChanges()));
        saveInBatches(summaries, permit); // before the load, so that a load that fails stops no save

        // A roster is missing after a cold start, after the loss of all its replicas, and if it was unloaded as stale
        loader.load(answers.absent(), () -> continuesLoad(permit), filled -> install(filled, permit));
        if (owned.areAllLoaded()) {
            loadedAsOf = start;
            loader.complete(!owned.ids().isEmpty());
        } else if (heapShortage() == null) {
            nextReview.shortenTo(RETRY_MILLIS);
        }
        if (rejections.beginRetryIfDue(status.rejected(), nanoTime.getAsLong())) {
            retryRejected(permit);
        }
    }

    /** Makes the loop compare its rosters with the store after this time at the latest. */
    private void compareWithin(long millis) {
        nextComparison.shortenTo(0);
        nextReview.shortenTo(millis);
    }

    /**
     * Finds stale rosters, and unloads them, so that the next review loads them again. It runs on request, at an
     * interval, and whenever the member list has a new epoch.
     *
     * <p>This is the store's part of a failover. Hazelcast promotes the backups of a lost instance, but such a backup
     * may have missed a change. So a roster takes no turns and no commands until it was compared in the new epoch. Most
     * rosters pass, and keep the results that were not saved yet.
     *
     * @param isComparisonDue whether {@link #nextComparison} was due before the rosters gave these summaries
     * @return whether the store has gone back in time, as after a restore. The next save of the affected rosters is a
     *     full one then
     */
    private boolean compareIfDue(Map<RosterId, Summary> summaries, long epoch, boolean isComparisonDue) {
        boolean isDue =
                isComparisonDue || summaries.values().stream().anyMatch(summary -> summary.comparedIn() < epoch);
        if (!isDue || summaries.isEmpty()) {
            return false;
        }
        if (isComparisonDue) {
            nextComparison.restart(COMPARISON_MILLIS);
        }
        Map<RosterId, Comparison> answers = compare(summaries, epoch);
        boolean wentBack = answers.containsValue(Comparison.WENT_BACK);
        if (wentBack) {
            log.warn("{} has gone back in time; replacing its workers by those in memory", table.database().place);
        }
        Map<RosterId, Summary> stale = new TreeMap<>();
        answers.forEach((id, answer) -> {
            if (answer == Comparison.DIVERGED) {
                stale.put(id, Objects.requireNonNull(summaries.get(id)));
            }
        });
        unload(stale);
        if (answers.values().stream().anyMatch(answer -> answer != Comparison.PASSED)) {
            nextReview.shortenTo(0);
        }
        return wentBack;
    }

    /**
     * Reads the marks in the store, and lets each roster look for its stored mark in its own history. A roster is not
     * asked if it would learn nothing new.
     */
    private Map<RosterId, Comparison> compare(Map<RosterId, Summary> summaries, long epoch) {
        Map<RosterId, Mark> marks = table.marks(summaries.keySet());
        Map<RosterId, SaveCommand.Compare> commands = new TreeMap<>();
        summaries.forEach((id, summary) -> {
            Mark found = Objects.requireNonNull(marks.get(id));
            if (!found.equals(summary.stored()) || summary.comparedIn() < epoch) {
                commands.put(id, new SaveCommand.Compare(summary.stored(), found, epoch));
            }
        });
        owned.forgetMarks(commands.keySet());
        Map<RosterId, Comparison> answers = new TreeMap<>();
        requests.submit(commands.keySet(), id -> Objects.requireNonNull(commands.get(id)))
                .forEach((id, answer) -> answers.put(id, answer.result()));
        if (answers.size() < commands.size()) {
            nextComparison.shortenTo(0);
        }
        return answers;
    }

    private void unload(Map<RosterId, Summary> stale) {
        if (stale.values().stream().anyMatch(Summary::isLoaded)) {
            log.warn(
                    "{} has changes that this instance has missed; loading these workers again",
                    table.database().place);
        }
        var _ = requests.submit(
                stale.keySet(),
                id -> new SaveCommand.Unload(
                        Objects.requireNonNull(stale.get(id)).load()));
    }

    /** Notes the progress of a load, or returns false if the instance shuts down or has lost its permit meanwhile. */
    private boolean continuesLoad(Permit permit) {
        if (isStopping() || !permit().isGrantedSince(permit.since())) {
            return false;
        }
        recordProgress();
        return true;
    }

    /**
     * Puts loaded rosters into their partitions, and saves a fresh mark for each. That save fails if another instance
     * has saved the roster during the load. If it succeeds, no earlier copy of the roster can save any more, and only
     * then does the roster begin its work.
     */
    private void install(Map<RosterId, WorkerRoster> filled, Permit permit) {
        filled.forEach(lostRows::loaded);
        // A kind may have left the cluster meanwhile
        List<RosterId> served = filled.keySet().stream()
                .filter(id -> rosters.of(id.kind()).isServed())
                .toList();
        Map<RosterId, Boolean> installed =
                requests.submit(served, id -> new RosterOperation.LoadRoster(Objects.requireNonNull(filled.get(id))));
        saveWithWaiting(installed.keySet(), permit);
        rosters.announceLoad(installed.keySet()); // at once, because the next pages of the load can take long
    }

    /**
     * Blocks until the rosters that this instance owns are loaded. Returns earlier if they do not fit, if the store
     * fails, stops, or makes no progress for 30 s, or if this thread is interrupted.
     */
    public void awaitLoaded() {
        long start = nanoTime.getAsLong();
        requestReview();
        while (loadedAsOf - start < 0
                && rosters.ownsAny()
                && !isStopping()
                && heapShortage() == null
                && !permit().isDenied()
                && status.isProgressing(nanoTime.getAsLong())
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }

    // Relay

    /**
     * Asks the loop to apply the rows that the outbox has for these workers, or for all workers if none is given. An
     * instance sends such a wake-up call when one of its transactions has committed rows.
     */
    public void requestRelay(Collection<WorkerId> workers) {
        BlockingQueue<WorkerId> named = workers.size() == 1 ? namedAlone : namedInBatches;
        if (workers.isEmpty() || !workers.stream().allMatch(named::offer)) {
            requestReview();
        }
        wakeUp();
    }

    /**
     * Applies rows of the outbox to their rosters. The rows stay in the outbox until a save stores their effect, so the
     * relay says how soon the next review must come.
     */
    private void relayIfDue(boolean isReview, Permit permit) {
        if (isPaused) {
            return;
        }
        // Wake-up calls can get lost, so the relay also passes over the whole outbox, page by page. It reads a page
        // only after the saves of a review, because those delete the rows that are applied already
        if (isReview && relay.untilPass() == 0) {
            nextReview.shortenTo(relay.continuePass(owned.findMarks(rosters.own(), permit), requests));
        }
        boolean hasRelayed = relayNamed(namedAlone, permit);
        hasRelayed |= relayNamed(namedInBatches, permit);
        if (isReview || hasRelayed) {
            nextReview.shortenTo(relay.untilPass());
        }
    }

    /** Returns false if the queue was empty. */
    private boolean relayNamed(BlockingQueue<WorkerId> named, Permit permit) {
        Set<WorkerId> workers = new HashSet<>();
        if (named.drainTo(workers) == 0) {
            return false;
        }
        Set<RosterId> ids = workers.stream().map(WorkerId::roster).collect(Collectors.toSet());
        ids.retainAll(rosters.own());
        nextReview.shortenTo(relay.applyWorkers(workers, owned.findMarks(ids, permit), requests));
        return true;
    }

    // Stop

    /**
     * One step of a graceful shutdown, which gives up after 15 s without progress. Returns true when the store has all
     * changes that the rosters had when the last save began.
     *
     * <p>The last save covers the rosters of other instances, too. Their owner may be shutting down at the same time,
     * and this instance may have changed them after the owner's last save.
     */
    private boolean continueLastSave(Permit permit) {
        Map<RosterId, Summary> summaries = owned.refreshAll(permit.epoch()).given();
        if (repairLostRows()) {
            hasLastSaveBegun = false;
        }
        if (!needFullSave.isEmpty()) {
            return false;
        }
        if (!hasLastSaveBegun) {
            beginLastSave(summaries, permit);
        }
        Map<RosterId, Summary> unsaved = findBelowTarget();
        boolean wentBack = compareIfDue(unsaved, permit.epoch(), nextComparison.isDue());
        if (wentBack) {
            hasLastSaveBegun = false;
        }
        saveInBatches(unsaved, permit);
        saveWaiting(permit); // other instances still send commands
        return hasLastSaveBegun && belowTarget.isEmpty();
    }

    private void beginLastSave(Map<RosterId, Summary> summaries, Permit permit) {
        compareIfDue(summaries, permit.epoch(), nextComparison.isDue());
        retryRejected(permit);
        requests.forgetLate(new SaveCommand.QueueDeferredChanges()); // an old answer would give too low a target
        lastSaveTargets.clear();
        belowTarget.clear();
        belowTarget.addAll(rosters.all());
        hasLastSaveBegun = true;
    }

    /** Returns the rosters that are still below their target, and drops those that have reached it. */
    private Map<RosterId, Summary> findBelowTarget() {
        Answers<RosterId, Summary> answers =
                requests.ask(belowTarget, id -> new RosterRequests.Request<>(id, lastSummaryCommand(id)));
        belowTarget.removeAll(answers.absent());
        Map<RosterId, Summary> unsaved = new TreeMap<>();
        answers.given().forEach((id, summary) -> {
            long target = lastSaveTargets.computeIfAbsent(id, first -> summary.end());
            if (summary.isLoaded() && summary.needsSave() && summary.stored().number() < target) {
                unsaved.put(id, summary);
            } else {
                belowTarget.remove(id);
                extendStopTimeout();
            }
        });
        return unsaved;
    }

    /**
     * Frequent turns are normally saved only now and then, so the rosters of this instance must add them to their
     * unsaved changes first. That includes a roster that has just moved away, because its new owner may have finished
     * its own last save before the move.
     */
    private SaveCommand<Summary> lastSummaryCommand(RosterId id) {
        return owned.wasOwnedRecently(id) ? new SaveCommand.QueueDeferredChanges() : new SaveCommand.Summarize();
    }

    // Rare cases

    /**
     * Checks whether the store has lost rows, for example because somebody has deleted its file. The affected rosters
     * must then save all their workers again. Returns whether there are such rosters.
     */
    private boolean repairLostRows() {
        needFullSave.addAll(maintain(owned.ids(), owned.loaded()).rosters());
        if (needFullSave.isEmpty()) {
            return false;
        }
        compareWithin(0); // the store may have lost the marks, too
        Answers<RosterId, Boolean> answers =
                requests.ask(needFullSave, id -> new RosterRequests.Request<>(id, new SaveCommand.RequireFullSave()));
        needFullSave.removeAll(answers.given().keySet());
        needFullSave.removeAll(answers.absent());
        return true;
    }

    /**
     * Saves the workers again that the database has rejected. It goes roster by roster, because too many rejected rows
     * at once would count as an outage.
     */
    private void retryRejected(Permit permit) {
        for (RosterId id : owned.withRejectedWorkers()) {
            Map<RosterId, Boolean> answered = requests.submit(List.of(id), any -> new SaveCommand.RetryRejected());
            if (!saveWithWaiting(answered.keySet(), permit)) {
                return;
            }
        }
    }

    /**
     * Pauses the loop while other tests use the same database. A paused loop applies, deletes and restores no rows, but
     * still saves commands.
     */
    public void setPaused(boolean paused) {
        isPaused = paused;
        requestReview();
    }

    // What commands and turns ask

    @Override
    public Instances instances() {
        return instances;
    }

    @Override
    public @Nullable String outage() {
        return status.outage();
    }

    @Override
    public boolean isSilent() {
        return status.outages.isSilentFor(CallTimes.SILENCE);
    }

    @Override
    public @Nullable String heapShortage() {
        return status.heapShortage();
    }

    @Override
    public long savedNumber(String kind, int roster) {
        return owned.savedNumber(new RosterId(kind, roster));
    }
}
