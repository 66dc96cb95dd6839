package dev.dispatch.center.store;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.Tombstone.Cause;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.Dialect;
import dev.dispatch.grid.sql.SchemaMigrations;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.sql.TableNames;
import dev.dispatch.grid.sql.Upsert;
import dev.dispatch.grid.store.StoreTable;
import dev.dispatch.grid.store.StoreTable.Row;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The heroes in the store. Several centers may use the same database at once. Times are in milliseconds of the
 * cluster's clock. Every method can throw a {@link StoreException}.
 *
 * <p>Rare faults of the store have these effects:
 *
 * <ul>
 *   <li>If it rejects a hero, for example by a constraint, the other heroes are saved, and the log names the rejected
 *       one. A full stop loses that hero.
 *   <li>If it is replaced by an older copy, running centers save all heroes again. But heroes that have ended since the
 *       copy return after the next full stop.
 * </ul>
 *
 * <p>By default, time stands still for the heroes during a full stop, unless the stop is shorter than 10 s.
 *
 * <p>If the store is down at the start, a center checks it later, and exits if that check fails. Only the oldest active
 * center keeps running, to keep the heroes. Do not stop that center until the database is repaired.
 */
class HeroDatabase {
    /** The kind in a {@link RosterId}: a center has only one. */
    static final String KIND = "";

    private static final SchemaMigrations SCHEMA =
            new SchemaMigrations("migration", "flyway_schema_history", List.of("heroes"));
    private static final List<String> TABLES = List.of("heroes", "heroes_view", "runs", "cluster", SCHEMA.history());

    /** Bounds the memory for one answer, which a driver may hold as a whole. */
    private static final int LOAD_SIZE = 5_000;

    private static final int DELETE_SIZE = 100_000;

    /**
     * A loaded roster numbers its changes from the time multiplied by this factor, so they come after all changes of an
     * earlier copy.
     */
    private static final long POSITIONS_PER_MILLI = 1_000;

    /** The columns of the state follow these. */
    private static final String COLUMNS = "roster, name, run, enlisted_at, turns, next_turn_at, ended_at, ended_by";

    private static final String UNKNOWN = "UNKNOWN";

    private static final Logger log = LoggerFactory.getLogger(HeroDatabase.class);

    /** A hero with the number of the run in which it was stored. */
    record Stored(int run, WorkerSnapshot hero) {}

    private final Database database;
    private final HeroWriter writer;
    private final String cluster;
    private final RecordColumns state = new RecordColumns(Superhero.class);
    private final Upsert upsert;
    private final RunTable runs;

    HeroDatabase(DataSource dataSource, Dialect dialect, String place, String cluster) {
        this(new Database(dataSource, dialect, place, names(cluster)), cluster);
    }

    HeroDatabase(Database database, String cluster) {
        this.database = database;
        this.cluster = cluster;
        this.upsert = new Upsert("heroes", COLUMNS + ", " + String.join(", ", state.names()), 2, HeroWriter.REPLACES);
        this.writer = new HeroWriter(database, upsert);
        this.runs = new RunTable(database);
    }

    static TableNames names(String cluster) {
        return new TableNames(TABLES, List.of("heroes", "runs"), "cluster", cluster);
    }

    Database database() {
        return database;
    }

    RunTable runs() {
        return runs;
    }

    /**
     * Creates or upgrades the tables.
     *
     * @throws StoreException permanent if the file is not a database or damaged, of another program, of another cluster
     *     or of a later version of Dispatch, or if it cannot be used for another lasting reason; nothing is changed
     *     then
     */
    void migrate() {
        if (!database.read(this::isReady)) {
            database.requireUndamaged(null);
            SCHEMA.upgrade(database, jdbc -> SCHEMA.version(database, jdbc));
            database.write(jdbc ->
                    jdbc.update("INSERT INTO cluster (id, name) VALUES (1, ?) ON CONFLICT DO NOTHING", cluster));
            database.read(this::isReady);
        }
    }

    /** Whether the tables are up to date. Refuses tables that are not this cluster's. */
    private boolean isReady(JdbcTemplate jdbc) {
        List<String> tables = database.tables(jdbc);
        if (tables.isEmpty()) {
            return false;
        }
        if (!tables.contains(SCHEMA.history())) {
            throw database.refusal("has the tables of another program;");
        }
        int version = SCHEMA.version(database, jdbc);
        // Without an owner, another center is still creating the tables
        List<String> owner = version == 0 ? List.of() : jdbc.queryForList("SELECT name FROM cluster", String.class);
        if (!owner.isEmpty() && !owner.contains(cluster)) {
            throw database.refusal(
                    "belongs to the cluster %s, and DISPATCH_CLUSTER_NAME is %s;".formatted(owner.get(0), cluster));
        }
        return !owner.isEmpty() && version == SCHEMA.latest();
    }

    /** Saves heroes as they are in a run, and returns those that the database rejects, with the reasons. */
    Map<Row, String> save(int run, Map<RosterId, List<WorkerSnapshot>> heroes) {
        return writer.save(heroes, row -> values(row.roster().key(), run, row.worker()));
    }

    private @Nullable Object[] values(int roster, int run, WorkerSnapshot worker) {
        return Stream.concat(
                        Stream.of(
                                roster,
                                worker.name(),
                                run,
                                worker.enlistedAt(),
                                worker.turns(),
                                worker.nextTurnAt(),
                                worker.isAlive() ? null : worker.endedAt(),
                                worker.isAlive() ? null : Objects.toString(worker.cause(), UNKNOWN)),
                        state.values(worker.state()))
                .toArray();
    }

    private WorkerSnapshot hero(ResultSet row) throws SQLException {
        String endedBy = row.getString(8);
        return new WorkerSnapshot(
                row.getString(2),
                (Record) state.read(row, 9),
                row.getLong(4),
                row.getInt(5),
                row.getLong(6),
                row.getLong(7),
                endedBy == null || endedBy.equals(UNKNOWN) ? null : Cause.valueOf(endedBy));
    }

    /**
     * Builds a roster. The present state of a hero follows from its row and from the runs of the cluster since then:
     * turns that were due while the cluster ran are replayed, and the time of an outage is added to deadlines.
     *
     * @param resumes whether turns that were due before the last sign of life of the present run are replayed as well
     */
    HeroRoster load(int roster, long now, boolean resumes) {
        List<Stored> heroes = load(roster, now);
        Map<Integer, List<WorkerSnapshot>> living = heroes.stream()
                .filter(stored -> stored.hero().isAlive())
                .collect(Collectors.groupingBy(Stored::run, Collectors.mapping(Stored::hero, Collectors.toList())));
        HeroRoster loaded = HeroRoster.stored(now * POSITIONS_PER_MILLI);
        heroes.stream()
                .map(Stored::hero)
                .filter(hero -> !hero.isAlive())
                .sorted(Comparator.comparingLong(WorkerSnapshot::endedAt))
                .forEach(loaded::restore);
        List<Run> all = runs.all();
        for (int i = 0; i < all.size(); i++) {
            Run run = all.get(i);
            living.getOrDefault(run.number(), List.of()).forEach(loaded::restore);
            boolean over = i + 1 < all.size();
            if (over || resumes) {
                loaded.replay(run.lastAliveAt(), over ? all.get(i + 1).shiftMillis() : 0, run.rules());
            }
        }
        return loaded;
    }

    /**
     * The heroes that a roster needs: all that live, and those that ended within the last hour. Also those that
     * enlisted after {@code now}, because the clock has gone back since: a new hero of the same name must enlist later
     * than they did.
     */
    List<Stored> load(int roster, long now) {
        List<Stored> heroes = new ArrayList<>();
        int before;
        do {
            before = heroes.size();
            String last = before == 0 ? "" : heroes.get(before - 1).hero().name();
            heroes.addAll(database.read(jdbc -> jdbc.query(
                    upsert.select()
                            + "WHERE roster = ? AND name > ? AND (ended_at IS NULL OR ended_at >= ? OR enlisted_at >= ?) "
                            + "ORDER BY name LIMIT ?",
                    (row, index) -> new Stored(row.getInt(3), hero(row)),
                    roster,
                    last,
                    now - StoreTable.ENDS_MILLIS,
                    now,
                    LOAD_SIZE)));
        } while (heroes.size() == before + LOAD_SIZE);
        return heroes;
    }

    /** The latest hero of that name, alive or not. */
    Optional<WorkerSnapshot> find(int roster, String name) {
        String select = upsert.select() + "WHERE roster = ? AND name = ?";
        return database.read(jdbc -> jdbc.query(select, (row, index) -> hero(row), roster, name)).stream()
                .findFirst();
    }

    /**
     * Ends heroes of a roster that live in the store, but not in the cluster. Their cause is unknown.
     *
     * @param living the names of the heroes that live in the cluster, and when they enlisted
     * @param enlistedBefore later heroes go on
     */
    void endMissing(int roster, Map<String, Long> living, long enlistedBefore, long endedAt) {
        String where = " WHERE roster = ? AND ended_at IS NULL AND enlisted_at < " + enlistedBefore;
        Map<String, Long> missing = new TreeMap<>(); // in the order of a save, to avoid deadlocks
        database.query(jdbc -> jdbc.query(
                        "SELECT name, enlisted_at FROM heroes" + where,
                        (row, index) -> Map.entry(row.getString(1), row.getLong(2)),
                        roster))
                .forEach(hero -> missing.put(hero.getKey(), hero.getValue()));
        missing.entrySet().removeAll(living.entrySet());
        List<Object[]> ends = new ArrayList<>();
        missing.forEach((name, enlistedAt) -> ends.add(new Object[] {endedAt, roster, name, enlistedAt}));
        database.write(jdbc -> jdbc.batchUpdate(
                "UPDATE heroes SET ended_by = 'UNKNOWN', ended_at = ?" + where + " AND name = ? AND enlisted_at = ?",
                ends));
    }

    /**
     * Deletes heroes that ended before a time, and the earliest ones if there are more than {@code kept}. Deletes at
     * most 100,000, so that others can write soon.
     *
     * @param recent heroes that ended since then are always kept
     */
    void deleteEnded(long before, int kept, long recent) {
        try {
            database.write(jdbc -> deleteEnded(jdbc, before, kept, recent));
        } catch (StoreException e) {
            if (!(e.getCause() instanceof SQLException cause)
                    || !database.dialect().rejectsRow(cause)) {
                throw e;
            }
            // For example because of a foreign key, which must not stop the saves
            log.warn("{} keeps rows that ended long ago ({}); retrying later", database.place, Dialect.message(cause));
        }
    }

    private static int deleteEnded(JdbcTemplate jdbc, long before, int kept, long recent) {
        long surplus = jdbc
                .queryForList(
                        "SELECT ended_at FROM heroes WHERE ended_at IS NOT NULL ORDER BY ended_at DESC LIMIT 1 OFFSET ?",
                        Long.class,
                        kept)
                .stream()
                .findFirst()
                .orElse(0L);
        long limit = Math.max(before, Math.min(surplus, recent));
        return jdbc.update(
                "DELETE FROM heroes WHERE (roster, name) IN "
                        + "(SELECT roster, name FROM heroes WHERE ended_at < ? LIMIT ?) AND ended_at < ?",
                limit,
                DELETE_SIZE,
                limit);
    }
}
