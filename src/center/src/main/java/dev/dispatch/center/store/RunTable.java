package dev.dispatch.center.store;

import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.StoreException;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/** The runs of the cluster; see {@link Run}. Every method can throw a {@link StoreException}. */
final class RunTable {
    /** A cluster counts as stopped if no center has reported for longer. */
    private static final long ALIVE_MILLIS = 10_000;

    private static final RecordColumns RULES = new RecordColumns(TurnRules.class);
    private static final String COLUMNS =
            "number, started_at, last_alive_at, shift_millis, partitions, " + String.join(", ", RULES.names());

    private final Database database;

    RunTable(Database database) {
        this.database = database;
    }

    /**
     * Checks that {@link #open} would accept this center. Changes nothing.
     *
     * @throws StoreException permanent if {@code open} would refuse the center, or if the file is damaged
     */
    void check(TurnRules rules, int partitions, boolean acceptRules) {
        database.requireUndamaged(null);
        List<Run> runs = all();
        if (runs.isEmpty()) {
            return;
        }
        Run latest = runs.get(runs.size() - 1);
        requireCompatible(latest, rules, partitions, acceptRules);
        // Only a real write finds a full disk, and SQLite skips an update that changes nothing
        String move = "UPDATE runs SET last_alive_at = last_alive_at + ? WHERE number = ?";
        database.write(jdbc -> jdbc.update(move, 1, latest.number()) + jdbc.update(move, -1, latest.number()));
    }

    /**
     * Joins the latest run if a center was alive in it within the last 10 s, else starts a new one. All centers of a
     * cold start get the same run.
     *
     * @param clock read after the lock is acquired: the wait for it can be longer than a silent cluster counts as alive
     * @param rules those of this center
     * @param partitions how many rosters the cluster has
     * @param resume whether time stood still while no center was up, so that deadlines move by that time; if not, they
     *     move only back with a clock that went back
     * @param acceptRules whether the rules may differ from those of the latest run; a new run starts then
     * @throws StoreException permanent if the rules differ and are not accepted, or if the number of rosters differs
     */
    Run open(LongSupplier clock, TurnRules rules, int partitions, boolean resume, boolean acceptRules) {
        return database.write(jdbc -> {
            // Other centers that open a run wait here for the end of this transaction
            jdbc.update("UPDATE cluster SET name = name");
            long now = clock.getAsLong();
            List<Run> runs = all(jdbc);
            if (runs.isEmpty()) {
                return insert(jdbc, new Run(1, now, now, 0, partitions, rules));
            }
            Run latest = runs.get(runs.size() - 1);
            requireCompatible(latest, rules, partitions, acceptRules);
            long outage = now - latest.lastAliveAt();
            if (differences(rules, latest).isEmpty() && Math.abs(outage) <= ALIVE_MILLIS) {
                // before a center that waits for the store begins another run
                recordHeartbeat(jdbc, latest.number(), now);
                return latest;
            }
            long shift = rules.roundDown(resume ? outage : Math.min(0, outage));
            return insert(jdbc, new Run(latest.number() + 1, now, now, shift, partitions, rules));
        });
    }

    private void requireCompatible(Run latest, TurnRules rules, int partitions, boolean acceptRules) {
        String differences = differences(rules, latest);
        if (!differences.isEmpty() && !acceptRules) {
            throw new StoreException(
                    "%s, but the heroes in %s have lived by other rules; set them back, or set DISPATCH_STORE_ACCEPT_RULES=true to go on by the new ones"
                            .formatted(differences, database.place),
                    true);
        }
        if (latest.partitions() != partitions) {
            throw new StoreException(
                    "%s has %d rosters, but this version needs %d; start the version that wrote it"
                            .formatted(database.place, latest.partitions(), partitions),
                    true);
        }
    }

    private static String differences(TurnRules rules, Run run) {
        return RULES.differences("DISPATCH_HERO", rules, run.rules());
    }

    private Run insert(JdbcTemplate jdbc, Run run) {
        Object[] values = Stream.concat(
                        Stream.of(
                                run.number(), run.startedAt(), run.lastAliveAt(), run.shiftMillis(), run.partitions()),
                        RULES.values(run.rules()))
                .toArray();
        String marks = String.join(", ", Collections.nCopies(values.length, "?"));
        jdbc.update("INSERT INTO runs (" + COLUMNS + ") VALUES (" + marks + ") ON CONFLICT DO NOTHING", values);
        return run;
    }

    /** Adds the runs that are missing. Several centers may do so at once. */
    void restore(List<Run> runs) {
        database.write(jdbc -> runs.stream().map(run -> insert(jdbc, run)).toList());
    }

    /** All runs, oldest first. */
    List<Run> all() {
        return database.read(this::all);
    }

    private List<Run> all(JdbcTemplate jdbc) {
        return jdbc.query(
                "SELECT " + COLUMNS + " FROM runs ORDER BY number",
                (row, index) -> new Run(
                        row.getInt(1), row.getLong(2), row.getLong(3), row.getLong(4), row.getInt(5), (TurnRules)
                                RULES.read(row, 6)));
    }

    /** Reports that the cluster is up. An earlier time than the reported one changes nothing. */
    void recordHeartbeat(int run, long now) {
        database.write(jdbc -> recordHeartbeat(jdbc, run, now));
    }

    private static int recordHeartbeat(JdbcTemplate jdbc, int run, long now) {
        return jdbc.update("UPDATE runs SET last_alive_at = ? WHERE number = ? AND last_alive_at < ?", now, run, now);
    }
}
