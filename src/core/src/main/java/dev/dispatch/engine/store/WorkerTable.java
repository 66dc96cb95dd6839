package dev.dispatch.engine.store;

import static dev.dispatch.engine.store.WorkerRow.TABLE;
import static dev.dispatch.engine.store.WorkerRow.UPSERT;

import dev.dispatch.engine.outbox.Outbox;
import dev.dispatch.engine.roster.Checkpoint;
import dev.dispatch.engine.roster.Mark;
import dev.dispatch.engine.roster.Receipt;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.save.FencedTable;
import dev.dispatch.engine.sql.ApplicationDatabase;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Dialect;
import dev.dispatch.engine.store.WorkerRow.QueryableJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The workers whose turns run once, in {@code dispatch_workers}. Every method can throw a {@link StoreException}. Not thread-safe. */
class WorkerTable extends Database implements FencedTable {

    // The size of a batch, as far as the largest state allows
    private static final int BATCH_BYTES = 32 << 20;
    private static final int MIN_BATCH = 500;
    private static final int MAX_BATCH = 5_000;

    private static final int SAMPLE_SIZE = 20;

    private static final Set<String> TEXTS = Set.of("state", "exact_state", "failure", "attempts");

    /** Sorts before all names. To some databases, an empty text is null. */
    private static final String BEFORE_NAMES = " ";

    private static final Comparator<WorkerSnapshot> AGE = Comparator.<WorkerSnapshot>comparingLong(
                    worker -> WorkerEntry.of(worker).version())
            .thenComparingInt(WorkerSnapshot::turns);

    private static final Logger log = LoggerFactory.getLogger(WorkerTable.class);

    /** The bean of the application, if its database is the store. */
    final @Nullable DataSource application;

    private final String cluster;

    private final WorkerSchema schema = new WorkerSchema(this);
    private final EmbeddedCommits embedded = new EmbeddedCommits(this);
    private final EndedRows ended = new EndedRows(this);

    /** The kinds of this application, until the table has been checked for others. */
    private @Nullable Set<String> expected;

    private boolean wasOpened;

    /** The marks after {@link #isolate}. */
    private @Nullable Map<RosterId, Mark> isolatedMarks;

    /** In bytes, of all that were loaded or saved. */
    private int largestState;

    WorkerTable(DataSource dataSource, Dialect dialect, String place, String cluster) {
        this(dataSource, dialect, place, cluster, Duration.ZERO);
    }

    WorkerTable(DataSource dataSource, Dialect dialect, String place, String cluster, Duration networkTimeout) {
        super(dataSource, () -> dialect, place, WorkerSchema.names(cluster), networkTimeout);
        this.cluster = cluster;
        this.application = null;
    }

    WorkerTable(ApplicationDatabase database, String cluster) {
        this(database, database.connections, cluster);
    }

    WorkerTable(ApplicationDatabase database, DataSource connections, String cluster) {
        super(
                connections,
                database::dialect,
                ApplicationDatabase.PLACE,
                WorkerSchema.names(cluster),
                database.networkTimeout);
        this.cluster = cluster;
        this.application = database.bean;
    }

    /** Has {@link #open} refuse missing or outdated tables, instead of running scripts. */
    void leaveSchemaAlone() {
        schema.leaveAlone();
    }

    @Override
    public Database database() {
        return this;
    }

    @Override
    public void open() {
        int version = schema.version();
        if (version > 0 && !wasOpened) {
            requireSound(TABLE); // not the tables of the application
            requireExact();
        }
        schema.upgradeFrom(version);
        if (!wasOpened) {
            schema.requireAccess();
        }
        wasOpened = true;
    }

    /** Only creates or upgrades the tables. */
    void createMissing() {
        schema.upgradeFrom(schema.version());
    }

    /** Has {@link #maintain} keep the ended workers of each kind for its time, and warn once of the workers of other kinds. */
    void expect(Map<String, Duration> keepEnded) {
        expected = keepEnded.keySet();
        ended.keep(keepEnded, EndedRows.MAX_KEPT);
    }

    @Override
    public Set<RosterId> maintain(Set<RosterId> loaded, long now) {
        Set<String> known = expected;
        if (known != null) {
            kinds().stream()
                    .filter(kind -> !known.contains(kind))
                    .forEach(kind -> log.warn(
                            "{} has workers of {}, but this application has no such Worker bean; they wait",
                            place,
                            kind));
            expected = null;
        }

        ended.deleteOld(loaded, now);
        return Set.of();
    }

    /** Each kind has a roster with the key 0, and one instance owns all of those. */
    @Override
    public boolean createsFile(Set<RosterId> own) {
        return own.stream().anyMatch(roster -> roster.key() == 0);
    }

    /** The kinds that have living workers. */
    List<String> kinds() {
        return query(jdbc ->
                jdbc.queryForList("SELECT DISTINCT kind FROM dispatch_workers WHERE ended_at IS NULL", String.class));
    }

    /** The states of some living workers of a kind. */
    List<byte[]> sample(String kind) {
        return query(jdbc -> jdbc.query(
                "SELECT state, exact_state FROM dispatch_workers WHERE kind = ? AND ended_at IS NULL ORDER BY roster, name"
                        + dialect().limit(SAMPLE_SIZE),
                (row, index) -> WorkerRow.state(row),
                kind));
    }

    /** Also the size of a page. */
    @Override
    public int batchSize() {
        return largestState == 0 ? MIN_BATCH : Math.max(MIN_BATCH, Math.min(MAX_BATCH, BATCH_BYTES / largestState));
    }

    private void measure(WorkerSnapshot worker) {
        largestState = Math.max(largestState, WorkerEntry.of(worker).state().length);
    }

    @Override
    public boolean replaces(WorkerSnapshot old, WorkerSnapshot next) {

        return next.enlistedAt() == old.enlistedAt()
                ? old.lives() && (!next.lives() || AGE.compare(next, old) >= 0)
                : next.enlistedAt() > old.enlistedAt();
    }

    /** Keeps the marks in memory, so that tests that share a database and kinds do not fence each other. Must precede the first load. */
    void isolate() {
        isolatedMarks = new HashMap<>();
    }

    @Override
    public Map<RosterId, Mark> marks(Set<RosterId> rosters) {
        Map<RosterId, Mark> stored = isolatedMarks != null
                ? isolatedMarks
                : MarkTable.read(this, rosters.stream().map(RosterId::kind).collect(Collectors.toSet()));
        return rosters.stream().collect(Collectors.toMap(id -> id, id -> stored.getOrDefault(id, Mark.NONE)));
    }

    @Override
    public Outcome commit(long epoch, Map<RosterId, Checkpoint> checkpoints, long now) {
        Map<RosterId, Mark> isolated = isolatedMarks;
        Commit commit = new Commit(this, cluster, epoch, now);
        for (Map.Entry<RosterId, Checkpoint> roster : new TreeMap<>(checkpoints).entrySet()) {
            Checkpoint checkpoint = roster.getValue();
            if (isolated == null) {
                commit.addMark(roster.getKey(), checkpoint);
            } else if (!checkpoint.from().equals(isolated.getOrDefault(roster.getKey(), Mark.NONE))) {
                return new StaleMark();
            }
            commit.addRows(roster.getKey(), checkpoint);
            checkpoint.workers().forEach(this::measure);
        }
        Outcome outcome = embedded.run(commit);
        if (isolated != null && outcome instanceof Committed) {
            checkpoints.forEach((id, checkpoint) -> isolated.put(id, checkpoint.to()));
        }
        return outcome;
    }

    @Override
    public Optional<WorkerSnapshot> find(RosterId roster, String name) {
        String select = UPSERT.select() + "WHERE kind = ? AND roster = ? AND name = ?";
        return query(jdbc -> jdbc.query(select, (row, index) -> WorkerRow.read(row), roster.kind(), roster.key(), name))
                .stream()
                .findFirst();
    }

    /**
     * Loads the workers that live, and those that ended within the last hour. Reads each row once at most, and less than a page of other
     * rosters after each of these.
     */
    @Override
    public void fill(Map<RosterId, WorkerRoster> empty, long now, Consumer<Map<RosterId, WorkerRoster>> receiver) {
        Map<RosterId, List<Receipt>> outbox =
                query(jdbc -> Outbox.pending(dialect().committedOnly(jdbc)));
        NavigableMap<RosterId, WorkerRoster> rest = new TreeMap<>(empty);
        String after = BEFORE_NAMES;
        while (!rest.isEmpty()) {
            int size = batchSize();
            String kind = rest.firstKey().kind();
            List<Paged> page = page(rest.firstKey(), after, size, now - ENDS_MILLIS);
            for (Paged row : page) {
                Roster roster = rest.get(row.roster());
                if (roster != null && row.worker() != null) {
                    roster.restore(row.worker());
                }
            }
            Paged last = page.size() < size ? null : page.get(size - 1);
            after = last != null && rest.containsKey(last.roster()) ? last.name() : BEFORE_NAMES;
            Map<RosterId, WorkerRoster> complete = last != null
                    ? rest.headMap(last.roster())
                    : dialect().pagesByKind() ? rest.headMap(new RosterId(kind, Integer.MAX_VALUE)) : rest;
            complete.forEach((id, roster) -> outbox.getOrDefault(id, List.of()).forEach(roster::awaitOutbox));
            receiver.accept(new TreeMap<>(complete));
            complete.clear();
        }
    }

    /** {@code worker} is null if it ended too long ago. */
    private record Paged(
            RosterId roster, String name, @Nullable WorkerSnapshot worker) {}

    /**
     * Reads the rows after a name. Those that ended before {@code since} come without their texts. A filter would have one statement pass a
     * million of them, and time out.
     */
    private List<Paged> page(RosterId first, String after, int size, long since) {
        List<Row> unqueryable = new ArrayList<>();
        RowMapper<Paged> reader = (result, index) -> {
            RosterId roster = new RosterId(result.getString("kind"), result.getInt("roster"));
            String state = result.getString("state");
            if (state == null) {
                return new Paged(roster, result.getString("name"), null);
            }
            Row row = new Row(roster, WorkerRow.read(result));
            measure(row.worker());
            if (!QueryableJson.of(state).equals(state)) {
                unqueryable.add(row);
            }
            return new Paged(roster, row.worker().name(), row.worker());
        };
        String columns = UPSERT.names().stream()
                .map(column -> TEXTS.contains(column)
                        ? "CASE WHEN ended_at < :since THEN NULL ELSE %1$s END AS %1$s".formatted(column)
                        : column)
                .collect(Collectors.joining(", "));
        String select = "SELECT %s FROM dispatch_workers WHERE %s ORDER BY kind, roster, name%s"
                .formatted(columns, dialect().afterKey(), dialect().limit(size));
        List<Paged> page = query(jdbc -> JdbcClient.create(dialect().committedOnly(jdbc))
                .sql(select)
                .params(Map.of("kind", first.kind(), "roster", first.key(), "name", after, "since", since))
                .query(reader)
                .list());
        if (!unqueryable.isEmpty()) {
            makeQueryable(unqueryable);
        }
        return page;
    }

    /** Rewrites states that {@code jsonb} refuses, which an earlier version has saved, unless they have changed meanwhile. */
    private void makeQueryable(List<Row> rows) {
        List<Object[]> updates = rows.stream()
                .sorted(Comparator.comparing(Row::roster)
                        .thenComparing(row -> row.worker().name())) // as in a save
                .map(row -> {
                    String exact = new String(WorkerEntry.of(row.worker()).state(), StandardCharsets.UTF_8);
                    RosterId roster = row.roster();
                    return new Object[] {
                        QueryableJson.of(exact),
                        roster.kind(),
                        roster.key(),
                        row.worker().name(),
                        exact
                    };
                })
                .toList();
        write(jdbc -> jdbc.batchUpdate(
                "UPDATE dispatch_workers SET exact_state = state, state = ? WHERE kind = ? AND roster = ? AND name = ? AND state = ?",
                updates));
    }
}
