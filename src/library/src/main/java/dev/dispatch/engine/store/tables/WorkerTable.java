package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.WorkerColumn.TABLE;

import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.roster.CallTimes;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.pool.EmbeddedDatabaseCheck;
import dev.dispatch.engine.sql.session.WaitListener;
import dev.dispatch.engine.store.tables.KeyTable.ExpiredKeyCleanup;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables of workers and their mail, as the save loop uses them. {@link WorkerRowLoader} loads rosters, and
 * {@link SaveTransaction} saves them. Every method can throw a {@link StoreException}. Not thread-safe.
 */
public class WorkerTable implements FencedTable {
    /** The store cancels a statement one second earlier, so a slow deletion ends before it would count as silence. */
    private static final Duration CLEANUP_TIMEOUT = CallTimes.SILENCE.plusMillis(500);

    private static final int BATCH_ROWS = 5_000;
    private static final Logger log = LoggerFactory.getLogger(WorkerTable.class);

    private final Database database;
    private final KindTable kinds;
    private final WorkerSchema schema;
    private final WorkerQueries queries;
    private final WorkerRowLoader pages;
    private final EmbeddedDatabaseCommits embedded;
    private final EndedWorkerCleanup cleanup;
    private final @Nullable WorkerImport<?> workerImport;

    /** The kinds of this application. Null once the table has been checked for workers of other kinds. */
    private @Nullable Set<String> kindsToCheck;

    private boolean wasOpened;

    /** Null unless {@link #isolate} was called. */
    private @Nullable Map<RosterId, Mark> isolatedMarks;

    /** Does not connect. */
    public WorkerTable(WorkerSchema schema, String cluster) {
        this(schema, new KindTable(cluster, Map.of()), null);
    }

    /** Does not connect. Each {@link #open} runs the import if it is due. */
    public WorkerTable(WorkerSchema schema, KindTable kinds, @Nullable WorkerImport<?> workerImport) {
        this.workerImport = workerImport;
        this.database = schema.database();
        this.kinds = kinds;
        this.schema = schema;
        this.queries = new WorkerQueries(database);
        this.pages = new WorkerRowLoader(database);
        this.embedded = new EmbeddedDatabaseCommits(database);
        this.cleanup = new EndedWorkerCleanup(this::forCleanup);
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
            embedded.sync();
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

    /** Each kind has a roster with the key 0, and one instance owns all of those. */
    @Override
    public boolean createsFile(Set<RosterId> own) {
        return own.stream().anyMatch(roster -> roster.key() == 0);
    }

    @Override
    public int batchSize() {
        return BATCH_ROWS;
    }

    /**
     * Keeps the marks in memory, so that tests that share a database and kinds do not fence each other. Must precede
     * the first load.
     */
    public void isolate() {
        isolatedMarks = new HashMap<>();
    }

    @Override
    public Map<RosterId, Mark> marks(Set<RosterId> rosters) {
        Map<RosterId, Mark> stored = isolatedMarks != null
                ? isolatedMarks
                : MarkTable.read(database, rosters.stream().map(RosterId::kind).collect(Collectors.toSet()));
        return rosters.stream().collect(Collectors.toMap(id -> id, id -> stored.getOrDefault(id, Mark.NONE)));
    }

    @Override
    public Outcome commit(long epoch, Map<RosterId, RosterCheckpoint> checkpoints, long now) {
        Map<RosterId, Mark> isolated = isolatedMarks;
        SaveTransaction commit = new SaveTransaction(database, kinds.cluster(), epoch, now);
        for (Map.Entry<RosterId, RosterCheckpoint> roster : new TreeMap<>(checkpoints).entrySet()) {
            RosterCheckpoint checkpoint = roster.getValue();
            if (isolated == null) {
                commit.addMark(roster.getKey(), checkpoint);
            } else if (!checkpoint.from().equals(isolated.getOrDefault(roster.getKey(), Mark.NONE))) {
                return new StaleMark();
            }
            commit.addRows(roster.getKey(), checkpoint);
        }
        Outcome outcome = embedded.run(commit);
        if (isolated != null && outcome instanceof Committed) {
            checkpoints.forEach((id, checkpoint) -> isolated.put(id, checkpoint.to()));
        }
        return outcome;
    }

    @Override
    public Optional<WorkerSnapshot> find(RosterId roster, String name) {
        return queries.find(roster, name);
    }

    @Override
    public void fill(Map<RosterId, WorkerRoster> empty, long now, Consumer<Map<RosterId, WorkerRoster>> receiver) {
        pages.fill(empty, now, receiver);
    }

    @Override
    public long heapBytes(RosterId roster) {
        return pages.heapBytes(roster);
    }
}
