package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.model.SaveLog.Summary;
import dev.dispatch.engine.model.value.WorkerId;
import dev.dispatch.engine.store.save.RosterRequests.Answers;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.store.StoreLoop;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ErrorHandler;

/**
 * Keeps the rosters of an application in line with the store, which is the truth. This class decides what runs when:
 *
 * <ul>
 *   <li>Each step saves the rosters that calls or turns wait for: see {@link SaveQueue} and {@link GroupCommit}.
 *   <li>About once a second, and after each change of the cluster, a step first <em>reviews</em> all rosters of this
 *       instance. It unloads stale rosters ({@link MarkComparison}), loads missing ones ({@link RosterLoader}), and
 *       saves the results of turns.
 *   <li>{@link Housekeeping} comes last.
 *   <li>In a graceful shutdown, the steps run the {@link ShutdownSave} instead.
 * </ul>
 */
public final class CommitLoop extends StoreLoop<CommitStatus> implements Committer {

    static final long RETRY_MILLIS = 20;
    static final long REVIEW_MILLIS = 800;

    private static final long LATE_ANSWER_MILLIS = 50;
    private static final long STANDBY_MILLIS = 250;
    private static final long MAX_BACKOFF_MILLIS = 1_000;

    /**
     * How many workers of wake-up calls can wait in each queue for the next step. A pass finds the rows of further
     * workers.
     */
    private static final int MAX_NAMED = 500;

    private final CommitContext context;
    private final Relay relay;
    private final Housekeeping housekeeping;
    private final TurnSaveRate turnSaves;
    private final IntervalTimer nextReview;
    private final RosterRequests requests;
    private final OwnedRosters owned;
    private final MarkComparison comparison;
    private final LostRowRepair repair;
    private final StoredMarks marks;
    private final GroupCommit commit;
    private final SaveQueue saves;
    private final RosterLoader loader;
    private final ShutdownSave shutdownSave;
    private final RejectionBackoff rejections = new RejectionBackoff();
    private final AtomicBoolean isReviewRequested = new AtomicBoolean();

    // A call that names one worker has its own queue, so batches cannot crowd it out. Most messages come in such calls
    private final BlockingQueue<WorkerId> namedAlone = new ArrayBlockingQueue<>(MAX_NAMED);
    private final BlockingQueue<WorkerId> namedInBatches = new ArrayBlockingQueue<>(MAX_NAMED);

    private volatile boolean isPaused;

    /** All rosters that this instance owned at this {@code nanoTime} are loaded. */
    private volatile long loadedAsOf;

    public CommitLoop(
            FencedTable table,
            Relay relay,
            CommitContext context,
            CommitStatus status,
            ErrorHandler failures,
            InstantSource clock,
            LongSupplier nanoTime) {
        super(table, status, failures, clock, nanoTime);
        this.relay = relay;
        this.context = context;
        table.reportWaitsTo(status.outages);
        housekeeping = new Housekeeping(table, clock, nanoTime);
        turnSaves = new TurnSaveRate(status, nanoTime);
        nextReview = new IntervalTimer(nanoTime);
        requests = new RosterRequests(rosters, context::permit, failures, nanoTime);
        owned = new OwnedRosters(rosters, requests, status, nanoTime);
        marks = new StoredMarks(requests);
        comparison = new MarkComparison(table, requests, marks, nextReview, nanoTime);
        repair = new LostRowRepair(maintenance, requests, comparison);
        commit = new GroupCommit(this, context, table, requests, marks);
        saves = new SaveQueue(rosters, table, requests, commit, comparison);
        loader = new RosterLoader(this, context, table, requests, saves);
        shutdownSave = new ShutdownSave(this, requests, owned, repair, comparison, saves);
        loadedAsOf = nanoTime.getAsLong();
    }

    /** A paused loop leaves the tables to others: it applies, deletes and restores no rows. It still saves calls. */
    public void setPaused(boolean paused) {
        isPaused = paused;
        requestReview();
    }

    /**
     * Requests a review with a pass over the outbox, such as because rosters may have moved. Any thread may call it.
     */
    public void requestReview() {
        relay.requestPass();
        isReviewRequested.set(true);
        wakeUp();
    }

    @Override
    public Instances instances() {
        return context.instances();
    }

    @Override
    public @Nullable String outage() {
        return status.outage();
    }

    @Override
    public @Nullable String heapShortage() {
        return status.heapShortage();
    }

    @Override
    public long savedNumber(String kind, int roster) {
        return commit.savedNumber(new RosterId(kind, roster));
    }

    @Override
    public void requestSave(String kind, int roster) {
        if (saves.add(new RosterId(kind, roster))) {
            wakeUp();
        }
    }

    /**
     * Asks the loop to apply the rows that the outbox has for these workers, or for all workers if none is given. Any
     * thread may call it.
     */
    public void requestRelay(Collection<WorkerId> workers) {
        BlockingQueue<WorkerId> named = workers.size() == 1 ? namedAlone : namedInBatches;
        if (workers.isEmpty() || !workers.stream().allMatch(named::offer)) {
            requestReview();
        }
        wakeUp();
    }

    /**
     * Blocks until the rosters that this instance owns are loaded. Returns earlier if they do not fit, if the store
     * fails, stops, or makes no progress for 30 s, or if this thread is interrupted.
     */
    public void awaitLoaded() {
        long start = nanoTime.getAsLong();
        requestReview();
        while (loadedAsOf - start < 0
                && !rosters.own().isEmpty()
                && !isStopping()
                && heapShortage() == null
                && !context.permit().isDenied()
                && status.isProgressing(nanoTime.getAsLong())
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }

    @Override
    public long step(boolean isLast) {
        requests.beginStep();
        status.outages.watchThisThread();
        return super.step(isLast);
    }

    @Override
    protected long nextBackoff(long last) {
        return last == 0 ? RETRY_MILLIS : Math.min(MAX_BACKOFF_MILLIS, last + MIN_BACKOFF_MILLIS);
    }

    /** Frequent turns do not count as unsaved changes, so the store may lack some turns even if that count is zero. */
    @Override
    protected boolean maySkipLastSave() {
        return false;
    }

    @Override
    protected long loadAndSave(boolean isLast) {
        if (isPaused) {
            lostRows.reset();
            loader.expectMissing();
        }
        if (maintenance.isRequested()) {
            comparison.requestWithin(0); // a save that has failed may have committed all the same
            relay.requestPass(); // the failure may have dropped the workers of wake-up calls
        }
        Permit permit = context.permit();
        if (!permit.isGranted()) {
            return standBy(isLast && permit.isDenied());
        }
        if (isLast) {
            return shutdownSave.step(permit) ? DONE : RETRY_MILLIS;
        }
        boolean isReview = isReviewRequested.getAndSet(false) || nextReview.isDue();
        if (isReview) {
            review(permit);
        }
        saves.flush(permit);
        relayIfDue(isReview, permit);
        if (requests.isIncomplete()) {
            nextReview.shortenTo(LATE_ANSWER_MILLIS);
        }
        // If a roster is late, this step may not have retried the failed commit, and so does not prove that writes work
        // again
        if (!commit.hasFailed() || !requests.isIncomplete()) {
            status.succeeded();
        }
        recordProgress();
        long untilHousekeeping = isPaused ? Long.MAX_VALUE : housekeeping.runIfDue(this::loadedUnlessLoading);
        return commit.hasBacklog() ? 0 : Math.min(untilHousekeeping, nextReview.remainingMillis());
    }

    /** Empty during a load, because a cleanup would pass the missing rosters by. */
    private Set<RosterId> loadedUnlessLoading() {
        Set<RosterId> loaded = owned.loaded();
        return loaded.containsAll(owned.ids()) || heapShortage() != null ? loaded : Set.of();
    }

    /**
     * The step of an instance that may not act. It saves nothing, but maintains the tables, because one of them holds
     * the member list.
     */
    private long standBy(boolean mayStop) {
        nextReview.shortenTo(0);
        if (maintenance.isDue()) {
            owned.refresh();
            if (mayStop && status.unsaved() == 0) {
                return DONE;
            }
            try {
                maintenance.run(owned.ids(), Set.of());
            } catch (StoreException e) {
                commit.forgetFailure(); // reads fail too, so the next successful read ends this outage
                throw e;
            }
            // A database that is read-only or full still answers reads
            if (!commit.hasFailed()) {
                status.succeeded();
            }
        }
        return STANDBY_MILLIS;
    }

    private void review(Permit permit) {
        long start = nanoTime.getAsLong();
        nextReview.restart(REVIEW_MILLIS);
        Answers<RosterId, Summary> summaries = owned.refresh();
        marks.retainConfirmed(summaries.given());
        if (maintenance.isDue()) {
            repair.checkAndRepair(owned);
        }
        comparison.compareIfDue(summaries.given(), permit.epoch());
        summaries
                .given()
                .putAll(requests.submit(
                        turnSaves.chooseDue(summaries.given()), id -> new SaveCommand.QueueDeferredChanges()));
        saves.saveInBatches(summaries.given(), permit); // first, so that a load that fails stops no save
        loader.load(summaries.absent(), permit);
        if (owned.loaded().containsAll(owned.ids())) {
            loadedAsOf = start;
            loader.complete(!owned.ids().isEmpty());
        } else if (heapShortage() == null) {
            nextReview.shortenTo(RETRY_MILLIS);
        }
        if (rejections.beginRetryIfDue(status.rejected(), nanoTime.getAsLong())) {
            saves.retryRejected(owned.withRejectedWorkers(), permit);
        }
    }

    private void relayIfDue(boolean isReview, Permit permit) {
        if (isPaused) {
            return;
        }
        if (isReview && relay.untilPass() == 0) {
            nextReview.shortenTo(relay.continuePass(marks.find(rosters.own(), permit), requests));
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
        nextReview.shortenTo(relay.applyWorkers(workers, marks.find(ids, permit), requests));
        return true;
    }
}
