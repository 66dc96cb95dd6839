package dev.dispatch.store;

import static dev.dispatch.store.RosterStore.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.cluster.TaskFailures;
import dev.dispatch.registry.Rosters;
import dev.dispatch.roster.Roster;
import dev.dispatch.roster.Roster.UnsavedChanges;
import dev.dispatch.roster.Tasks;
import dev.dispatch.roster.WorkerSnapshot;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.settings.StoreLocation;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.ErrorHandler;

/**
 * Keeps the workers of an application when its last instance stops: loads this center's rosters, and saves their changes. Of a worker that
 * acts often, a roster lists only one turn in {@link Tasks#MERGED_TURNS_MILLIS}; a cold start takes lost turns again, under the same ids.
 */
public final class TaskStore {
    private static final long PAUSE_MILLIS = 400;
    private static final long PAUSE_IF_AWAITED_MILLIS = 20;
    private static final long BACKOFF_MILLIS = 1_000;
    private static final long CLEANUP_MILLIS = 600_000;
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(15);
    private static final Logger log = LoggerFactory.getLogger(TaskStore.class);

    private final TaskTable table;
    private final Runnable disconnect;
    private final StoreStatus status;
    private final ErrorHandler failures;
    private final Thread thread = new Thread(this::run, "worker-store");
    private Map<String, Rosters> kinds = Map.of();
    private long pauseMillis = PAUSE_MILLIS;
    private long cleanedAt;
    private boolean isOpen;
    private volatile boolean isStopping;

    private TaskStore(TaskTable table, Runnable disconnect, TaskFailures failures) {
        this.table = table;
        this.disconnect = disconnect;
        this.status = new StoreStatus(failures.registry());
        this.failures = failures.of("store");
        thread.setDaemon(true);
    }

    /**
     * Opens the store that the settings say; empty if there is none. A database that does not answer is tried again later.
     *
     * @param application has the database to use instead; null if none is
     */
    public static Optional<TaskStore> open(
            DispatchProperties properties, @Nullable BeanFactory application, TaskFailures failures) {
        if (application != null) {
            DataSource source = application.getBeanProvider(DataSource.class).getIfUnique();
            if (source == null) {
                throw new StartRefusedException("dispatch.store.type=application needs one DataSource bean");
            }
            // Hides the pool, whose connections a failure of the store must not close
            TaskTable table =
                    new TaskTable(new DelegatingDataSource(source), dialect(source), "The database of the application");
            return Optional.of(new TaskStore(table, () -> {}, failures).opened());
        }
        return StoreLocation.of(properties).map(location -> {
            HikariDataSource connections = StoreConfiguration.connect(location, properties.store());
            Dialect dialect = location.file() == null ? Dialect.POSTGRESQL : Dialect.SQLITE;
            return new TaskStore(new TaskTable(connections, dialect, location.toString()), connections::close, failures)
                    .opened();
        });
    }

    private TaskStore opened() {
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

    /**
     * Begins to load and save the workers of these kinds.
     *
     * @param isAwaited whether turns or callers wait for the store
     */
    public void start(Map<String, Rosters> rosters, boolean isAwaited) {
        kinds = rosters;
        pauseMillis = isAwaited ? PAUSE_IF_AWAITED_MILLIS : PAUSE_MILLIS;
        thread.start();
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
                if (!isOpen) {
                    open();
                }
                boolean hasMore = loadAndSave();
                status.succeeded();
                if (isLast && !hasMore) {
                    kinds.forEach(this::saveRest);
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
        if (cleanedAt == 0) {
            table.kinds().stream()
                    .filter(kind -> !kinds.containsKey(kind))
                    .forEach(kind -> log.warn(
                            "{} has workers of {}, but this application has no such Worker bean; they wait",
                            table.place,
                            kind));
        }
        isOpen = true;
    }

    /** Returns whether there is more to save. */
    private boolean loadAndSave() {
        long now = System.currentTimeMillis();
        Map<String, UnsavedChanges> all = new HashMap<>();
        List<BooleanSupplier> saves = new ArrayList<>();
        kinds.forEach((kind, rosters) -> {
            Set<Integer> own = rosters.own();
            Map<Integer, UnsavedChanges> unsaved = await(rosters.findUnsaved(own, 0));
            for (int key : own) {
                UnsavedChanges changes = unsaved.get(key);
                if (changes == null) {
                    await(rosters.load(key, table.load(kind, key, now)));
                } else if (changes.incomplete() || changes.waiting() > 0) {
                    all.put(kind + "/" + key, changes);
                    saves.add(() -> changes.incomplete() ? saveCopy(kind, rosters, key) : save(kind, rosters, key));
                }
            }
        });
        status.report(all, 0, System.nanoTime());
        boolean hasMore = false;
        for (BooleanSupplier save : saves) {
            hasMore |= save.getAsBoolean();
        }
        if (Math.abs(now - cleanedAt) > CLEANUP_MILLIS) {
            kinds.forEach((kind, rosters) -> rosters.own().forEach(key -> table.deleteEnded(kind, key, now)));
            cleanedAt = now;
        }
        return hasMore;
    }

    /** Also saves what this instance has changed at others: those that stop at the same time may have saved their rest already. */
    private void saveRest(String kind, Rosters rosters) {
        rosters.own().forEach(key -> saveCopy(kind, rosters, key));
        await(rosters.findUnsaved(rosters.all(), TaskTable.BATCH_SIZE))
                .forEach((key, changes) -> table.save(kind, key, changes.workers()));
    }

    /** In the store an end is final, so no crash may take it back. A command that changes nothing reaches the backups after it. */
    private static void awaitBackupsOfEnds(Rosters rosters, int key, UnsavedChanges changes) {
        if (!changes.workers().stream().allMatch(WorkerSnapshot::lives)) {
            await(rosters.markSaved(key, 0, false));
        }
    }

    /** Saves the next changes of a roster, and returns whether more can follow at once. */
    private boolean save(String kind, Rosters rosters, int key) {
        UnsavedChanges changes =
                await(rosters.findUnsaved(Set.of(key), TaskTable.BATCH_SIZE)).get(key);
        if (changes == null) {
            return false;
        }
        awaitBackupsOfEnds(rosters, key, changes);
        table.save(kind, key, changes.workers());
        return Boolean.TRUE.equals(await(rosters.markSaved(key, changes.upTo(), false)))
                && changes.upTo() < changes.end();
    }

    /** Saves all that the store may lack of a roster, also turns that the roster does not list. Returns false: no more follows. */
    private boolean saveCopy(String kind, Rosters rosters, int key) {
        long now = System.currentTimeMillis();
        Roster roster = rosters.copy(key);
        if (roster != null) {
            UnsavedChanges changes = roster.unsaved(Integer.MAX_VALUE);
            awaitBackupsOfEnds(rosters, key, changes);
            List<WorkerSnapshot> living = roster.living();
            Stream<WorkerSnapshot> unlisted = living.stream()
                    .filter(worker ->
                            changes.incomplete() || worker.nextTurnAt() <= now + 2 * Tasks.MERGED_TURNS_MILLIS);
            table.save(
                    kind,
                    key,
                    Stream.concat(unlisted, changes.workers().stream()).toList());
            if (changes.overflowed()) {
                table.endMissing(
                        kind, key, living.stream().map(WorkerSnapshot::name).collect(Collectors.toSet()), now);
            }
            await(rosters.markSaved(key, changes.end(), changes.incomplete()));
        }
        return false;
    }
}
