package dev.dispatch.center.store;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.hook.StoreImport;
import dev.dispatch.settings.ProcessShutdown;
import dev.dispatch.settings.StartRefusedException;
import java.lang.annotation.Target;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the heroes that earlier versions have stored in tables of their own, and refuses a store that is not this
 * cluster's. It never writes to those tables, so an earlier version can still start with the heroes as it left them.
 *
 * <p>The transaction of the import also copies the table {@code runs} to {@code imported_runs}. That copy is the marker
 * which prevents a second import. If the two tables differ later, an earlier version has run again.
 */
final class HeroImport implements StoreImport<Superhero> {
    private static final String MARKER = "imported_runs";
    private static final String CREATE_MARKER = "CREATE TABLE " + MARKER + " AS SELECT * FROM runs";

    private static final List<String> FORMER_TABLES = List.of("heroes", "runs", "cluster", "flyway_schema_history");
    private static final int FORMER_SCHEMA = 1;

    /** An earlier version counts as stopped after this time without a heartbeat. A stop leaves no other trace. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private static final Logger log = LoggerFactory.getLogger(HeroImport.class);

    private final String cluster;
    private final InstantSource clock;
    private final Consumer<StartRefusedException> lateRefusals;

    /** Whether this center has found a store with nothing left to import. */
    private volatile boolean hasAcceptedStore;

    /** {@code lateRefusals} ends a center that has started while its store was away, and then finds it unusable. */
    HeroImport(String cluster, InstantSource clock, Consumer<StartRefusedException> lateRefusals) {
        this.lateRefusals = lateRefusals;
        this.cluster = cluster;
        this.clock = clock;
    }

    @Override
    public String kind() {
        return "heroes";
    }

    @Override
    public boolean check(Store store) {
        try {
            return hasWork(store);
        } catch (StartRefusedException e) {
            if (!hasAcceptedStore) { // else the heroes in memory would be lost
                lateRefusals.accept(e);
            }
            throw e;
        }
    }

    private boolean hasWork(Store store) {
        requireOwnStore(store);
        if (isImportDue(store)) {
            awaitStopOfEarlierVersion(store);
            return true;
        }
        hasAcceptedStore = true;
        return !HeroesView.isCurrent(store);
    }

    @Override
    public void run(Store store, Target<Superhero> target) {
        if (isImportDue(store)) {
            importHeroes(store, target);
        }
        if (!HeroesView.isCurrent(store)) {
            HeroesView.replace(store);
        }
    }

    private void importHeroes(Store store, Target<Superhero> target) {
        if (isUsedByThisVersion(store)) {
            throw new StartRefusedException(
                    ("%s has two sets of heroes, because an earlier version of Dispatch has run after this one; stop all centers, back up the store, and choose."
                                    + " To keep the heroes of the earlier version, run \"%2$s; DELETE FROM dispatch_workers\"."
                                    + " To keep those of this version, run \"%2$s; %3$s\"")
                            .formatted(store.place(), "DROP TABLE IF EXISTS " + MARKER, CREATE_MARKER));
        }
        log.info("Importing the heroes of an earlier version from {}", store.place());
        store.jdbc().execute(CREATE_MARKER);
        List<Run> runs = Run.readAll(store.jdbc(), MARKER);
        long count = new FormerHeroes(store.jdbc(), runs).copyTo(target);
        requireSameRuns(store, runs); // PostgreSQL lets an earlier version start meanwhile
        log.info("Imported {} living and ended heroes", count);
    }

    private boolean isImportDue(Store store) {
        // A running center must go on saving, even if somebody has started an earlier version beside it
        if (!hasFormerTables(store) || (hasAcceptedStore && isUsedByThisVersion(store))) {
            return false;
        }
        return !store.tables().contains(MARKER)
                || !Run.readAll(store.jdbc(), MARKER).equals(Run.readAll(store.jdbc(), "runs"));
    }

    private boolean isUsedByThisVersion(Store store) {
        List<String> tables = store.tables();
        return tables.contains(MARKER)
                || (tables.contains("dispatch_workers")
                        && !store.jdbc()
                                .queryForList("SELECT 1 FROM dispatch_workers WHERE kind = ? LIMIT 1", kind())
                                .isEmpty());
    }

    private boolean hasFormerTables(Store store) {
        if (store.tables().containsAll(FORMER_TABLES)) {
            return true;
        }
        // A schema that somebody has created since may come first on the search path
        String onPath =
                "SELECT table_name FROM information_schema.tables WHERE table_schema = ANY (current_schemas(false))";
        return store.isPostgresql()
                && store.jdbc().queryForList(onPath, String.class).containsAll(FORMER_TABLES)
                && clustersIn(store, "cluster").contains(cluster);
    }

    private void awaitStopOfEarlierVersion(Store store) {
        List<Run> runs = Run.readAll(store.jdbc(), "runs");
        long lastAliveAt = runs.isEmpty() ? 0 : runs.getLast().lastAliveAt();
        while (Math.abs(clock.millis() - lastAliveAt) <= SILENCE.toMillis()) {
            ProcessShutdown.refuseStartIfInProgress();
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            requireSameRuns(store, runs);
        }
    }

    private static void requireSameRuns(Store store, List<Run> runs) {
        if (!Run.readAll(store.jdbc(), "runs").equals(runs)) {
            throw new StartRefusedException(
                    "A version of Dispatch with another protocol uses %s; stop all centers of that version first (on Kubernetes, scale to 0)"
                            .formatted(store.place()));
        }
    }

    private void requireOwnStore(Store store) {
        List<String> tables = store.tables();
        List<String> owners = List.of();
        if (tables.containsAll(FORMER_TABLES)) {
            requireKnownSchema(store);
            owners = clustersIn(store, "cluster");
        } else if (tables.contains("dispatch_cluster")) {
            owners = clustersIn(store, "dispatch_cluster");
        } else if (!tables.isEmpty() && !tables.contains("dispatch_workers")) {
            throw refusal(store, "has the tables of another program;");
        }
        if (!owners.isEmpty() && !owners.contains(cluster)) {
            throw refusal(
                    store,
                    "belongs to the cluster %s, and DISPATCH_CLUSTER_NAME is %s;".formatted(owners.get(0), cluster));
        }
    }

    private static void requireKnownSchema(Store store) {
        String select = "SELECT coalesce(max(CAST(version AS INTEGER)), 0) FROM flyway_schema_history WHERE success";
        int version = Objects.requireNonNull(store.jdbc().queryForObject(select, Integer.class));
        if (version > FORMER_SCHEMA) {
            throw refusal(
                    store,
                    "was written by a newer version of Dispatch (schema %d, this one knows %d); start that version, or"
                            .formatted(version, FORMER_SCHEMA));
        }
    }

    private static List<String> clustersIn(Store store, String table) {
        return store.jdbc().query("SELECT name FROM " + table, (row, index) -> row.getString(1));
    }

    private static StartRefusedException refusal(Store store, String reason) {
        return new StartRefusedException(
                "%s %s set DISPATCH_STORE_FILE or DISPATCH_STORE_URL to another one".formatted(store.place(), reason));
    }
}
