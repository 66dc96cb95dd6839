package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** When calls return, as an application with a store sees it. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class DurableCallsTests {
    private static final String MODE = "--dispatch.store.acknowledge=";
    private static final String TURNS_GO_ON = "--dispatch.workers.counters.await-store=false";
    private static final String NOT_DURABLE = "not durable";
    private static final Counter ASLEEP = new Counter(false, 0, 0);
    private static final Counter BUSY = new Counter(true, 0, 0);

    record Counter(boolean busy, long turns, long updates) {
        Counter updated() {
            return new Counter(busy, turns, updates + 1);
        }
    }

    /** Its workers count their turns. */
    @EnableAutoConfiguration
    static class Application {
        /** What each turn does besides counting. */
        volatile Consumer<Turn> work = turn -> {};

        @Bean
        Worker<Counter> counters() {
            return new Worker<>() {
                @Override
                public Counter turn(Counter counter, Turn turn) {
                    work.accept(turn);
                    return new Counter(counter.busy(), counter.turns() + 1, counter.updates());
                }

                @Override
                public Schedule schedule(Counter counter) {
                    return counter.busy() ? Schedule.every(Duration.ofMillis(100)) : Schedule.never();
                }
            };
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final HikariDataSource pool = dispatch.pool("");
    private final JdbcTemplate sql = new JdbcTemplate(pool);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean isAway;

    /** The store borrows each connection from such a decorator. */
    private final DataSource borrowed = new DelegatingDataSource(pool) {
        @Override
        public Connection getConnection() throws SQLException {
            if (isAway) {
                throw new SQLTransientConnectionException("Connection refused");
            }
            return super.getConnection();
        }
    };

    @TempDir
    Path folder;

    @AfterEach
    void endOutageAndCalls() {
        isAway = false;
        threads.shutdownNow();
    }

    /** The checks share an application, because its start takes most of the time. */
    @ParameterizedTest
    @DatabaseSource
    void callsAndFirstTurnsWaitForTheStore(TestDatabase database) {
        use(database);
        Workers<Counter> counters = start(pool);

        assertRejectedRowFailsOnlyTheCallsForItsName(counters, database);
        assertEachCallIsStored(counters);
        assertFirstTurnSeesItsRowAndTheRowOfAWorkerThatItEnlists(counters);
    }

    @Test
    void callsForAnotherInstanceAreStoredAndStarveNoTurn() {
        use(TestDatabase.POSTGRESQL);
        Workers<Counter> counters = startTwo(pool);

        assertEachCallIsStored(counters);
        assertFloodOfUpdatesStarvesNoTurn(counters);
    }

    private void assertEachCallIsStored(Workers<Counter> counters) {
        for (String name : names("Joe", 8)) {
            counters.enlist(name, ASLEEP);
            assertThat(stored(name)).contains(ASLEEP);
            counters.update(name, Counter::updated);
            assertThat(stored(name)).contains(ASLEEP.updated());
            counters.put(name, ASLEEP);
            assertThat(stored(name)).contains(ASLEEP);
            counters.pause(name);
            assertThat(isStoredAsPaused(name)).isTrue();
            counters.resume(name);
            assertThat(isStoredAsPaused(name)).isFalse();
            counters.terminate(name);
            assertThat(stored(name)).isEmpty();
        }
        counters.enlist(asleep(names("Bob", 200)));
        assertThat(storedNames()).containsAll(names("Bob", 200));
    }

    private void assertFirstTurnSeesItsRowAndTheRowOfAWorkerThatItEnlists(Workers<Counter> counters) {
        Queue<List<Optional<Counter>>> seen = new ConcurrentLinkedQueue<>();
        bean(Application.class).work = turn -> {
            Optional<Counter> own = stored(turn.name());
            String child = "Child of " + turn.name();
            counters.enlist(child, ASLEEP);
            seen.add(List.of(own, stored(child)));
            turn.finish();
        };

        names("Kim", 20).forEach(name -> counters.enlist(name, BUSY));

        await().until(() -> seen.size() == 20);
        assertThat(seen).containsOnly(List.of(Optional.of(BUSY), Optional.of(ASLEEP)));
    }

    @Test
    void onlyTurnThreadCanUpdateOthersAndPauseItsOwnWorker() {
        use(TestDatabase.POSTGRESQL);
        Workers<Counter> counters = start(pool, "--dispatch.workers.counters.limit=1");
        counters.enlist("Total", ASLEEP);
        Queue<Boolean> wasStored = new ConcurrentLinkedQueue<>();
        bean(Application.class).work = turn -> {
            Counter total = counters.update("Total", Counter::updated);
            boolean hasTotal = stored("Total").equals(Optional.of(total));
            counters.pause(turn.name());
            wasStored.add(hasTotal && isStoredAsPaused(turn.name()));
        };

        names("Ada", 10).forEach(name -> counters.enlist(name, BUSY));

        await().until(() -> wasStored.size() == 10);
        assertThat(wasStored).containsOnly(true);
        assertThat(stored("Total")).map(Counter::updates).contains(10L);
    }

    @Test
    void callsAndTurnsGoOnInAnOutageIfTheSettingsAllowIt(CapturedOutput log) {
        use(TestDatabase.POSTGRESQL);
        Workers<Counter> counters = startTwo(borrowed, MODE + "prefer-stored", TURNS_GO_ON);
        assertThat(durableGauge()).isOne();
        assertThat(health("store/outage")).isEqualTo("none");

        isAway = true;
        names("Ada", 8).forEach(name -> counters.enlist(name, BUSY));
        names("Ada", 8).forEach(name -> awaitTurns(counters, name));

        await().untilAsserted(() ->
                assertThat(health("store/outage")).contains(NOT_DURABLE).isSubstringOf(log));
        assertThat(health("store/status")).isEqualTo("AT_RISK");
        assertThat(durableGauge()).isZero();
        assertThat(storedNames()).doesNotContainAnyElementsOf(names("Ada", 8));

        isAway = false;
        await().until(() -> storedNames().containsAll(names("Ada", 8)) && durableGauge() == 1);
        await().until(() -> health("store/status").equals("UP"));
    }

    @Test
    void instanceThatLosesAnotherInAnOutageWaitsForTheDatabaseAndSaysWhy(CapturedOutput log) {
        use(TestDatabase.POSTGRESQL);
        Workers<Counter> counters = startTwo(borrowed);

        isAway = true;
        EngineInternals.crash(dispatch.instance(1));

        await().until(() -> health("cluster/trouble").contains("database"));
        await().untilAsserted(() -> {
            String reason = health("cluster/trouble");
            assertThat(log).contains(reason);
            assertThatThrownBy(() -> counters.enlist("Ada", ASLEEP)).hasMessageContaining(reason);
        });

        isAway = false;
        await().until(() -> health("cluster/trouble").equals("none"));
        assertThat(counters.enlist("Ada", ASLEEP)).isTrue();
    }

    @Test
    void callsAreRefusedInAnOutage() {
        use(TestDatabase.POSTGRESQL);
        Workers<Counter> counters = start(borrowed, TURNS_GO_ON);
        counters.enlist("Ada", ASLEEP);
        counters.enlist("Clock", BUSY);

        isAway = true;
        await().until(() -> !health("store/outage").equals("none"));

        List<Runnable> calls = List.of(
                () -> counters.enlist("Bob", ASLEEP),
                () -> counters.update("Ada", Counter::updated),
                () -> counters.pause("Clock"),
                () -> counters.terminate("Ada"));
        calls.forEach(call -> assertThatThrownBy(call::run).isInstanceOf(WorkersUnavailableException.class));
        awaitTurns(counters, "Clock");
        assertThat(counters.find("Ada")).map(Status::state).contains(ASLEEP);
        assertThat(counters.find("Bob")).isEmpty();

        isAway = false;
        await().until(() -> health("store/outage").equals("none"));
        counters.enlist("Eve", ASLEEP);
        assertThat(storedNames()).containsExactlyInAnyOrder("Ada", "Clock", "Eve");
        assertThat(stored("Ada")).contains(ASLEEP);
    }

    @Test
    void memoryAnswersInAnOutageAndSavesLater() {
        use(TestDatabase.POSTGRESQL);
        Workers<Counter> counters = start(borrowed, MODE + "memory", TURNS_GO_ON);

        isAway = true;
        counters.enlist("Ada", BUSY);
        awaitTurns(counters, "Ada");
        assertThat(stored("Ada")).isEmpty();

        isAway = false;
        await().until(() -> stored("Ada").isPresent());
    }

    @Test
    void changesAfterACommitAreNotRefusedInAnOutage() {
        use(TestDatabase.POSTGRESQL);
        Workers<Counter> counters = start(borrowed);
        DataSource other = dispatch.pool(dispatch.memoryDatabase());

        isAway = true;
        await().until(() -> !health("store/outage").equals("none"));
        inTransaction(other, () -> {
            afterCompletion(() -> counters.onCommit().enlist("Deferred", ASLEEP));
            afterCompletion(() -> counters.enlist("Listener", ASLEEP));
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    counters.enlist("Synchronization", ASLEEP);
                }
            });
        });
        assertThatThrownBy(() -> counters.enlist("Later", ASLEEP)).isInstanceOf(WorkersUnavailableException.class);

        isAway = false;
        await().untilAsserted(() ->
                assertThat(storedNames()).containsExactlyInAnyOrder("Deferred", "Listener", "Synchronization"));
    }

    /** What a transaction of the application holds, and the store needs. */
    enum Bottleneck {
        WRITE_LOCK_OF_SQLITE,
        LAST_CONNECTION
    }

    @ParameterizedTest
    @EnumSource
    void listenerThatBlocksTheStoreGetsItsChangesMade(Bottleneck bottleneck) {
        DataSource database = with(bottleneck);
        Workers<Counter> counters = start(database);

        inTransaction(
                database, () -> afterCompletion(() -> names("Ada", 5).forEach(name -> counters.enlist(name, ASLEEP))));

        await().until(() -> storedNames().size() == 5 && durableGauge() == 1);
        counters.enlist("Bob", ASLEEP);
        assertThat(stored("Bob")).isPresent();
    }

    private DataSource with(Bottleneck bottleneck) {
        if (bottleneck == Bottleneck.WRITE_LOCK_OF_SQLITE) {
            use(TestDatabase.SQLITE);
            return pool;
        }
        use(TestDatabase.POSTGRESQL);
        pool.setMaximumPoolSize(1);
        return borrowed;
    }

    /** Runs an action in the phase of a {@code @TransactionalEventListener}. */
    private static void afterCompletion(Runnable action) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                action.run();
            }
        });
    }

    private static void inTransaction(DataSource database, Runnable calls) {
        new TransactionTemplate(new JdbcTransactionManager(database)).executeWithoutResult(status -> {
            new JdbcTemplate(database).execute("CREATE TABLE orders (id INT)");
            calls.run();
        });
    }

    private void assertRejectedRowFailsOnlyTheCallsForItsName(Workers<Counter> counters, TestDatabase database) {
        sql.execute(
                database == TestDatabase.SQLITE
                        ? "CREATE TRIGGER picky BEFORE INSERT ON dispatch_workers WHEN NEW.name = 'Bob' BEGIN SELECT RAISE(ABORT, 'picky'); END"
                        : "ALTER TABLE dispatch_workers ADD CONSTRAINT picky CHECK (name <> 'Bob')");

        // So many that some share a partition with Bob
        Future<Long> meanwhile = threads.submit(() -> counters.enlist(asleep(names("Ada", 300))));
        assertThatThrownBy(() -> counters.enlist("Bob", ASLEEP))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("Bob");
        counters.enlist(asleep(names("Eve", 300)));

        assertThat(meanwhile).succeedsWithin(PatientWaits.LIMIT).isEqualTo(300L);
        assertThat(storedNames()).hasSize(600).doesNotContain("Bob");
        assertThatThrownBy(() -> counters.put("Bob", ASLEEP.updated())).isInstanceOf(WorkersUnavailableException.class);
    }

    private void assertFloodOfUpdatesStarvesNoTurn(Workers<Counter> counters) {
        counters.enlist("Ada", BUSY);
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicLong updates = new AtomicLong();
        List<Future<?>> callers = new ArrayList<>();
        for (int caller = 0; caller < 8; caller++) {
            Workers<Counter> own = counters(dispatch.instance(caller % 2));
            callers.add(threads.submit(() -> {
                while (!isOver.get()) {
                    own.update("Ada", Counter::updated);
                    updates.incrementAndGet();
                }
            }));
        }

        try {
            await().until(() -> updates.get() > 20);
            for (int round = 0; round < 10; round++) {
                awaitTurns(counters, "Ada");
            }
        } finally {
            isOver.set(true);
        }

        callers.forEach(caller -> assertThat(caller).succeedsWithin(PatientWaits.LIMIT));
        assertThat(stored("Ada")).map(Counter::updates).contains(updates.get());
    }

    private void use(TestDatabase database) {
        pool.setJdbcUrl(database.createAsRecommended(folder));
    }

    private Workers<Counter> start(DataSource database, String... arguments) {
        return counters(dispatch.application(Application.class)
                .storingIn(database)
                .properties("logging.level.dev.dispatch=warn")
                .run(arguments));
    }

    /** Returns the workers of the first instance, when the second has taken its share. */
    private Workers<Counter> startTwo(DataSource database, String... arguments) {
        Workers<Counter> counters = start(database, arguments);
        start(database, arguments);
        counters.enlist(asleep(names("Probe", 50)));
        await().until(() -> counters.stream().map(Status::instance).distinct().count() == 2);
        return counters;
    }

    private static Workers<Counter> counters(ConfigurableApplicationContext instance) {
        return workers(instance, "counters");
    }

    private <T> T bean(Class<T> type) {
        return dispatch.instance(0).getBean(type);
    }

    private double durableGauge() {
        return bean(MeterRegistry.class).get("dispatch.store.durable").gauge().value();
    }

    private String health(String detail) {
        HealthIndicator indicator = dispatch.instance(0).getBean("dispatchHealthIndicator", HealthIndicator.class);
        return JsonMapper.shared()
                .valueToTree(indicator.health())
                .requiredAt("/details/" + detail)
                .asString();
    }

    private static void awaitTurns(Workers<Counter> counters, String name) {
        long before = counters.find(name).orElseThrow().state().turns();
        await().until(() -> counters.find(name).orElseThrow().state().turns() >= before + 2);
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> prefix + " " + number)
                .toList();
    }

    private static Map<String, Counter> asleep(List<String> names) {
        return names.stream().collect(Collectors.toMap(name -> name, name -> ASLEEP));
    }

    private Optional<Counter> stored(String name) {
        return sql
                .queryForList(
                        "SELECT state FROM dispatch_workers WHERE name = ? AND ended_at IS NULL", String.class, name)
                .stream()
                .findAny()
                .map(state -> JsonMapper.shared().readValue(state, Counter.class));
    }

    private boolean isStoredAsPaused(String name) {
        return Boolean.TRUE.equals(
                sql.queryForObject("SELECT paused FROM dispatch_workers WHERE name = ?", Boolean.class, name));
    }

    private List<@Nullable String> storedNames() {
        return sql.queryForList("SELECT name FROM dispatch_workers WHERE ended_at IS NULL", String.class);
    }
}
