package dev.dispatch.center.store;

import static dev.dispatch.center.cluster.CenterConfiguration.PROTOCOL;

import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.settings.ProcessShutdown;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.StoreException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/** The runs of the cluster; see {@link Run}. Every method can throw a {@link StoreException}. */
final class RunTable {
    /** A cluster counts as stopped if no center has reported for longer. */
    private static final long ALIVE_MILLIS = 10_000;

    /**
     * The column {@code partitions} holds the protocol times this factor, plus the number of rosters. So a center that
     * knows nothing of protocols in the store refuses the run too, instead of saving beside its centers.
     */
    private static final int PROTOCOL_FACTOR = 1_000;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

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
     * Waits until the centers of another protocol count as stopped, which is 10 s after their last heartbeat. A
     * graceful stop leaves no other trace in the store.
     *
     * @throws StoreException permanent if these centers write a heartbeat meanwhile
     */
    void awaitEndOfOtherProtocol(LongSupplier clock) {
        List<Run> first = all();
        for (List<Run> runs = first; !runs.isEmpty(); runs = all()) {
            Run latest = runs.get(runs.size() - 1);
            if (latest.protocol() == PROTOCOL || !isAlive(latest, clock.getAsLong())) {
                return;
            }
            if (!runs.equals(first)) {
                throw usedByOtherProtocol();
            }
            ProcessShutdown.refuseStartIfInProgress();
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static boolean isAlive(Run run, long now) {
        return Math.abs(now - run.lastAliveAt()) <= ALIVE_MILLIS;
    }

    private StoreException usedByOtherProtocol() {
        return new StoreException(
                "A version of Dispatch with another protocol uses %s; stop all centers of that version first (on Kubernetes, scale to 0)"
                        .formatted(database.place),
                true);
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
     * @throws StoreException permanent if the rules differ and are not accepted, if the number of rosters differs, or
     *     if centers of another protocol are alive
     */
    Run open(LongSupplier clock, TurnRules rules, int partitions, boolean resume, boolean acceptRules) {
        return database.write(jdbc -> {
            // Other centers that open a run wait here for the end of this transaction
            jdbc.update("UPDATE cluster SET name = name");
            long now = clock.getAsLong();
            List<Run> runs = all(jdbc);
            if (runs.isEmpty()) {
                return insert(jdbc, new Run(1, now, now, 0, partitions, PROTOCOL, rules));
            }
            Run latest = runs.get(runs.size() - 1);
            requireCompatible(latest, rules, partitions, acceptRules);
            if (latest.protocol() != PROTOCOL && isAlive(latest, now)) {
                throw usedByOtherProtocol();
            }
            if (differences(rules, latest).isEmpty() && isAlive(latest, now)) {
                // before a center that waits for the store begins another run
                recordHeartbeat(jdbc, latest.number(), now);
                return latest;
            }
            long outage = now - latest.lastAliveAt();
            long shift = rules.roundDown(resume ? outage : Math.min(0, outage));
            return insert(jdbc, new Run(latest.number() + 1, now, now, shift, partitions, PROTOCOL, rules));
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
                                run.number(),
                                run.startedAt(),
                                run.lastAliveAt(),
                                run.shiftMillis(),
                                run.protocol() * PROTOCOL_FACTOR + run.partitions()),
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
                        row.getInt(1),
                        row.getLong(2),
                        row.getLong(3),
                        row.getLong(4),
                        row.getInt(5) % PROTOCOL_FACTOR,
                        row.getInt(5) / PROTOCOL_FACTOR,
                        (TurnRules) RULES.read(row, 6)));
    }

    /** Reports that the cluster is up. An earlier time than the reported one changes nothing. */
    void recordHeartbeat(int run, long now) {
        database.write(jdbc -> recordHeartbeat(jdbc, run, now));
    }

    private static int recordHeartbeat(JdbcTemplate jdbc, int run, long now) {
        return jdbc.update("UPDATE runs SET last_alive_at = ? WHERE number = ? AND last_alive_at < ?", now, run, now);
    }
}
