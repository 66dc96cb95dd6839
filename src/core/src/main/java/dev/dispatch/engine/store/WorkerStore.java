package dev.dispatch.engine.store;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.TaskFailures;
import dev.dispatch.engine.outbox.Outbox;
import dev.dispatch.engine.outbox.OutboxBacklog;
import dev.dispatch.engine.outbox.OutboxRelay;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.StoredCalls;
import dev.dispatch.engine.registry.protocol.Acknowledgments;
import dev.dispatch.engine.registry.protocol.Committer;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerName;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.save.CommitLoop;
import dev.dispatch.engine.save.StoreStatus;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.settings.StoreLocation;
import dev.dispatch.engine.sql.ApplicationDatabase;
import dev.dispatch.engine.sql.Connections;
import dev.dispatch.engine.sql.Dialect;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ErrorHandler;

/**
 * Keeps the workers of an application when its last instance stops: loads this instance's rosters, and saves their changes. Of a worker that
 * acts often, a roster lists only one turn in {@link WorkerRoster#MERGED_TURNS_MILLIS}; a cold start takes lost turns again, under the same ids.
 */
public final class WorkerStore {
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);

    private final WorkerTable table;
    private final StoreStatus status;
    private final CommitLoop loop;
    private @Nullable Acknowledgments acknowledgments;
    private @Nullable Outbox outbox;
    private @Nullable InstanceTable instances;

    /** For lookups of ended workers. It keeps no connection between them. */
    private WorkerTable reader;

    /** One thread at most: lookups need one connection together, and know no transaction or tenant of their caller. */
    private final ExecutorService lookups;

    WorkerStore(
            WorkerTable table, DispatchProperties.Acknowledge acknowledge, StoreStatus status, ErrorHandler failures) {
        this.table = table;
        this.status = status;
        this.loop = new CommitLoop(table, acknowledge, status, failures, InstantSource.system(), System::nanoTime);
        this.reader = table;
        CustomizableThreadFactory threads = new CustomizableThreadFactory("worker-store-lookup-");
        threads.setDaemon(true);
        this.lookups = new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), threads);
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
        WorkerTable reader;
        if (application != null) {
            DataSource bean = ApplicationDatabase.dataSource(application, properties.store());
            ApplicationDatabase.awaitMigrations(application);
            ApplicationDatabase database = new ApplicationDatabase(bean);
            table = new WorkerTable(database, cluster);
            reader = new WorkerTable(database, database.source, cluster);
            beside = new WorkerTable(new ApplicationDatabase(bean, InstanceTable.TIMEOUT), cluster);
        } else {
            StoreLocation location = StoreLocation.of(properties).orElseThrow();
            Connections connections = Connections.to(location, properties.store(), true);
            boolean isFile = location.file() != null; // which the connections of one instance must replace together
            Dialect dialect = isFile ? Dialect.SQLITE : Dialect.POSTGRESQL;
            table = new WorkerTable(connections, dialect, location.toString(), cluster);
            DataSource source = isFile ? connections : Objects.requireNonNull(connections.getTargetDataSource());
            reader = new WorkerTable(source, dialect, table.place, cluster);
            beside = isFile
                    ? new WorkerTable(connections, dialect, table.place, cluster)
                    : new WorkerTable(
                            Connections.to(location, properties.store()),
                            dialect,
                            table.place,
                            cluster,
                            InstanceTable.TIMEOUT);
        }
        beside.shareTablesOf(table);
        reader.shareTablesOf(table);
        if (!properties.store().initializeSchema()) {
            table.leaveSchemaAlone();
            beside.leaveSchemaAlone();
        }
        DispatchProperties.Acknowledge acknowledge = properties.store().acknowledge();
        StoreStatus status = new StoreStatus(failures.meters());
        failures.meters()
                .gauge(
                        "dispatch.store.durable",
                        "0 while the store is away, so that calls are refused or not durable; else 1",
                        null,
                        () -> status.outage() == null ? 1 : 0);
        WorkerStore store = new WorkerStore(table, acknowledge, status, failures.of("store"));
        store.outbox = table.application == null ? null : new Outbox(table, table.application);
        store.instances = new InstanceTable(beside);
        store.reader = reader;
        return Optional.of(store.opened());
    }

    /** Does not connect until it is used. */
    public InstanceTable instances() {
        return Objects.requireNonNull(instances);
    }

    /** Lets calls reach this store; to be called before {@link #start}. */
    public void connect(HazelcastInstance member, Instances cluster) {
        acknowledgments = Acknowledgments.of(member, cluster.process());
        loop.connect(cluster, acknowledgments);
        member.getUserContext().put(Committer.KEY, loop);
    }

    /** For an isolated test, which must not fence others that have the same kinds in this store. */
    public void isolate() {
        table.isolate();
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
     * Begins to load and save the workers of these kinds. Both maps may grow later.
     *
     * @param keepEnded how long the ended workers of each kind can be found
     */
    public void start(Map<String, Rosters> kinds, Map<String, Duration> keepEnded) {
        table.expect(keepEnded);
        loop.serve(kinds);
        loop.start();
    }

    /**
     * The latest worker of a name, if it has ended at or after {@code since}. Any thread may call it.
     *
     * @throws WorkersUnavailableException if the database fails, or does not answer within 10 s
     */
    public Optional<WorkerSnapshot> findEnded(String kind, int roster, String name, long since) {
        return isImpossible(name)
                ? Optional.empty()
                : lookUp(() -> reader.find(new RosterId(kind, roster), name))
                        .filter(worker -> !worker.lives() && worker.endedAt() >= since);
    }

    /**
     * A page of the workers that have ended at or after {@code since}, latest first. Only the first 10,000 matches are counted and listed. Any
     * thread may call it.
     *
     * @param search part of the name, case-insensitive; empty for all
     * @param page from 0
     * @throws WorkersUnavailableException if the database fails, or does not answer within 10 s
     */
    public Roster.Slice listEnded(String kind, String search, long since, int page, int size) {
        return isImpossible(search)
                ? new Roster.Slice(0, 0, List.of())
                : lookUp(() -> new EndedRows(reader).list(kind, search, since, page, size));
    }

    /** What waits in the outbox, for all kinds. Any thread may call it; it fails as {@link #findEnded} does. */
    public List<OutboxBacklog> outboxBacklog() {
        return outbox == null ? List.of() : lookUp(() -> OutboxBacklog.of(reader));
    }

    /** Whether no name contains this text, which a database may refuse. */
    private static boolean isImpossible(String text) {
        return text.codePointCount(0, text.length()) > WorkerName.MAX_LENGTH || text.contains("\0");
    }

    private <T> T lookUp(Callable<T> query) {
        Future<T> answer;
        try {
            answer = lookups.submit(query);
        } catch (RejectedExecutionException e) {
            throw new WorkersUnavailableException("The application has stopped", e);
        }
        try {
            return answer.get(LOOKUP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StoreException failure) {
                throw new WorkersUnavailableException(String.valueOf(failure.getMessage()), failure);
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new WorkersUnavailableException(
                    "%s did not answer within %s s".formatted(place(), LOOKUP_TIMEOUT.toSeconds()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WorkersUnavailableException("Interrupted while waiting for the store", e);
        } finally {
            answer.cancel(false); // an interrupt would close the file of H2
        }
    }

    public CommitLoop committer() {
        return loop;
    }

    /** Only after {@link #connect}. */
    public RosterAccess calls(String kind, RosterClient client) {
        return new StoredCalls(kind, client, Objects.requireNonNull(acknowledgments));
    }

    /** Null unless the store is the database of the application. */
    public @Nullable Outbox outbox() {
        return outbox;
    }

    /** Begins to apply the rows of the outbox, if there is one. */
    public void relay(Map<String, OutboxRelay.Kind> kinds) {
        if (outbox != null) {
            loop.relay(new OutboxRelay(table, kinds, InstantSource.system()));
        }
    }

    /** The file, URL or database, for messages. */
    public String place() {
        return table.place;
    }

    public StoreStatus status() {
        return status;
    }

    /** See {@link CommitLoop#awaitLoaded}. */
    public void awaitLoaded() {
        loop.awaitLoaded();
    }

    /** Saves the rest. Turns must have ended. */
    public void stop() {
        loop.stop(() -> false); // others may be stopping, too
    }

    /** Disconnects, and ends the threads of the store without a last save. */
    public void close() {
        lookups.shutdown();
        loop.abort();
        if (instances != null) {
            instances.close();
        }
        if (table.dataSource instanceof Connections own) {
            own.close();
        }
    }
}
