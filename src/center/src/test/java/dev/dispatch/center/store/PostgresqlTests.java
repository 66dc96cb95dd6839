package dev.dispatch.center.store;

import static dev.dispatch.center.superhero.roster.TestRosters.RULES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.sql.dialect.Dialects;
import dev.dispatch.grid.sql.pool.ConnectionPool;
import dev.dispatch.grid.store.StoreTable.Row;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.testing.TestSettings;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.Driver;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/** Databases and connections of PostgreSQL that are not as a center would make them. */
@Slow
class PostgresqlTests {
    private static final WorkerSnapshot MIA = RULES.newcomer("Mia 🦸🏽", 1);

    private final PostgresqlServer server = PostgresqlServer.shared();

    private static ConnectionPool connect(String url) {
        return ConnectionPool.postgresql(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD);
    }

    private static HeroDatabase migrated(ConnectionPool pool) {
        HeroDatabase database = new HeroDatabase(pool, Dialects.POSTGRESQL, "the store", "dispatch");
        database.migrate();
        return database;
    }

    @Test
    void databaseThatLacksCharactersIsRefused() {
        try (ConnectionPool pool = connect(server.createDatabase("LATIN1"))) {
            assertThatThrownBy(() -> migrated(pool))
                    .isInstanceOf(StoreException.class)
                    .hasMessage("the store has the encoding LATIN1, which lacks characters of names; "
                            + "create the database with ENCODING 'UTF8'");
        }
    }

    /** In a database without encoding, and by simple queries. */
    @ParameterizedTest
    @CsvSource({"SQL_ASCII, ''", "UTF8, ?preferQueryMode=simple"})
    void heroIsSavedWithAllCharacters(String encoding, String parameters) {
        try (ConnectionPool pool = connect(server.createDatabase(encoding) + parameters)) {
            HeroDatabase database = migrated(pool);

            assertThat(save(database)).isEmpty();
            assertThat(database.find(0, MIA.name())).hasValue(MIA);
        }
    }

    @Test
    void heroesAreFoundBehindANewSchemaOnTheSearchPath() {
        String url = server.createDatabase();
        try (ConnectionPool pool = connect(url)) {
            save(migrated(pool));
            PostgresqlServer.execute(url, "CREATE SCHEMA " + PostgresqlServer.USER);

            assertThat(migrated(pool).find(0, MIA.name())).hasValue(MIA);
        }
    }

    @Test
    void heroThatAnotherTableRefersToIsKept() {
        String url = server.createDatabase();
        try (ConnectionPool pool = connect(url)) {
            HeroDatabase database = migrated(pool);
            database.save(
                    1,
                    Map.of(
                            new RosterId(HeroDatabase.KIND, 0),
                            List.of(new WorkerSnapshot("Robin", RULES.initial(), 1, 0, 4_001, 9, null))));
            PostgresqlServer.execute(
                    url,
                    "CREATE TABLE medals AS SELECT roster, name FROM heroes; "
                            + "ALTER TABLE medals ADD FOREIGN KEY (roster, name) REFERENCES heroes");

            database.deleteEnded(10, 0, 10);
            assertThat(database.find(0, "Robin")).isPresent();
        }
    }

    /** As a standby that has become the primary, or a replica whose disk had been full. */
    @Test
    void savingGoesOnWhenTheServerAcceptsWritesAgain() {
        String url = server.createDatabase();
        try (ConnectionPool pool = connect(url)) {
            HeroDatabase database = migrated(pool);
            String change = "ALTER DATABASE %s %s default_transaction_read_only";
            String name = url.substring(url.lastIndexOf('/') + 1);
            PostgresqlServer.execute(server.url("postgres"), change.formatted(name, "SET") + " = on");
            pool.evict();
            assertThatThrownBy(() -> save(database)).hasMessageContaining("read-only");
            PostgresqlServer.execute(server.url("postgres"), change.formatted(name, "RESET"));

            await().ignoreExceptions().until(() -> save(database).isEmpty());
        }
    }

    private static Map<Row, String> save(HeroDatabase database) {
        return database.save(1, Map.of(new RosterId(HeroDatabase.KIND, 0), List.of(MIA)));
    }

    @Test
    void poolerCanGiveEachTransactionAnotherSession() throws Exception {
        String url = server.pool(server.createDatabase());
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (ConnectionPool pool = connect(url)) {
            HeroDatabase database = new HeroDatabase(pool, Dialects.POSTGRESQL, "the store", "dispatch");
            await().ignoreExceptions().untilAsserted(database::migrate);
            Callable<Boolean> saveAndFind = () ->
                    save(database).isEmpty() && database.find(0, MIA.name()).isPresent();

            for (Future<Boolean> saved : threads.invokeAll(Collections.nCopies(200, saveAndFind))) {
                assertThat(saved.get()).isTrue();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void serverNeedNotKnowTheTimeZoneOfTheCenter() {
        String url = server.createDatabase();
        TimeZone zone = TimeZone.getDefault();
        TimeZone.setDefault(new SimpleTimeZone(0, "IST"));
        ZoneId systemZone = ZoneId.systemDefault();
        DispatchProperties settings = TestSettings.of(
                "dispatch.store.url=" + url,
                "dispatch.store.username=" + PostgresqlServer.USER,
                "dispatch.store.password=" + PostgresqlServer.PASSWORD);
        try (ConnectionPool pool = (ConnectionPool) new HeroStoreConfiguration().storeConnections(settings)) {
            assertThat(save(migrated(pool))).isEmpty();
            assertThat(ZoneId.systemDefault()).isEqualTo(systemZone);
        } finally {
            TimeZone.setDefault(zone);
        }
    }

    @Test
    void parametersOfTheUrlOverrideDefaults() {
        String url = "jdbc:postgresql://host/heroes";
        try (ConnectionPool defaults = ConnectionPool.postgresql(url, null, null);
                ConnectionPool parameters = ConnectionPool.postgresql(
                        url
                                + "?socketTimeout=7&ApplicationName=gotham&sslmode=require&user=robin&password=a%26b&unknown=1",
                        null,
                        null);
                ConnectionPool settings = ConnectionPool.postgresql(
                        url + "?socketTimeout=7&user=robin&password=wrong", "batman", "sesame")) {
            assertThat(driver(defaults))
                    .containsEntry("socketTimeout", "30")
                    .containsEntry("ApplicationName", "dispatch");
            assertThat(driver(parameters))
                    .containsEntry("socketTimeout", "7")
                    .containsEntry("ApplicationName", "gotham")
                    .containsEntry("sslmode", "require")
                    .containsEntry("user", "robin")
                    .containsEntry("password", "a&b");
            assertThat(driver(settings))
                    .containsEntry("socketTimeout", "7")
                    .containsEntry("user", "batman")
                    .containsEntry("password", "sesame");
        }
    }

    private static Properties driver(ConnectionPool pool) {
        SimpleDriverDataSource source = (SimpleDriverDataSource) Objects.requireNonNull(pool.getTargetDataSource());
        return Objects.requireNonNull(
                Driver.parseURL(String.valueOf(source.getUrl()), source.getConnectionProperties()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:postgresql://robin:sesame@host/heroes",
                "jdbc:postgresql://host?password=sesame",
                "jdbc:postgresql://host/heroes?password=sesame%",
                "jdbc:postgresql://host:port/heroes?password=sesame"
            })
    @ExtendWith(OutputCaptureExtension.class)
    void malformedUrlIsRefusedWithoutItsPassword(String url, CapturedOutput output) {
        assertThatThrownBy(() -> ConnectionPool.postgresql(url, null, null))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageStartingWith("DISPATCH_STORE_URL=***: ")
                .message()
                .doesNotContain("sesame");
        assertThat(output).doesNotContain("sesame");
    }
}
