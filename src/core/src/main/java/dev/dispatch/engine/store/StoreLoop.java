package dev.dispatch.engine.store;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.settings.Terms;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.util.ErrorHandler;

/**
 * Loads this instance's rosters from a table, and saves their changes, on a thread of its own. A failure of the store delays no turn; the
 * loop tries again after a backoff. If the store loses rows, the loop saves all workers again.
 */
public final class StoreLoop {
    /** What {@link #step} returns after the last save. */
    public static final long DONE = -1;

    private static final long PAUSE_MILLIS = 400;

    /** A step of an application costs several statements. If steps are quick, they are this far apart; a change still waits under a second. */
    private static final long PERIOD_MILLIS = 800;

    private static final long PAUSE_IF_AWAITED_MILLIS = 20;
    private static final long STANDBY_MILLIS = 50;
    private static final long MIN_BACKOFF_MILLIS = 500;
    private static final long MAX_BACKOFF_MILLIS = 4_000;
    private static final long POLL_MILLIS = 5;
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a stop waits for the last save after its latest progress. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(15);

    /** Later attempts of the last save count as no progress: each may save the same rows, and fail at the next ones. */
    private static final int MAX_LAST_ATTEMPTS = 10;

    private static final Logger log = LoggerFactory.getLogger(StoreLoop.class);

    private final StoreTable table;
    private final StoredRosters rosters;
    private final StoreStatus status;
    private final ErrorHandler failures;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final Thread thread = new Thread(this::run, "worker-store");
    private long backoffMillis;
    private boolean isOpen;
    private boolean isSuspect = true;
    private boolean hasLostRows;
    private boolean isRestoringRows;
    private long checkedAt;
    private int lastAttempts;
    private volatile long progressAt;
    private volatile boolean isAwaited;
    private volatile boolean isStopping;
    private volatile @Nullable OutboxRelay outbox;
    private volatile boolean isWoken;
    private volatile boolean isHurried;

    /** The rosters that this instance owned at this {@code nanoTime} are loaded. */
    private volatile long loadedAsOf;

    public StoreLoop(
            StoreTable table, StoreStatus status, ErrorHandler failures, InstantSource clock, LongSupplier nanoTime) {
        this.table = table;
        this.rosters = new StoredRosters(table, clock, this::recordProgress);
        this.status = status;
        this.failures = failures;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.loadedAsOf = nanoTime.getAsLong();
        thread.setDaemon(true);
    }

    /**
     * Opens the table, before {@link #start}. A database that does not answer is tried again later.
     *
     * @throws StartRefusedException if somebody must mend the store first
     */
    public void open() {
        try {
            table.open();
            isOpen = true;
        } catch (StoreException e) {
            if (e.isPermanent()) {
                throw new StartRefusedException(String.valueOf(e.getMessage()));
            }
            status.failed(String.valueOf(e.getMessage()));
        }
    }

    /** Starts the thread. Until {@link #serve}, it only maintains the table. */
    public void start() {
        recordProgress();
        thread.start();
    }

    /**
     * Has the loop load and save the rosters of these kinds.
     *
     * @param isAwaited whether callers wait for the store
     */
    public void serve(Map<String, Rosters> kinds, boolean isAwaited) {
        this.isAwaited = isAwaited;
        if (isAwaited && !table.replaysTurns()) {
            holdRejected();
        }
        rosters.kinds = kinds;
        LockSupport.unpark(thread);
    }

    /** From now on, a roster with a rejected row does not count as saved. */
    public void holdRejected() {
        rosters.holdsRejected = true;
    }

    /** Has the loop apply the rows of the outbox. */
    public void relay(OutboxRelay relay) {
        outbox = relay;
    }

    /** Has the loop look for rows of the outbox now. Any thread may call it. */
    public void wake() {
        isWoken = true;
        hurry();
    }

    /** Has the loop save now. Any thread may call it. */
    public void hurry() {
        isHurried = true;
        LockSupport.unpark(status.failure() == null ? thread : null); // else after the backoff
    }

    /**
     * Blocks until the rosters that this instance owns are loaded. Returns earlier if the store fails, stops, or makes no progress for 30 s, or
     * if this thread is interrupted.
     */
    void awaitLoaded() {
        long start = nanoTime.getAsLong();
        if (rosters.own().isEmpty()) {
            return;
        }
        LockSupport.unpark(thread);
        while (loadedAsOf - start < 0
                && !isStopping
                && !table.isDenied()
                && status.isProgressing(nanoTime.getAsLong())
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }

    /**
     * Saves the rest, and ends the thread. Gives up after 15 s without progress; if the table replays turns, after 15 s in all.
     *
     * @param othersStay whether another instance is known to keep what is not saved in time
     */
    public void stop(BooleanSupplier othersStay) {
        progressAt = nanoTime.getAsLong();
        isStopping = true;
        LockSupport.unpark(thread);
        try {
            while (thread.isAlive() && nanoTime.getAsLong() - progressAt < FLUSH_TIMEOUT.toNanos()) {
                thread.join(STANDBY_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            boolean isKept = othersStay.getAsBoolean();
            log.atLevel(isKept ? Level.WARN : Level.ERROR)
                    .log(
                            "Could not save the last changes ({}) within {} s; {}",
                            status.unsaved(),
                            FLUSH_TIMEOUT.toSeconds(),
                            Terms.of(
                                    isKept
                                            ? "the remaining instances save them"
                                            : "they are lost unless another instance stays"));
            abort();
        }
    }

    /** Ends the thread without a last save. */
    public void abort() {
        thread.interrupt();
    }

    private void run() {
        long pause = 0;
        while (pause != DONE && !Thread.currentThread().isInterrupted()) {
            // A wait within the last step may have used up the permit of a wake-up call
            LockSupport.parkNanos(
                    isHurried && backoffMillis == 0 && !isStopping ? 0 : TimeUnit.MILLISECONDS.toNanos(pause));
            isHurried = false;
            pause = Thread.currentThread().isInterrupted() ? DONE : step(isStopping);
        }
    }

    /**
     * Loads and saves once. The thread calls this, or a simulator in its place.
     *
     * @param isLast whether the instance stops
     * @return the pause until the next step in milliseconds, or {@link #DONE}
     */
    public long step(boolean isLast) {
        try {
            isSuspect |= isLast; // somebody may have deleted the file just before
            if (!table.acquire()) {
                return standBy(isLast);
            }
            lastAttempts += isLast ? 1 : 0;
            long pause = loadAndSave(isLast);
            boolean hasMore = pause == 0;
            if (isLast && !table.replaysTurns()) {
                rosters.saveRest();
                hasMore = false;
            }
            status.succeeded();
            recordProgress();
            backoffMillis = 0;
            if (hasMore) {
                return 0;
            }
            return isLast ? DONE : pause;
        } catch (StoreException.Superseded e) {
            log.debug("Loading and saving again in a moment", e);
            return STANDBY_MILLIS;
        } catch (StoreException e) {
            table.database().reconnectAfter(e);
            isOpen = false;
            backoffMillis = Math.min(MAX_BACKOFF_MILLIS, Math.max(MIN_BACKOFF_MILLIS, 2 * backoffMillis));
            if (!Thread.currentThread().isInterrupted()) { // else the stop no longer waits, and has said so
                status.failed(String.valueOf(e.getMessage()));
            }
        } catch (RuntimeException | Error e) {
            backoffMillis = MIN_BACKOFF_MILLIS;
            failures.handleError(e);
        } finally {
            table.release();
        }
        isSuspect = true;
        if (!isLast) {
            return backoffMillis;
        }
        boolean losesNothing = table.replaysTurns() && status.unsaved() == 0 && !hasLostRows && !isRestoringRows;
        return losesNothing ? DONE : MIN_BACKOFF_MILLIS;
    }

    /** Only reports what is unsaved, and keeps the tables, by which the instances decide who may act. */
    private long standBy(boolean isLast) {
        Set<RosterId> own = rosters.own();
        if (isCheckDue()) {
            Map<RosterId, UnsavedChanges> unsaved = rosters.findUnsaved(own, 0);
            status.report(unsaved, rosters.retain(unsaved.keySet()), nanoTime.getAsLong());
            check(own, Set.of());
            isSuspect = true;
            if (isLast && table.isDenied() && status.unsaved() == 0) {
                return DONE;
            }
        }
        return STANDBY_MILLIS;
    }

    /** Returns the pause until the next step; 0 if there is more to do. */
    private long loadAndSave(boolean isLast) {
        long start = nanoTime.getAsLong();
        Set<RosterId> own = rosters.own();
        Map<RosterId, UnsavedChanges> unsaved = rosters.findUnsaved(own, 0);
        status.report(unsaved, rosters.retain(unsaved.keySet()), start);
        if (isSuspect || isCheckDue()) {
            check(own, unsaved.keySet());
        }
        Set<RosterId> missing = new HashSet<>(own);
        missing.removeAll(unsaved.keySet());
        if (!isLast && !missing.isEmpty()) {
            missing.retainAll(rosters.own()); // a kind may have left the cluster during this step
            rosters.load(missing, () -> isStopping);
        }
        loadedAsOf = start;
        rosters.retryRejected(isLast);
        boolean hasMore = rosters.saveNext(unsaved, this::isCheckDue);
        isRestoringRows &= !rosters.stale.isEmpty();
        long pause = hasMore ? 0 : pauseAfter(start);
        OutboxRelay relay = outbox;
        if (isLast || relay == null || !(isWoken || relay.isDue())) {
            return pause;
        }
        isWoken = false;
        boolean isOutdated = !missing.isEmpty() || unsaved.values().stream().anyMatch(changes -> changes.waiting() > 0);
        return Math.min(pause, relay.apply(rosters.withoutHeld(isOutdated ? rosters.findUnsaved(own, 0) : unsaved)));
    }

    private long pauseAfter(long start) {
        if (isAwaited) {
            return PAUSE_IF_AWAITED_MILLIS;
        }
        long took = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - start);
        return table.replaysTurns() ? PAUSE_MILLIS : Math.max(PAUSE_MILLIS, PERIOD_MILLIS - 2 * took);
    }

    private boolean isCheckDue() {
        return nanoTime.getAsLong() - checkedAt >= CHECK_NANOS;
    }

    /** Maintains the table, and checks that the store still has what was saved. */
    private void check(Set<RosterId> own, Set<RosterId> loaded) {
        long start = nanoTime.getAsLong();
        if (table.database().dataSource instanceof Connections connections) {
            connections.maintain(() -> table.createsFile(own), () -> {
                hasLostRows = true;
                isOpen = false;
            });
        }
        if (!isOpen) {
            table.open();
            isOpen = true;
        }
        rosters.stale.addAll(table.maintain(loaded, clock.millis()));
        if (rosters.hasLostWitness(loaded)) {
            log.warn("{} has lost rows; saving all again", table.database().place);
            hasLostRows = true;
        }
        if (hasLostRows && !loaded.isEmpty()) {
            rosters.stale.addAll(loaded);
            isRestoringRows = true;
            hasLostRows = false;
        }
        checkedAt = start;
        isSuspect = false;
    }

    private void recordProgress() {
        long now = nanoTime.getAsLong();
        status.keptUp(now);
        if (!table.replaysTurns() && lastAttempts <= MAX_LAST_ATTEMPTS) {
            progressAt = now;
        }
    }
}
