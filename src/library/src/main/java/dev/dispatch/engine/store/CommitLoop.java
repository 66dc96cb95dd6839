package dev.dispatch.engine.store;

import dev.dispatch.engine.background.Loop;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.tables.FencedTable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Keeps the shards of this instance in line with the store. The store is the truth, and the shards are a replicated
 * cache of it. Commands and turns change only a shard, and this loop then writes those changes to the database.
 *
 * <p>This class decides the order of the jobs, and the time of the next step. One thread runs {@link #loadAndSave}
 * again and again, for all kinds:
 *
 * <ol>
 *   <li>{@link ShardReview} compares the shards with the store, and loads the missing ones. It runs about once a
 *       second, and after each change of the cluster.
 *   <li>{@link ShardSaver} saves the shards whose commands have {@linkplain #requestSave requested a save}, and then
 *       acknowledges those commands.
 *   <li>{@link RelayScheduler} lets the relay apply the rows that transactions have left in the outbox.
 *   <li>{@link Housekeeping} deletes expired rows.
 * </ol>
 *
 * <p>In a graceful shutdown, the steps only work on the {@link LastSave}. All jobs must share one thread, because the
 * fence of the outbox depends on the order of saves, loads and reads.
 *
 * <p>If the database fails, the step ends with an exception, and the loop repeats it after a backoff. The changes stay
 * in their shards meanwhile. Other threads may call the public methods, except {@link #step}.
 */
public final class CommitLoop implements Committer {

    /** What {@link #step} returns after the last save. */
    public static final long DONE = -1;

    /** How long a stop waits for the last save after its latest progress. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private static final long LATE_ANSWER_MILLIS = 50;
    private static final long STANDBY_MILLIS = 250;
    private static final long MIN_BACKOFF_MILLIS = 500;
    private static final long MAX_BACKOFF_MILLIS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(CommitLoop.class);

    private final LoopContext context;
    private final ErrorHandler failures;
    private final Loop loop;
    private final TableMaintenance maintenance;
    private final ShardSaver saver;
    private final ShardLoader loader;
    private final ShardReview review;
    private final OutboxRelay relay;
    private final RelayScheduler relayScheduler;
    private final Housekeeping housekeeping;
    private final LastSave lastSave;

    private final AtomicBoolean isReviewRequested = new AtomicBoolean();
    private volatile boolean isWakeUpRequested;
    private volatile boolean isPaused;

    /** Whether the thread sleeps in the commit delay, so that it would be useless to wake it. */
    private volatile boolean isDelaying;

    /** The pause after a step that has failed; 0 if the last step has succeeded. */
    private long backoffMillis;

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
        this.relay = relay;
        this.failures = failures;
        table.reportWaitsTo(status.outages);
        context = new LoopContext(table, instances, status, failures, clock, nanoTime);
        maintenance = new TableMaintenance(context);
        saver = new ShardSaver(context, maintenance, acknowledgments, followUpListener);
        loader = new ShardLoader(context, saver, maintenance, heap, crashes);
        review = new ShardReview(context, maintenance, saver, loader);
        relayScheduler = new RelayScheduler(context, relay);
        housekeeping = new Housekeeping(context);
        lastSave = new LastSave(context, maintenance, review, saver);
        loop = new Loop("worker-store", this::stepOnThread, MIN_BACKOFF_MILLIS, failures);
    }

    // One step

    /**
     * Loads and saves once. The thread calls this, or a simulator in its place.
     *
     * @param isLast whether the instance stops
     * @return the pause until the next step in milliseconds, or {@link #DONE}
     */
    public long step(boolean isLast) {
        context.requests.beginStep();
        context.status.outages.watchThisThread();
        try {
            if (isLast) {
                maintenance.request(); // somebody may have just deleted the file of the store
            }
            long pause = loadAndSave(isLast);
            backoffMillis = 0;
            return pause;
        } catch (StoreException e) {
            maintenance.reconnectAfter(e);
            backoffMillis = backoffMillis == 0
                    ? LoopContext.RETRY_MILLIS
                    : Math.min(MAX_BACKOFF_MILLIS, backoffMillis + MIN_BACKOFF_MILLIS);
            if (!Thread.currentThread().isInterrupted()) { // after abort(), a failure is expected
                context.status.failed(String.valueOf(e.getMessage()));
            }
        } catch (RuntimeException | Error e) {
            backoffMillis = MIN_BACKOFF_MILLIS;
            failures.handleError(e);
        }
        maintenance.request();
        // A stop goes on trying, because the store may lack frequent turns even if no change counts as unsaved
        return isLast ? MIN_BACKOFF_MILLIS : backoffMillis;
    }

    private long loadAndSave(boolean isLast) {
        if (isPaused) {
            maintenance.forgetCanary();
            loader.expectMissing();
        }
        if (maintenance.isRequested()) { // as after each step that has failed
            context.compareWithin(0); // a save that has failed may have committed all the same
            relay.requestPass(); // the failure may have dropped the workers of wake-up calls
        }
        Permit permit = context.permit();
        if (!permit.isGranted()) {
            return standBy(isLast && permit.isDenied());
        }
        if (isLast) {
            return lastSave.step(permit) ? DONE : LoopContext.RETRY_MILLIS;
        }
        boolean isRequested = isReviewRequested.getAndSet(false);
        boolean isReview = isRequested || context.nextReview.isDue();
        if (isReview) {
            review.run(permit, isRequested);
        }
        saver.saveWaiting(permit);
        if (!isPaused) {
            relayScheduler.runIfDue(isReview, permit);
        }

        // The loop does not wait long for a shard that moves, or whose backup is frozen. It asks again soon instead
        if (context.requests.isIncomplete()) {
            context.nextReview.shortenTo(LATE_ANSWER_MILLIS);
        }
        // If a shard is late, this step may not have retried the failed commit. It then does not prove that writes
        // work again
        if (!saver.hasCommitFailed() || !context.requests.isIncomplete()) {
            context.status.succeeded();
        }
        context.status.recordProgress(context.nanos());

        // Expired rows are deleted last, because nobody waits for that
        long untilHousekeeping = isPaused ? Long.MAX_VALUE : housekeeping.runIfDue();
        return saver.hasPostponed() ? 0 : Math.min(untilHousekeeping, context.nextReview.remainingMillis());
    }

    /**
     * The step of an instance that may not act, for example while the survivors of a crash replace the member list. It
     * saves nothing, but maintains the tables, because one of them holds that list.
     */
    private long standBy(boolean mayStop) {
        context.nextReview.shortenTo(0); // the first step with a permit begins with a review
        if (maintenance.isDue()) {
            context.owned.refreshAll(context.permit().epoch());
            if (mayStop && context.status.unsaved() == 0) {
                return DONE;
            }
            try {
                maintenance.maintain(Set.of());
            } catch (StoreException e) {
                saver.forgetFailedCommit(); // reads fail too, so the next successful read ends this outage
                throw e;
            }
            // A database that is read-only or full still answers reads
            if (!saver.hasCommitFailed()) {
                context.status.succeeded();
            }
        }
        return STANDBY_MILLIS;
    }

    // The thread

    /** Starts the thread. Until {@link #serve}, it only maintains the table. */
    public void start() {
        context.status.recordProgress(context.nanos());
        loop.start();
    }

    /** Sets the kinds whose shards the loop loads and saves. The map may grow later. */
    public void serve(Map<String, Shards> kinds) {
        context.shards.serve(kinds);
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

    private long stepOnThread() {
        isWakeUpRequested = false;
        boolean isLast = context.isStopping;
        long pause = step(isLast);
        if (pause == DONE) {
            loop.stop();
        }
        awaitCommitDelay();
        loop.forgetWakeUps();
        boolean isDue = context.isStopping ? !isLast : isWakeUpRequested && backoffMillis == 0;
        return isDue ? 0 : pause;
    }

    private void awaitCommitDelay() {
        isDelaying = true;
        while (saver.remainingDelayNanos() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(saver.remainingDelayNanos());
        }
        isDelaying = false;
    }

    /** Ends the present or next pause, unless that is a backoff. Any thread may call it. */
    private void wakeUp() {
        isWakeUpRequested = true;
        if (context.status.failure() == null && !isDelaying) {
            loop.wake();
        }
    }

    /** Saves the remaining changes, and ends the thread. Gives up after 15 s without progress. */
    public void stop() {
        context.extendStopTimeout();
        context.isStopping = true;
        loop.wake();
        while (!loop.awaitEnd(Duration.ofMillis(50))) {
            if (context.nanos() - context.stopTimeoutFrom >= STOP_TIMEOUT.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                log.error(
                        "Could not save the last changes ({}) within {} s; they are lost unless another instance stays",
                        context.status.unsaved(),
                        STOP_TIMEOUT.toSeconds());
                abort();
                return;
            }
        }
    }

    /** Ends the thread without a last save. */
    public void abort() {
        loop.abort();
    }

    // Requests of other threads

    @Override
    public void requestSave(String kind, int shard) {
        if (saver.request(new ShardId(kind, shard))) {
            wakeUp();
        }
    }

    /** Requests a review and a pass over the outbox, for example because shards may have moved. */
    public void requestReview() {
        relay.requestPass();
        isReviewRequested.set(true);
        wakeUp();
    }

    /**
     * Asks the loop to apply the rows that the outbox has for these workers, or for all workers if none is given. An
     * instance sends such a wake-up call when one of its transactions has committed rows.
     */
    public void requestRelay(Collection<WorkerId> workers) {
        if (workers.isEmpty() || !relayScheduler.offer(workers)) {
            requestReview();
        }
        wakeUp();
    }

    /**
     * Blocks until the shards that this instance owns are loaded. Returns earlier if they do not fit, if the store
     * fails, stops, or makes no progress for 30 s, or if this thread is interrupted.
     */
    public void awaitLoaded() {
        long start = context.nanos();
        requestReview();
        while (!review.hasLoadedSince(start)
                && context.shards.ownsAny()
                && !context.isStopping
                && context.status.heapShortage() == null
                && !context.permit().isDenied()
                && context.status.isProgressing(context.nanos())
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LoopContext.RETRY_MILLIS));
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
        return context.instances;
    }

    @Override
    public @Nullable String outage() {
        return context.status.outage();
    }

    @Override
    public boolean isSilent() {
        return context.status.outages.isSilentFor(CallTimes.SILENCE);
    }

    @Override
    public @Nullable String heapShortage() {
        return context.status.heapShortage();
    }

    @Override
    public long savedNumber(String kind, int shard) {
        return context.owned.savedNumber(new ShardId(kind, shard));
    }
}
