package dev.dispatch.engine.store;

import static dev.dispatch.engine.store.WorkerRow.TABLE;

import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Dialect;
import dev.dispatch.engine.sql.Schema;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.engine.sql.TableNames;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/** Finds the version of an application's tables, and upgrades them. Both can throw a {@link StoreException}. */
final class WorkerSchema {
    private static final String HISTORY = "dispatch_history";

    /** A script, and the tables that show that it has run. */
    private record Script(String name, List<String> tables) {}

    private static final List<String> FIRST_TABLES =
            List.of(TABLE, "dispatch_cluster", "dispatch_instances", "dispatch_outbox");
    private static final Script FENCED_SAVES = new Script("fenced_saves", List.of("dispatch_marks", "dispatch_views"));

    private static final List<Script> SCRIPTS = List.of(new Script("workers", FIRST_TABLES), FENCED_SAVES);

    /** PostgreSQL and SQLite were supported one version earlier. */
    private static final List<Script> OLDER_SCRIPTS = List.of(
            new Script("workers", List.of(TABLE)),
            new Script("schedules_and_exact_states", FIRST_TABLES),
            FENCED_SAVES);

    /** All tables but the history. */
    static final List<String> TABLES =
            SCRIPTS.stream().flatMap(script -> script.tables().stream()).toList();

    private final Database database;
    private boolean runsScripts = true;

    WorkerSchema(Database database) {
        this.database = database;
    }

    static TableNames names(String cluster) {
        List<String> all = Stream.concat(TABLES.stream(), Stream.of(HISTORY)).toList();
        return new TableNames(all, List.of(TABLE), "dispatch_cluster", cluster);
    }

    /** Has {@link #upgradeFrom} refuse missing or outdated tables, instead of running scripts. */
    void leaveAlone() {
        runsScripts = false;
    }

    /** How many scripts have run. */
    int version() {
        return database.query(this::version);
    }

    /** By the tables: a team that runs the scripts writes no history, and somebody may have dropped a table and left its history. */
    private int version(JdbcTemplate jdbc) {
        List<String> tables = database.tables(jdbc);
        if (tables.contains(HISTORY)) {
            schema().version(database, jdbc); // refuses a newer one
        }
        return (int) scripts().stream()
                .takeWhile(script -> tables.containsAll(script.tables()))
                .count();
    }

    /** Refuses tables that this user may not read. A team that runs a script can forget the rights to its new tables. */
    void requireAccess() {
        String select = "SELECT 1 FROM " + String.join(", ", TABLES) + " WHERE 1 = 0";
        var unused = database.query(jdbc -> jdbc.queryForList(select));
    }

    /** Runs the scripts after a version, if there are any. */
    void upgradeFrom(int version) {
        if (version == scripts().size()) {
            return;
        }
        if (!runsScripts) {
            throw new StoreException(refusal(version, "dispatch.store.initialize-schema is false"), true);
        }
        try {
            schema().upgrade(database, this::version, !isInUse());
        } catch (StoreException e) {
            if (e.getCause() instanceof SQLException cause
                    && Dialect.DENIED.equals(database.dialect().remedy(cause))) {
                String reason = "this user may not create them (%s)".formatted(Dialect.message(cause));
                throw new StoreException(refusal(version, reason), true, cause);
            }
            throw e;
        }
    }

    /**
     * Whether instances of an earlier version may be running, as in a rolling deploy. They read the history after each failure, and would stop
     * saving if it had a newer script. The member list keeps the versions apart.
     */
    private boolean isInUse() {
        return database.query(jdbc -> database.tables(jdbc).contains("dispatch_instances")
                && !jdbc.queryForList("SELECT process FROM dispatch_instances").isEmpty());
    }

    private String refusal(int version, String reason) {
        String scripts = String.join(" and ", schema().after(version, database.dialect()));
        return "%s has %s tables of Dispatch, and %s; run %s, which the jar of Dispatch contains"
                .formatted(database.place, version == 0 ? "missing" : "outdated", reason, scripts);
    }

    private List<Script> scripts() {
        Dialect dialect = database.dialect();
        return dialect == Dialect.POSTGRESQL || dialect == Dialect.SQLITE ? OLDER_SCRIPTS : SCRIPTS;
    }

    private Schema schema() {
        return new Schema(
                "workers", HISTORY, scripts().stream().map(Script::name).toList());
    }
}
