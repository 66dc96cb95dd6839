package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.cluster.TaskFailures;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.settings.StoreLocation;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ErrorHandler;

/**
 * Keeps the workers of an application when its last instance stops: loads this instance's rosters, and saves their changes. Of a worker that
 * acts often, a roster lists only one turn in {@link WorkerRoster#MERGED_TURNS_MILLIS}; a cold start takes lost turns again, under the same ids.
 */
public final class WorkerStore {
    private final WorkerTable table;
    private final StoreStatus status;
    private final StoreLoop loop;
    private @Nullable Outbox outbox;
    private @Nullable InstanceTable instances;

    WorkerStore(WorkerTable table, StoreStatus status, ErrorHandler failures) {
        this.table = table;
        this.status = status;
        this.loop = new StoreLoop(table, status, failures, InstantSource.system(), System::nanoTime);
    }

    /**
     * Opens the store that the settings say; empty if there is none. A database that does not answer is tried again later.
     *
     * @param application has the database to use instead; null if none is
     */
    public static Optional<WorkerStore> open(
            DispatchProperties properties, @Nullable BeanFactory application, TaskFailures failures) {
        if (application == null && StoreLocation.of(properties).isEmpty()) {
            return Optional.empty();
        }
        if (!ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", WorkerStore.class.getClassLoader())) {
            throw new StartRefusedException(
                    "A store needs the JDBC classes of Spring; add the dependency org.springframework:spring-jdbc");
        }
        String cluster = properties.cluster().name();
        WorkerTable table;
        WorkerTable beside; // with a connection of its own, so that no save delays a heartbeat
        if (application != null) {
            DataSource bean = ApplicationDatabase.dataSource(application, properties.store());
            ApplicationDatabase.awaitMigrations(application);
            table = new WorkerTable(new ApplicationDatabase(bean), cluster);
            beside = new WorkerTable(new ApplicationDatabase(bean, InstanceTable.TIMEOUT), cluster);
        } else {
            StoreLocation location = StoreLocation.of(properties).orElseThrow();
            Connections connections = Connections.to(location, properties.store());
            boolean isFile = location.file() != null; // which the connections of one instance must replace together
            Dialect dialect = isFile ? Dialect.SQLITE : Dialect.POSTGRESQL;
            table = new WorkerTable(connections, dialect, location.toString(), cluster);
            beside = isFile
                    ? new WorkerTable(connections, dialect, table.place, cluster)
                    : new WorkerTable(
                            Connections.to(location, properties.store()),
                            dialect,
                            table.place,
                            cluster,
                            InstanceTable.TIMEOUT);
        }
        if (!properties.store().initializeSchema()) {
            table.leaveSchemaAlone();
            beside.leaveSchemaAlone();
        }
        WorkerStore store = new WorkerStore(table, new StoreStatus(failures.meters()), failures.of("store"));
        store.outbox = table.application == null ? null : new Outbox(table, table.application);
        store.instances = new InstanceTable(beside);
        return Optional.of(store.opened());
    }

    /** Does not connect until it is used. */
    public InstanceTable instances() {
        return Objects.requireNonNull(instances);
    }

    /** Has a quorum decide whether this instance may load and save; to be called before {@link #start}. */
    public void obey(Supplier<Mandate> quorum) {
        table.obey(quorum);
    }

    WorkerStore opened() {
        try {
            loop.open();
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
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
     * @param isAwaited whether callers wait for the store
     */
    public void start(Map<String, Rosters> kinds, boolean isAwaited) {
        table.expect(kinds.keySet());
        loop.serve(kinds, isAwaited);
        loop.start();
    }

    /** Notes that turns wait for the store. Returns what ends the pause between two saves; any thread may call that. */
    public Runnable awaitedByTurns() {
        loop.holdRejected();
        return loop::hurry;
    }

    /** Null unless the store is the database of the application. */
    public @Nullable Outbox outbox() {
        return outbox;
    }

    /** Begins to apply the rows of the outbox, if there is one. Returns what wakes the loop after a commit. */
    public Runnable relay(Map<String, OutboxRelay.Kind> kinds) {
        if (outbox != null) {
            loop.relay(new OutboxRelay(table, kinds, InstantSource.system()));
        }
        return loop::wake;
    }

    /** The file, URL or database, for messages. */
    public String place() {
        return table.place;
    }

    public StoreStatus status() {
        return status;
    }

    /** See {@link StoreLoop#awaitLoaded}. */
    public void awaitLoaded() {
        loop.awaitLoaded();
    }

    /** Saves the rest. Turns must have ended. */
    public void stop() {
        loop.stop(() -> false); // others may be stopping, too
    }

    /** Disconnects. */
    public void close() {
        if (instances != null) {
            instances.close();
        }
        if (table.dataSource instanceof Connections own) {
            own.close();
        }
    }
}
