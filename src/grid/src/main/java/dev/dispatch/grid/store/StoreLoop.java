package dev.dispatch.grid.store;

import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.settings.Terms;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.time.Loop;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.util.ErrorHandler;

/**
 * Loads this instance's rosters from a table, and saves their changes, on a thread of its own. A failure of the store
 * delays no turn; the loop tries again after a backoff. If the store loses rows, the loop saves all workers again.
 */
public abstract class StoreLoop<S extends StoreStatus> {
    /** What {@link #step} returns after the last save. */
    public static final long DONE = -1;

    public static final long MIN_BACKOFF_MILLIS = 500;

    /** How long a stop waits for the last save after its latest progress. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(StoreLoop.class);

    /** The rosters that need a full save, and whether lost rows are the reason. */
    public record FullSaves(Set<RosterId> rosters, boolean areForLostRows) {}

    public final ServedRosters rosters = new ServedRosters();
    public final LostRowCheck lostRows;
    public final CommitDelay delay;
    public final S status;
    public final InstantSource clock;
    public final LongSupplier nanoTime;
    private final StoreTable table;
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

    @SuppressWarnings("this-escape") // the thread starts later
    protected StoreLoop(StoreTable table, S status, ErrorHandler failures, InstantSource clock, LongSupplier nanoTime) {
        this.table = table;
        this.lostRows = new LostRowCheck(table, rosters, clock);
        this.delay = new CommitDelay(nanoTime);
        this.status = status;
        this.failures = failures;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.loop = new Loop("worker-store", this::stepOnThread, MIN_BACKOFF_MILLIS, failures);
    }

    /**
     * Opens the table, before {@link #start}. A database that does not answer is tried again later.
     *
     * @throws StartRefusedException if somebody must mend the store first
     */
    public void open() {
        try {
            openTable();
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
        loop.start();
    }

    /** Sets the kinds whose rosters the loop loads and saves. The map may grow later. */
    public void serve(Map<String, ? extends Rosters> kinds) {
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
    public final void wakeUp() {
        isWakeUpRequested = true;
        if (status.failure() == null && !delay.isWaiting()) {
            loop.wake();
        }
    }

    public final boolean isStopping() {
        return isStopping;
    }

    /**
     * Saves the remaining changes, and ends the thread. Gives up 15 s after the call, or after the last
     * {@link #extendStopTimeout}.
     *
     * @param othersStay whether another instance is known to keep what is not saved in time
     */
    public void stop(BooleanSupplier othersStay) {
        stopTimeoutFrom = nanoTime.getAsLong();
        isStopping = true;
        loop.wake();
        if (!awaitLastSave()) {
            boolean isKept = othersStay.getAsBoolean();
            log.atLevel(isKept ? Level.WARN : Level.ERROR)
                    .log(
                            "Could not save the last changes ({}) within {} s; {}",
                            status.unsaved(),
                            STOP_TIMEOUT.toSeconds(),
                            Terms.of(
                                    isKept
                                            ? "the remaining instances save them"
                                            : "they are lost unless another instance stays"));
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

    /**
     * Loads and saves once. The thread calls this, or a simulator in its place.
     *
     * @param isLast whether the instance stops
     * @return the pause until the next step in milliseconds, or {@link #DONE}
     */
    public long step(boolean isLast) {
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
        return !hasLostRows && maySkipLastSave() ? DONE : MIN_BACKOFF_MILLIS;
    }

    /** The work of one {@link #step}, with the same parameter and result. */
    protected abstract long loadAndSave(boolean isLast);

    /**
     * Returns the pause after a failure of the store, in milliseconds; {@code last} is 0 if the step before has
     * succeeded.
     */
    protected abstract long nextBackoff(long last);

    /** Whether a shutdown would lose nothing if it gave up on a last save that fails. */
    protected abstract boolean maySkipLastSave();

    /** Whether the step before the present one has failed. */
    protected final boolean isRetrying() {
        return backoffMillis > 0;
    }

    /** Whether the next step must {@link #maintain} the table, as after the start or a failure. */
    protected final boolean isMaintenanceRequested() {
        return isMaintenanceRequested;
    }

    protected final boolean isMaintenanceDue() {
        return isMaintenanceRequested || nanoTime.getAsLong() - maintainedAt >= MAINTENANCE_INTERVAL.toNanos();
    }

    /**
     * Keeps the table usable: opens it again after a failure, runs its periodic work, and checks that it has not lost
     * rows. {@code own} are the rosters of this instance, and {@code loaded} is the part of them that is in memory.
     */
    protected final FullSaves maintain(Set<RosterId> own, Set<RosterId> loaded) {
        long start = nanoTime.getAsLong();
        table.database().maintainConnections(() -> table.createsFile(own), this::fileReplaced);
        if (!isOpen) {
            openTable();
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

    private void openTable() {
        table.open();
        isOpen = true;
    }

    private void fileReplaced() {
        hasLostRows = true;
        isOpen = false;
    }

    public final void recordProgress() {
        status.recordProgress(nanoTime.getAsLong());
    }

    /** Restarts the timeout of {@link #stop}, because the last save makes progress. */
    public final void extendStopTimeout() {
        stopTimeoutFrom = nanoTime.getAsLong();
    }

    public static void logRejection(StoreTable table, StoreTable.Row row, String reason) {
        String who = row.worker().name()
                + (row.roster().kind().isEmpty() ? "" : " of " + row.roster().kind());
        String loss = row.worker().isAlive() ? "is lost" : "may live again";
        log.warn(
                Terms.of("{} rejects {}, which {} when all instances stop: {}"),
                table.database().place,
                who,
                loss,
                reason);
    }
}
