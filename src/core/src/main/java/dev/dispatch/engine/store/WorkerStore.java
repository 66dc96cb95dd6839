package dev.dispatch.engine.store;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.cluster.TaskFailures;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.settings.StoreLocation;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.ErrorHandler;

/**
 * Keeps the workers of an application when its last instance stops: loads this center's rosters, and saves their changes. Of a worker that
 * acts often, a roster lists only one turn in {@link WorkerRoster#MERGED_TURNS_MILLIS}; a cold start takes lost turns again, under the same ids.
 */
public final class WorkerStore {
    private static final long PAUSE_MILLIS = 400;
    private static final long PAUSE_IF_AWAITED_MILLIS = 20;
    private static final long BACKOFF_MILLIS = 1_000;
    private static final long POLL_MILLIS = 5;
    private static final long CLEANUP_MILLIS = 600_000;
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(15);
    private static final Logger log = LoggerFactory.getLogger(WorkerStore.class);

    private final WorkerTable table;
    private final Runnable disconnect;
    private final StoreStatus status;
    private final ErrorHandler failures;
    private final Thread thread = new Thread(this::run, "worker-store");
    private WorkerRosters rosters;
    private long pauseMillis = PAUSE_MILLIS;
    private long cleanedAt;
    private boolean isOpen;
    private boolean hasCheckedKinds;
    private volatile boolean isStopping;

    // By System.nanoTime
    private volatile long progressAt;
    /** The rosters that this instance owned at this time are loaded. */
    private volatile long loadedAsOf = System.nanoTime();

    private WorkerStore(WorkerTable table, Runnable disconnect, TaskFailures failures) {
        this(table, disconnect, new StoreStatus(failures.registry()), failures.of("store"));
    }

    WorkerStore(WorkerTable table, Runnable disconnect, StoreStatus status, ErrorHandler failures) {
        this.table = table;
        this.rosters = new WorkerRosters(Map.of(), table, this::recordProgress);
        this.disconnect = disconnect;
        this.status = status;
        this.failures = failures;
        thread.setDaemon(true);
    }

    /**
     * Opens the store that the settings say; empty if there is none. A database that does not answer is tried again later.
     *
     * @param application has the database to use instead; null if none is
     */
    public static Optional<WorkerStore> open(
            DispatchProperties properties, @Nullable BeanFactory application, TaskFailures failures) {
        if (application != null) {
            DataSource source = application.getBeanProvider(DataSource.class).getIfUnique();
            if (source == null) {
                throw new StartRefusedException("dispatch.store.type=application needs one DataSource bean");
            }
            // Hides the pool, whose connections a failure of the store must not close
            WorkerTable table = new WorkerTable(
                    new DelegatingDataSource(source), dialect(source), "The database of the application");
            return Optional.of(new WorkerStore(table, () -> {}, failures).opened());
        }
        return StoreLocation.of(properties).map(location -> {
            HikariDataSource connections = StoreConfiguration.connect(location, properties.store());
            Dialect dialect = location.file() == null ? Dialect.POSTGRESQL : Dialect.SQLITE;
            return new WorkerStore(
                            new WorkerTable(connections, dialect, location.toString()), connections::close, failures)
                    .opened();
        });
    }

    private WorkerStore opened() {
        try {
            table.open();
        } catch (StoreException e) {
            if (e.isPermanent()) {
                disconnect.run();
                throw new StartRefusedException(String.valueOf(e.getMessage()));
            }
            status.failed(String.valueOf(e.getMessage()));
        }
        return this;
    }

    private static Dialect dialect(DataSource source) {
        String product;
        try (var connection = source.getConnection()) {
            product = connection.getMetaData().getDatabaseProductName();
        } catch (SQLException e) {
            throw new StartRefusedException("dispatch.store.type=application: " + Dialect.message(e));
        }
        return switch (product) {
            case "PostgreSQL" -> Dialect.POSTGRESQL;
            case "SQLite" -> Dialect.SQLITE;
            default ->
                throw new StartRefusedException(
                        "dispatch.store.type=application: workers can be kept in PostgreSQL or SQLite, not in "
                                + product);
        };
    }

    /** The states of up to 20 living workers of a kind; none if the database does not answer. Must be called before {@link #start}. */
    public List<byte[]> sample(String kind) {
        try {
            return status.failure() == null ? table.sample(kind) : List.of();
        } catch (StoreException e) {
            status.failed(String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    /**
     * Begins to load and save the workers of these kinds.
     *
     * @param isAwaited whether turns or callers wait for the store
     */
    public void start(Map<String, Rosters> kinds, boolean isAwaited) {
        rosters = new WorkerRosters(kinds, table, this::recordProgress);
        pauseMillis = isAwaited ? PAUSE_IF_AWAITED_MILLIS : PAUSE_MILLIS;
        recordProgress();
        status.keptUp(System.nanoTime());
        thread.start();
    }

    private void recordProgress() {
        progressAt = System.nanoTime();
    }

    /**
     * Blocks until the rosters that this instance owns are loaded. Returns earlier if the store fails, stops, or makes no progress for 30 s, or
     * if this thread is interrupted.
     */
    public void awaitLoaded() {
        long start = System.nanoTime();
        if (rosters.own().isEmpty()) {
            return;
        }
        LockSupport.unpark(thread);
        while (loadedAsOf - start < 0
                && isProgressing()
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }

    private boolean isProgressing() {
        return status.failure() == null
                && !isStopping
                && System.nanoTime() - progressAt < StoreStatus.TOLERANCE.toNanos();
    }

    /** Saves the rest, and disconnects. Turns must have ended. */
    public void stop() {
        isStopping = true;
        LockSupport.unpark(thread);
        try {
            thread.join(FLUSH_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            log.error(
                    "Could not save the last changes within {} s; they are lost unless another instance stays",
                    FLUSH_TIMEOUT.toSeconds());
            thread.interrupt();
        }
        disconnect.run(); // so that the file of SQLite is complete
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted()) {
            boolean isLast = isStopping;
            long pause = BACKOFF_MILLIS;
            try {
                boolean hasMore = loadAndSave();
                status.succeeded();
                status.keptUp(System.nanoTime());
                recordProgress();
                if (isLast && !hasMore) {
                    rosters.saveRest();
                    return;
                }
                pause = hasMore ? 0 : pauseMillis;
            } catch (StoreException e) {
                isOpen = false;
                status.failed(String.valueOf(e.getMessage()));
            } catch (RuntimeException | Error e) {
                failures.handleError(e);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
        }
    }

    private void open() {
        if (status.failure() != null) {
            table.open();
        }
        if (!hasCheckedKinds) {
            table.kinds().stream()
                    .filter(kind -> !rosters.hasKind(kind))
                    .forEach(kind -> log.warn(
                            "{} has workers of {}, but this application has no such Worker bean; they wait",
                            table.place,
                            kind));
            hasCheckedKinds = true;
        }
        isOpen = true;
    }

    /** Returns whether there is more to save. */
    private boolean loadAndSave() {
        long start = System.nanoTime();
        Set<RosterId> own = rosters.own();
        Map<RosterId, UnsavedChanges> unsaved = rosters.findUnsaved(own, 0);
        status.report(unsaved, 0, start);
        if (!isOpen) {
            open();
        }
        if (!isStopping) {
            Set<RosterId> missing = new HashSet<>(own);
            missing.removeAll(unsaved.keySet());
            rosters.load(missing, () -> isStopping);
            loadedAsOf = start;
        }
        boolean hasMore = rosters.saveNext(unsaved);
        long now = System.currentTimeMillis();
        if (!isStopping && Math.abs(now - cleanedAt) > CLEANUP_MILLIS && !table.deleteEnded(own, now)) {
            cleanedAt = now;
        }
        return hasMore;
    }
}
