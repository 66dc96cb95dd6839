package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.functional.transactions.TransactionRecipeTests.Entry;
import dev.dispatch.functional.transactions.TransactionRecipeTests.Journals;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.hibernate.dialect.H2Dialect;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Listeners call {@code onCommit()} after a transaction of SQLite, whose driver has taken the write lock again. With
 * {@code acknowledge=stored}, a call that blocks the store throws.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqliteListenerTests {

    record Event(TransactionPhase phase, Runnable reaction) {}

    @EnableTransactionManagement(proxyTargetClass = true)
    static class Listeners {
        @TransactionalEventListener(condition = "#root.args[0].phase().name() == 'AFTER_COMMIT'")
        public void afterCommit(Event event) {
            event.reaction().run();
        }

        @TransactionalEventListener(
                phase = TransactionPhase.AFTER_ROLLBACK,
                condition = "#root.args[0].phase().name() == 'AFTER_ROLLBACK'")
        public void afterRollback(Event event) {
            event.reaction().run();
        }

        @TransactionalEventListener(
                phase = TransactionPhase.AFTER_COMPLETION,
                condition = "#root.args[0].phase().name() == 'AFTER_COMPLETION'")
        public void afterCompletion(Event event) {
            event.reaction().run();
        }

        @TransactionalEventListener(
                phase = TransactionPhase.BEFORE_COMMIT,
                condition = "#root.args[0].phase().name() == 'BEFORE_COMMIT'")
        public void beforeCommit(Event event) {
            event.reaction().run();
        }
    }

    /** An instance with a database of its own. */
    private final class Shop {
        final HikariDataSource pool;
        final JdbcTemplate sql;
        final ConfigurableApplicationContext instance;
        final Workers<String> journals;

        Shop(Path folder, int poolSize) {
            pool = dispatch.pool(TestDatabase.SQLITE.createAsRecommended(folder));
            pool.setMaximumPoolSize(poolSize);
            sql = new JdbcTemplate(pool);
            sql.execute("CREATE TABLE orders (name TEXT)");
            instance = ItemApplication.in(dispatch)
                    .apart()
                    .storingIn(pool)
                    .sources(Journals.class, Listeners.class)
                    .run("--dispatch.store.acknowledge=stored");
            journals = workers(instance, "journals");
        }

        /** Inserts an order in a transaction, which rolls back if the listener is for a rollback. */
        void order(PlatformTransactionManager manager, String name, TransactionPhase phase, Runnable listener) {
            new TransactionTemplate(manager).executeWithoutResult(status -> {
                insert(name);
                instance.publishEvent(new Event(phase, listener));
                if (phase == TransactionPhase.AFTER_ROLLBACK) {
                    status.setRollbackOnly();
                }
            });
        }

        void insert(String name) {
            sql.update("INSERT INTO orders VALUES (?)", name);
        }

        int orders(String name) {
            return sql.queryForList("SELECT name FROM orders WHERE name = ?", name)
                    .size();
        }

        String journal(String name) {
            return journals.find(name).map(Status::state).orElse("no worker");
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private Shop shop;
    private List<PlatformTransactionManager> managers;

    @BeforeAll
    void start(@TempDir Path folder) {
        shop = new Shop(folder, 2);
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(shop.pool);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of());
        // Hibernate itself has no dialect for SQLite. Any dialect serves without entities
        jpa.setJpaPropertyMap(Map.of(
                "hibernate.dialect", H2Dialect.class.getName(), "hibernate.boot.allow_jdbc_metadata_access", false));
        jpa.afterPropertiesSet();
        dispatch.closeLater(jpa::destroy);
        managers = List.of(
                new JdbcTransactionManager(shop.pool),
                new DataSourceTransactionManager(shop.pool),
                new JpaTransactionManager(Objects.requireNonNull(jpa.getObject())));
    }

    /** JUnit deletes the folder before the extension would close the database. */
    @AfterAll
    void stop() {
        dispatch.close();
    }

    @AfterEach
    void springAndThePoolHaveTheirConnectionsBack() throws SQLException {
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(shop.pool.getHikariPoolMXBean().getActiveConnections()).isZero();
        try (Connection first = shop.pool.getConnection();
                Connection second = shop.pool.getConnection()) {
            for (Connection connection : List.of(first, second)) {
                assertThat(connection.getAutoCommit()).isTrue();
                connection.setAutoCommit(false); // fails if a transaction is open, here or on the other connection
                connection.setAutoCommit(true);
            }
        }
    }

    Stream<PlatformTransactionManager> managers() {
        return managers.stream();
    }

    Stream<Arguments> managersAndPhases() {
        return managers()
                .flatMap(manager -> Stream.of(TransactionPhase.values())
                        .filter(phase -> phase != TransactionPhase.BEFORE_COMMIT)
                        .map(phase -> Arguments.of(manager, phase)));
    }

    private static String newName() {
        return UUID.randomUUID().toString();
    }

    @ParameterizedTest
    @MethodSource("managersAndPhases")
    void messageOfAListenerArrives(PlatformTransactionManager manager, TransactionPhase phase) {
        for (int request = 0; request < 5; request++) {
            String name = newName();

            shop.order(manager, name, phase, () -> shop.journals.onCommit().send(name, new Entry("listener ")));

            await().untilAsserted(() -> assertThat(shop.journal(name)).isEqualTo("listener "));
            assertThat(shop.orders(name)).isEqualTo(phase == TransactionPhase.AFTER_ROLLBACK ? 0 : 1);
        }
    }

    @Test
    void listenerSendsAndWritesWhileItReadsAResult() {
        String name = newName();
        shop.insert(name);
        shop.insert(name);

        shop.order(managers.get(0), name, TransactionPhase.AFTER_COMMIT, () -> {
            shop.sql.query("SELECT name FROM orders", row -> {
                if (row.getString(1).equals(name)) {
                    shop.journals.onCommit().send(name, new Entry("row "));
                    shop.insert(name + " done");
                }
            });
        });

        await().untilAsserted(() -> assertThat(shop.journal(name)).isEqualTo("row row row "));
        assertThat(shop.orders(name + " done")).isEqualTo(3);
    }

    @ParameterizedTest
    @MethodSource("managers")
    void listenerKeepsItsOwnWritesAndTheOrderOfMessages(PlatformTransactionManager manager) {
        String name = newName();

        new TransactionTemplate(manager).executeWithoutResult(status -> {
            shop.journals.onCommit().send(name, new Entry("a"));
            shop.instance.publishEvent(new Event(TransactionPhase.AFTER_COMMIT, () -> {
                shop.insert(name);
                shop.journals.onCommit().send(name, new Entry("b"));
                shop.insert(name);
                shop.journals.onCommit().send(name, new Entry("c"));
            }));
        });

        await().untilAsserted(() -> assertThat(shop.journal(name)).isEqualTo("abc"));
        assertThat(shop.orders(name)).isEqualTo(2);
    }

    @ParameterizedTest
    @MethodSource("managers")
    void messageBeforeTheCommitBelongsToTheTransaction(PlatformTransactionManager manager) {
        String name = newName();
        Runnable send = () -> shop.journals.onCommit().send(name, new Entry("sent "));

        assertThatIllegalStateException()
                .isThrownBy(() -> shop.order(manager, name, TransactionPhase.BEFORE_COMMIT, () -> {
                    send.run();
                    throw new IllegalStateException("Sold out");
                }));
        shop.order(manager, name, TransactionPhase.BEFORE_COMMIT, send);

        await().until(() -> shop.journals.find(name).isPresent());
        assertThat(shop.journals.call(name, new Entry("once"))).isEqualTo("sent once");
        assertThat(shop.orders(name)).isOne();
    }

    @Test
    void findAfterAListenerNeedsNoConnection(@TempDir Path folder) {
        Shop small = new Shop(folder, 1);
        small.pool
                .getHikariConfigMXBean()
                .setConnectionTimeout(Duration.ofHours(1).toMillis());
        for (String name : List.of("Ada", "Bob")) {
            small.order(
                    new JdbcTransactionManager(small.pool),
                    name,
                    TransactionPhase.AFTER_COMMIT,
                    () -> small.journals.onCommit().send(name, new Entry("listener")));
        }

        // Each find would wait for the connection of its own row mapper
        await().untilAsserted(() -> assertThat(
                        small.sql.query("SELECT name FROM orders", (row, index) -> small.journal(row.getString(1))))
                .containsExactly("listener", "listener"));
        small.instance.close();
        small.pool.close();
    }
}
