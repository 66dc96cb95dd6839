package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.WorkerColumn.TABLE;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.dialect.Dialects;
import dev.dispatch.engine.store.sql.pool.EmbeddedDatabaseCheck;
import dev.dispatch.engine.store.sql.session.WaitListener;
import dev.dispatch.engine.store.tables.KeyTable.ExpiredKeyCleanup;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables of workers and their mail, as the commit loop uses them. {@link WorkerRowLoader} loads shards, and
 * {@link SaveTransaction} saves them. Every method can throw a {@link StoreException}. Not thread-safe.
 */
public class WorkerTable implements FencedTable {
    /** The store cancels a statement one second earlier, so a slow deletion ends before it would count as silence. */
    private static final Duration CLEANUP_TIMEOUT = CallTimes.SILENCE.plusMillis(500);

    private static final Duration MAX_PAUSE = Duration.ofMillis(100);
    private static final int BATCH_ROWS = 5_000;
    private static final Logger log = LoggerFactory.getLogger(WorkerTable.class);

    private final Database database;
    private final KindTable kinds;
    private final WorkerSchema schema;
    private final WorkerQueries queries;
    private final WorkerRowLoader pages;

    private final EndedWorkerCleanup cleanup;
    private final @Nullable WorkerImport<?> workerImport;

    /** The kinds of this application. Null once the table has been checked for workers of other kinds. */
    private @Nullable Set<String> kindsToCheck;

    private boolean wasOpened;
    private long pausedUntil = System.nanoTime();

    /** Null unless {@link #isolate} was called. */
    private @Nullable Map<ShardId, ShardVersion> isolatedVersions;

    /** Does not connect. Each {@link #open} runs the import if it is due. */
    public WorkerTable(WorkerSchema schema, KindTable kinds, @Nullable WorkerImport<?> workerImport) {
        this.workerImport = workerImport;
        this.database = schema.database();
        this.kinds = kinds;
        this.schema = schema;
        this.queries = new WorkerQueries(database);
        this.pages = new WorkerRowLoader(database);

        this.cleanup = new EndedWorkerCleanup(this::forCleanup, System::nanoTime);
    }

    @Override
    public Database database() {
        return database;
    }

    @Override
    public void open() {
        int version = schema.version();
        if (version > 0 && !wasOpened) {
            database.requireUndamaged(TABLE); // not the tables of the application
            database.requireExactNames();
        }
        Runnable upgrade = () -> schema.upgradeFrom(version);
        if (workerImport == null) {
            upgrade.run();
        } else {
            workerImport.runIfDue(database, upgrade);
        }
        if (!wasOpened) {
            schema.requireAccess();
            kinds.register(database);
            database.dialect().sync(database);
            EmbeddedDatabaseCheck.warnOfJournalMode(database);
        }
        wasOpened = true;
    }

    /** Sets the kinds of this application, with the retention of their ended workers. */
    public void setKinds(Map<String, Duration> keepEnded) {
        kindsToCheck = keepEnded.keySet();
        cleanup.setRetention(keepEnded, EndedWorkerCleanup.MAX_KEPT);
    }

    @Override
    public void reportWaitsTo(WaitListener listener) {
        database.reportWaitsTo(listener);
    }

    @Override
    public List<Cleanup> cleanups() {
        return List.of((loaded, rows, now) -> warnOfOtherKinds(), cleanup, new ExpiredKeyCleanup(this::forCleanup));
    }

    private Database forCleanup() {
        return database.withStrictTimeout(CLEANUP_TIMEOUT);
    }

    /** {@link KindTable} cannot tell a rename from a removal if the type of the state has changed too. */
    private boolean warnOfOtherKinds() {
        Set<String> known = kindsToCheck;
        kindsToCheck = null;
        if (known != null) {
            new WorkerQueries(forCleanup())
                    .kinds().stream()
                            .filter(kind -> !known.contains(kind))
                            .forEach(kind -> log.warn(
                                    "{} has workers of {}, but this application has no such Worker bean; they wait",
                                    database.place,
                                    kind));
        }
        return false;
    }

    @Override
    public int batchSize() {
        return BATCH_ROWS;
    }

    /**
     * Keeps the shard versions in memory, so that tests that share a database and kinds do not fence each other. Must
     * precede the first load.
     */
    public void isolate() {
        isolatedVersions = new HashMap<>();
    }

    @Override
    public Map<ShardId, ShardVersion> versions(Set<ShardId> shards) {
        Map<ShardId, ShardVersion> stored = isolatedVersions != null
                ? isolatedVersions
                : VersionTable.read(database, shards.stream().map(ShardId::kind).collect(Collectors.toSet()));
        return shards.stream().collect(Collectors.toMap(id -> id, id -> stored.getOrDefault(id, ShardVersion.NONE)));
    }

    @Override
    public Outcome commit(long epoch, Map<ShardId, ShardCheckpoint> checkpoints, long now) {
        Map<ShardId, ShardVersion> isolated = isolatedVersions;
        SaveTransaction commit = new SaveTransaction(database, kinds.cluster(), epoch, now);
        for (Map.Entry<ShardId, ShardCheckpoint> shard : new TreeMap<>(checkpoints).entrySet()) {
            ShardCheckpoint checkpoint = shard.getValue();
            if (isolated == null) {
                commit.addVersion(shard.getKey(), checkpoint);
            } else if (!checkpoint.from().equals(isolated.getOrDefault(shard.getKey(), ShardVersion.NONE))) {
                return new StaleVersion();
            }
            commit.addRows(shard.getKey(), checkpoint);
        }
        Outcome outcome = database.dialect().equals(Dialects.SQLITE) ? runAfterPause(commit) : commit.run();

        if (outcome instanceof Committed) {
            database.dialect().sync(database);

            if (isolated != null) {
                checkpoints.forEach((id, checkpoint) -> isolated.put(id, checkpoint.to()));
            }
        }
        return outcome;
    }

    /**
     * Writers of SQLite poll for its lock. Saves leave the file free for a fifth of the time, or heartbeats and the
     * application would starve.
     */
    private Outcome runAfterPause(SaveTransaction commit) {
        while (pausedUntil - System.nanoTime() > 0) {
            LockSupport.parkNanos(pausedUntil - System.nanoTime());
        }
        long start = System.nanoTime();
        Outcome outcome = commit.run();
        long end = System.nanoTime();
        pausedUntil = end + Math.min((end - start) / 4, MAX_PAUSE.toNanos());
        return outcome;
    }

    @Override
    public Optional<WorkerSnapshot> find(ShardId shard, String name) {
        return queries.find(shard, name);
    }

    @Override
    public void fill(Map<ShardId, Shard> empty, long now, Consumer<Map<ShardId, Shard>> receiver) {
        pages.fill(empty, now, receiver);
    }

    @Override
    public long heapBytes(ShardId shard) {
        return pages.heapBytes(shard);
    }
}
