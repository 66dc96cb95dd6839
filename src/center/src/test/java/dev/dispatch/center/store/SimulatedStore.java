package dev.dispatch.center.store;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.registry.SimulatedRegistry;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.metrics.Meters;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.dialect.Dialects;
import dev.dispatch.grid.store.StoreStatus;
import dev.dispatch.grid.store.StoreTable.Row;
import dev.dispatch.testing.TestSettings;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.util.ErrorHandler;

/**
 * The real tables and statements in an SQLite database in memory, for the simulator. Each thread has one, which its
 * simulations share.
 */
public final class SimulatedStore {
    private static final CenterProperties RESUMING = TestSettings.of(CenterProperties.class);
    private static final CenterProperties CATCHING_UP =
            TestSettings.of(CenterProperties.class, "dispatch.store.after-outage=catch-up");

    private static final ThreadLocal<SimulatedStore> STORE = ThreadLocal.withInitial(SimulatedStore::new);

    private final DataSource source = new SingleConnectionDataSource("jdbc:sqlite::memory:", true);
    private final JdbcTemplate jdbc = new JdbcTemplate(source);
    private final HeroDatabase database = new HeroDatabase(source, Dialects.SQLITE, "memory", "dispatch");

    /** What is between a center and the database. It may wait, and throw exceptions. */
    public interface Connection {
        /** Runs a transaction, perhaps later, which saves these heroes. */
        <T> T write(Supplier<T> transaction, Map<Integer, List<WorkerSnapshot>> heroes);

        HeroRoster read(int roster, Supplier<HeroRoster> transaction);
    }

    /** What one center does with its store: the product's classes. */
    public final class Center {
        private final StoreStatus status = new StoreStatus(Meters.NONE);
        private final WriteBehindLoop loop;

        /** Stands still: only {@link #beat} makes a heartbeat due. */
        private long nanoTime;

        private Map<Integer, List<WorkerSnapshot>> saved = Map.of();

        public Center(
                Connection connection,
                HazelcastInstance hazelcast,
                SimulatedRegistry registry,
                InstantSource clock,
                TurnRules rules,
                boolean resumes,
                ErrorHandler failures) {
            Database remote = new Database(source, Dialects.SQLITE, "memory", HeroDatabase.names("dispatch")) {
                @Override
                public <T> T write(Function<JdbcTemplate, T> statements) {
                    return connection.write(() -> super.write(statements), saved);
                }
            };
            HeroDatabase own = new HeroDatabase(remote, "dispatch") {
                @Override
                Map<Row, String> save(int number, Map<RosterId, List<WorkerSnapshot>> heroes) {
                    saved = new TreeMap<>();
                    heroes.forEach((roster, states) -> saved.put(roster.key(), states));
                    try {
                        return super.save(number, heroes);
                    } finally {
                        saved = Map.of();
                    }
                }

                @Override
                HeroRoster load(int roster, long now, boolean resumed) {
                    return connection.read(roster, () -> super.load(roster, now, resumed));
                }
            };
            Rosters rosters = registry.rosters();
            Instances centers = registry.centers();
            CenterProperties settings = resumes ? RESUMING : CATCHING_UP;
            HeroTable table = new HeroTable(hazelcast, rosters, centers, own, rules, clock, settings, event -> {}) {
                @Override
                void forEach(Set<RosterId> ids, Consumer<RosterId> action) {
                    new TreeSet<>(ids).forEach(action); // threads of its own would not be simulated
                }
            };
            loop = new WriteBehindLoop(table, rosters, false, () -> true, status, failures, clock, () -> nanoTime);
            loop.serve(Map.of(HeroDatabase.KIND, rosters));
        }

        /** Loads missing rosters and saves changes until there are no more. Returns the pause until the next call. */
        public long loadAndSave() {
            long pause;
            do {
                pause = loop.step(false);
            } while (pause == 0);
            return pause;
        }

        /** Why the store fails; null if it answers. */
        public @Nullable String failure() {
            return status.failure();
        }

        /** Has the next call report that the cluster is alive. */
        public void beat() {
            nanoTime += TimeUnit.SECONDS.toNanos(1);
        }
    }

    private SimulatedStore() {
        database.migrate();
    }

    /** The database of this thread, without heroes and runs. */
    public static SimulatedStore empty() {
        SimulatedStore store = STORE.get();
        store.jdbc.execute("DROP TRIGGER IF EXISTS fault");
        store.jdbc.update("DELETE FROM heroes");
        store.jdbc.update("DELETE FROM runs");
        return store;
    }

    /** By how much the deadlines of a hero have moved that enlisted in this run. */
    public long shiftSince(int run) {
        return database.runs().all().stream()
                .filter(each -> each.number() > run)
                .mapToLong(Run::shiftMillis)
                .sum();
    }

    public HeroRoster load(int roster, long now, boolean resumes) {
        return database.load(roster, now, resumes);
    }

    /** All rows of a roster by name. */
    public Map<String, WorkerSnapshot> rows(int roster) {
        Map<String, WorkerSnapshot> rows = new TreeMap<>();
        database.load(roster, 0).forEach(stored -> rows.put(stored.hero().name(), stored.hero()));
        return rows;
    }

    /** Plants a fault: a new state of a hero replaces its row if this condition holds. */
    public void replaceRowsIf(String condition) {
        jdbc.execute("CREATE TRIGGER fault BEFORE INSERT ON heroes BEGIN "
                + "DELETE FROM heroes WHERE roster = NEW.roster AND name = NEW.name AND " + condition + "; END");
    }
}
