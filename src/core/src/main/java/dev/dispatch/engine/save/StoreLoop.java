package dev.dispatch.engine.save;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.settings.Terms;
import dev.dispatch.engine.sql.Connections;
import dev.dispatch.engine.sql.StoreException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.util.ErrorHandler;

/**
 * Loads this instance's rosters from a table, and saves their changes, on a thread of its own. A failure of the store delays no turn; the
 * loop tries again after a backoff. If the store loses rows, the loop saves all workers again.
 */
public abstract class StoreLoop {
    /** What {@link #step} returns after the last save. */
    public static final long DONE = -1;

    private static final long JOIN_MILLIS = 50;
    static final long MIN_BACKOFF_MILLIS = 500;

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a stop waits for the last save after its latest progress. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(15);

    private static final Logger log = LoggerFactory.getLogger(StoreLoop.class);

    private final StoreTable table;
    final KindRosters rosters = new KindRosters();
    final LostRowCheck lostRows;
    final StoreStatus status;
    final InstantSource clock;
    final LongSupplier nanoTime;
    private final ErrorHandler failures;
    private final Thread thread = new Thread(this::run, "worker-store");
    private long backoffMillis;
    private boolean isOpen;
    private boolean isSuspect = true;
    private boolean hasLostRows;

    private long checkedAt;

    private volatile long progressAt;

    private volatile boolean isStopping;

    private volatile boolean isHurried;
    private volatile Runnable wake = () -> LockSupport.unpark(thread);

    StoreLoop(StoreTable table, StoreStatus status, ErrorHandler failures, InstantSource clock, LongSupplier nanoTime) {
        this.table = table;
        this.lostRows = new LostRowCheck(table, rosters, clock);
        this.status = status;
        this.failures = failures;
        this.clock = clock;
        this.nanoTime = nanoTime;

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

    /** Has the loop load and save the rosters of these kinds. The map may grow later. */
    public void serve(Map<String, Rosters> kinds) {
        rosters.kinds = kinds;
        wake.run();
    }

    /** Has a simulator take the place of the thread. It calls {@link #step} soon after each call of {@code stepSoon}. */
    public void simulate(Runnable stepSoon) {
        wake = stepSoon;
    }

    /** Ends the present or next pause, unless that is a backoff. Any thread may call it. */
    final void hurry() {
        isHurried = true;
        if (status.failure() == null) {
            wake.run();
        }
    }

    final boolean isStopping() {
        return isStopping;
    }

    /**
     * Saves the rest, and ends the thread. Gives up 15 s after the call, or after the last {@link #extendStop}.
     *
     * @param othersStay whether another instance is known to keep what is not saved in time
     */
    public void stop(BooleanSupplier othersStay) {
        progressAt = nanoTime.getAsLong();
        isStopping = true;
        LockSupport.unpark(thread);
        try {
            while (thread.isAlive() && nanoTime.getAsLong() - progressAt < FLUSH_TIMEOUT.toNanos()) {
                thread.join(JOIN_MILLIS);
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
            long pause = loadAndSave(isLast);
            backoffMillis = 0;
            return pause;
        } catch (StoreException e) {
            table.database().reconnectAfter(e);
            isOpen = false;
            backoffMillis = backOff(e, backoffMillis);
            if (!Thread.currentThread().isInterrupted()) { // else the stop no longer waits, and has said so
                status.failed(String.valueOf(e.getMessage()));
            }
        } catch (RuntimeException | Error e) {
            backoffMillis = MIN_BACKOFF_MILLIS;
            failures.handleError(e);
        }
        isSuspect = true;
        if (!isLast) {
            return backoffMillis;
        }
        return !hasLostRows && mayStopUnsaved() ? DONE : MIN_BACKOFF_MILLIS;
    }

    /** Returns what {@link #step} does. */
    abstract long loadAndSave(boolean isLast);

    /** Returns the pause after a failure of the store, in milliseconds; {@code last} is 0 if the step before has succeeded. */
    abstract long backOff(StoreException failure, long last);

    /** Whether a stop loses nothing although its last save has failed. */
    abstract boolean mayStopUnsaved();

    /** Whether the last step has failed, or this one is the last. */
    final boolean isSuspect() {
        return isSuspect;
    }

    final boolean isCheckDue() {
        return isSuspect || nanoTime.getAsLong() - checkedAt >= CHECK_NANOS;
    }

    /** The rosters to save whole, and whether lost rows are the reason. */
    record Repairs(Set<RosterId> rosters, boolean areLost) {}

    /** Maintains the table, and checks that the store still has what was saved. */
    final Repairs check(Set<RosterId> own, Set<RosterId> loaded) {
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
        Set<RosterId> outdated = table.maintain(loaded, clock.millis());
        if (lostRows.hasLostRows(loaded)) {
            log.warn("{} has lost rows; saving all again", table.database().place);
            hasLostRows = true;
        }
        checkedAt = start;
        isSuspect = false;
        if (hasLostRows && !loaded.isEmpty()) {
            hasLostRows = false;
            return new Repairs(loaded, true);
        }
        return new Repairs(outdated, false);
    }

    final void recordProgress() {
        status.keptUp(nanoTime.getAsLong());
    }

    /** Has a stop wait longer, because its last save makes progress. */
    final void extendStop() {
        progressAt = nanoTime.getAsLong();
    }

    static void logRejection(StoreTable table, StoreTable.Row row, String reason) {
        String who = row.worker().name()
                + (row.roster().kind().isEmpty() ? "" : " of " + row.roster().kind());
        String loss = row.worker().lives() ? "is lost" : "may live again";
        log.warn(
                Terms.of("{} rejects {}, which {} when all instances stop: {}"),
                table.database().place,
                who,
                loss,
                reason);
    }
}
