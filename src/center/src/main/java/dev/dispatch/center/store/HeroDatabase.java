package dev.dispatch.center.store;

import dev.dispatch.center.replay.HeroRoster;
import dev.dispatch.center.replay.Kind;
import dev.dispatch.center.replay.StateType;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.store.Database;
import dev.dispatch.engine.store.Dialect;
import dev.dispatch.engine.store.StoreException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heroes in the store. Several centers may use the same database at once. Times are in milliseconds of the cluster's clock.
 * Every method can throw a {@link StoreException}.
 */
class HeroDatabase extends Database {
    /** Older ends are not loaded: no late command or merge needs them. */
    private static final long LOADED_ENDS_MILLIS = 3_600_000;

    /** Bounds how long other centers wait to write. */
    private static final int SAVE_SIZE = 20_000;

    /** If the database rejects more heroes than this before it accepts any, it has failed as a whole. */
    static final int MAX_REJECTED = 1_000;

    /** Bounds the memory for one answer, which a driver may hold as a whole. */
    private static final int LOAD_SIZE = 5_000;

    private static final int DELETE_SIZE = 100_000;

    /** Positions of an earlier roster are lower: a roster has fewer changes than this per millisecond. */
    private static final long POSITIONS_PER_MILLI = 1_000;

    private static final Logger log = LoggerFactory.getLogger(HeroDatabase.class);

    private record Row(int roster, WorkerSnapshot hero) {}

    /** A hero with the number of the run in which it was stored. */
    record Stored(int run, WorkerSnapshot hero) {}

    private final StateType<?> states;
    private final HeroRows table;
    private final RunTable runs;

    HeroDatabase(DataSource dataSource, Dialect dialect, String place, String cluster, Kind<?> kind) {
        super(dataSource, dialect, place, cluster);
        this.states = kind.states();
        this.table = new HeroRows(states.type());
        this.runs = new RunTable(this, kind);
    }

    RunTable runs() {
        return runs;
    }

    /**
     * Saves the states of heroes, 20,000 in a transaction. A row is replaced only if it {@link WorkerSnapshot#yieldsTo yields to} the new
     * state, so late and repeated calls are harmless.
     *
     * @return the heroes that the database rejects, such as because of a constraint or a trigger, with the reasons; all others are saved
     * @throws StoreException if the store fails as a whole, or rejects more than {@link #MAX_REJECTED} heroes and accepts none
     */
    Map<WorkerSnapshot, String> save(int run, Map<Integer, List<WorkerSnapshot>> byRoster) {
        List<Row> rows = new ArrayList<>();
        // In the order of the primary key, which is the fastest, and keeps two centers from waiting for each other
        new TreeMap<>(byRoster).forEach((roster, heroes) -> {
            Map<String, WorkerSnapshot> latest = new TreeMap<>();
            heroes.forEach(hero -> latest.merge(hero.name(), hero, (old, other) -> old.yieldsTo(other) ? other : old));
            latest.values().forEach(hero -> rows.add(new Row(roster, hero)));
        });
        Map<WorkerSnapshot, String> rejected = new HashMap<>();
        boolean saved = false;
        for (int from = 0; from < rows.size(); from += SAVE_SIZE) {
            saved = save(run, rows.subList(from, Math.min(from + SAVE_SIZE, rows.size())), saved, rejected);
        }
        return rejected;
    }

    /** If the database rejects rows, this finds them by bisection. Returns whether any row is saved, now or {@code before}. */
    private boolean save(int run, List<Row> rows, boolean before, Map<WorkerSnapshot, String> rejected) {
        try {
            write(run, rows);
            return true;
        } catch (StoreException e) {
            String reason = rejection(e);
            if (reason == null || (!before && rejected.size() >= MAX_REJECTED)) {
                throw e;
            }
            if (rows.size() > 1) {
                // Not the first and the second half, so that the first rows that are tried alone come from everywhere
                return save(run, everySecond(rows, 1), save(run, everySecond(rows, 0), before, rejected), rejected);
            }
            if (rejected.isEmpty()) {
                write(run, List.of()); // fails if the reason is no row, such as a missing table
            }
            rejected.put(rows.get(0).hero(), reason);
            return before;
        }
    }

    private static List<Row> everySecond(List<Row> rows, int first) {
        return IntStream.range(0, rows.size())
                .filter(index -> index % 2 == first)
                .mapToObj(rows::get)
                .toList();
    }

    private void write(int run, List<Row> rows) {
        List<@Nullable Object[]> columns = rows.stream()
                .map(row -> table.row(row.roster(), run, row.hero()))
                .toList();
        write(jdbc -> {
            dialect.save(jdbc, table, columns);
            return columns;
        });
    }

    /**
     * Builds a roster. The present state of a hero follows from its row and from the runs of the cluster since then: turns that were due
     * while the cluster ran are replayed, and the time of an outage is added to deadlines.
     *
     * @param resumes whether turns that were due before the last sign of life of the present run are replayed as well
     */
    HeroRoster load(int roster, long now, boolean resumes) {
        List<Stored> heroes = load(roster, now);
        Map<Integer, List<WorkerSnapshot>> living = heroes.stream()
                .filter(stored -> stored.hero().lives())
                .collect(Collectors.groupingBy(Stored::run, Collectors.mapping(Stored::hero, Collectors.toList())));
        HeroRoster loaded = HeroRoster.stored(states, now * POSITIONS_PER_MILLI);
        heroes.stream()
                .map(Stored::hero)
                .filter(hero -> !hero.lives())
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
     * The heroes that a roster needs: all that live, and those that ended within the last hour. Also those that enlisted after
     * {@code now}, because the clock has gone back since: a new hero of the same name must enlist later than they did.
     */
    List<Stored> load(int roster, long now) {
        List<Stored> heroes = new ArrayList<>();
        int before;
        do {
            before = heroes.size();
            String last = before == 0 ? "" : heroes.get(before - 1).hero().name();
            heroes.addAll(read(jdbc -> jdbc.query(
                    table.select
                            + "WHERE roster = ? AND name > ? AND (ended_at IS NULL OR ended_at >= ? OR enlisted_at >= ?) "
                            + "ORDER BY name LIMIT ?",
                    (row, index) -> new Stored(row.getInt(3), table.read(row)),
                    roster,
                    last,
                    now - LOADED_ENDS_MILLIS,
                    now,
                    LOAD_SIZE)));
        } while (heroes.size() == before + LOAD_SIZE);
        return heroes;
    }

    /** The latest hero of that name, alive or not. */
    Optional<WorkerSnapshot> find(int roster, String name) {
        String select = table.select + "WHERE roster = ? AND name = ?";
        return read(jdbc -> jdbc.query(select, (row, index) -> table.read(row), roster, name)).stream()
                .findFirst();
    }

    /**
     * Ends heroes of a roster that live in the store, but not in the cluster. Their cause is unknown.
     *
     * @param living the names of the heroes that live in the cluster, and when they enlisted
     * @param enlistedBefore later heroes go on
     */
    void endMissing(int roster, Map<String, Long> living, long enlistedBefore, long endedAt) {
        List<Object[]> ends = read(jdbc -> jdbc.query(
                "SELECT name, enlisted_at FROM heroes WHERE roster = ? AND ended_at IS NULL AND enlisted_at < ?",
                (row, index) -> new Object[] {endedAt, roster, row.getString(1), row.getLong(2)},
                roster,
                enlistedBefore));
        ends.removeIf(end -> Objects.equals(living.get(end[2]), end[3]));
        if (!ends.isEmpty()) {
            write(jdbc -> jdbc.batchUpdate(
                    "UPDATE heroes SET ended_at = ?, ended_by = 'UNKNOWN' "
                            + "WHERE roster = ? AND name = ? AND enlisted_at = ? AND ended_at IS NULL",
                    ends));
        }
    }

    /**
     * Deletes heroes that ended before a time, and the earliest ones if there are more than {@code kept}. Deletes at most 100,000, so that
     * others can write soon.
     *
     * @param recent heroes that ended since then are always kept
     */
    void deleteEnded(long before, int kept, long recent) {
        try {
            write(jdbc -> {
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
            });
        } catch (StoreException e) {
            String reason = rejection(e);
            if (reason == null) {
                throw e;
            }
            log.warn("{} keeps heroes that ended long ago ({}); retrying later", place, reason);
        }
    }
}
