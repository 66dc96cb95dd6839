package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.store.StoreInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A running application whose store meets with accidents. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class StoreGuardTests {
    private static final Item ASLEEP = new Item("asleep", 0, 0, 0);

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final MeterRegistry meters = new SimpleMeterRegistry();

    private final Path file;
    private String url;

    StoreGuardTests(@TempDir Path folder) {
        file = folder.resolve("workers.db");
        url = "jdbc:sqlite:" + file;
    }

    private void usePostgresql() {
        url = PostgresqlServer.shared().createDatabase();
    }

    private Workers<Item> start(String... settings) {
        ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .singleton("meters", meters)
                .properties(
                        "logging.level.dev.dispatch.engine=warn",
                        "logging.level.dev.dispatch.grid=warn",
                        "dispatch.store.file=" + file,
                        url.startsWith("jdbc:sqlite") ? "dispatch.store.type=sqlite" : "dispatch.store.url=" + url,
                        "dispatch.store.username=" + PostgresqlServer.USER,
                        "dispatch.store.password=" + PostgresqlServer.PASSWORD)
                .run(settings);

        return workers(instance, "items");
    }

    private JdbcTemplate sql() {
        return new JdbcTemplate(new DriverManagerDataSource(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD));
    }

    private void awaitStored(String... names) {
        await().ignoreExceptions().untilAsserted(() -> {
            if (url.startsWith("jdbc:sqlite")) {
                assertThat(file).exists(); // the connection would create it
            }
            assertThat(sql().queryForList("SELECT name FROM dispatch_workers", String.class))
                    .containsExactlyInAnyOrder(names);
        });
    }

    private double gauge(String name) {
        return meters.get(name).gauge().value();
    }

    @Test
    void rejectedWorkerHoldsUpNoOthersAndIsTriedAgain(CapturedOutput output) {
        Workers<Item> items = start();
        sql().execute(
                        "CREATE TRIGGER picky BEFORE INSERT ON dispatch_workers WHEN NEW.name LIKE 'Bob%'  BEGIN SELECT RAISE(ABORT, 'not Bob'); END");

        items.enlist("Ada", ASLEEP);
        Stream.of("Bob", "Bobby")
                .forEach(name ->
                        assertThatThrownBy(() -> items.enlist(name, ASLEEP)).hasMessageContaining("rejects " + name));
        items.enlist("Eve", ASLEEP);

        awaitStored("Ada", "Eve");
        await().until(() -> gauge("dispatch.store.safe") == 0 && gauge("dispatch.store.unsaved") == 2);

        assertThat(output)
                .containsOnlyOnce(file + " rejects Bob of items; retrying")
                .contains("not Bob");

        sql().execute("DROP TRIGGER picky");
        dispatch.closeInstances();
        awaitStored("Ada", "Bob", "Bobby", "Eve");
    }

    @Test
    void rejectedEndIsTriedAgain() {
        Workers<Item> items = start();
        items.enlist("Ada", ASLEEP);
        awaitStored("Ada");
        sql().execute("CREATE TRIGGER picky BEFORE UPDATE ON dispatch_workers BEGIN SELECT RAISE(ABORT, 'no'); END");

        assertThatThrownBy(() -> items.terminate("Ada")).hasMessageContaining("rejects Ada");

        await().until(() -> gauge("dispatch.store.safe") == 0);
        sql().execute("DROP TRIGGER picky");
        dispatch.closeInstances();
        assertThat(start().find("Ada")).isEmpty();
    }

    @Test
    void rejectedChangeIsNotAcknowledgedAsStored() {
        Workers<Item> items = start("--dispatch.store.acknowledge=stored");
        sql().execute(
                        "CREATE TRIGGER picky BEFORE INSERT ON dispatch_workers WHEN NEW.name = 'Bob' BEGIN SELECT RAISE(ABORT, 'no'); END");

        assertThatThrownBy(() -> items.enlist("Bob", ASLEEP))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("The store rejects Bob");
        assertThat(items.enlist("Ada", ASLEEP)).isTrue();

        sql().execute("DROP TRIGGER picky");
        awaitStored("Ada", "Bob");
    }

    @Test
    void lostRowsAreSavedAgain(CapturedOutput output) {
        usePostgresql();
        Workers<Item> items = start();
        items.enlist("Ada", ASLEEP);
        items.enlist("Bob", ASLEEP);
        awaitStored("Ada", "Bob");

        for (String accident : List.of(
                "TRUNCATE dispatch_workers",
                "DROP TABLE dispatch_workers",
                "DROP SCHEMA public CASCADE; CREATE SCHEMA public")) {
            sql().execute(accident);
            awaitStored("Ada", "Bob");
        }

        assertThat(output).contains(url + " has lost rows; saving all again");
    }

    @Test
    void restoredBackupIsBroughtUpToDate() {
        Workers<Item> items = start();
        items.enlist("Ada", ASLEEP);
        awaitStored("Ada");
        sql().execute("CREATE TABLE backup AS SELECT * FROM dispatch_workers");
        items.update("Ada", item -> new Item("changed", 0, 0, 0));
        awaitState("changed");

        sql().execute("REPLACE INTO dispatch_workers SELECT * FROM backup");

        awaitState("changed");
    }

    private void awaitState(String part) {
        await().untilAsserted(() -> assertThat(sql().queryForObject("SELECT state FROM dispatch_workers", String.class))
                .contains(part));
    }

    @Test
    void replacedOrDeletedFileIsFilledAgain() throws IOException {
        Workers<Item> items = start();
        Path copy = Path.of(file + ".copy");
        sql().execute("VACUUM INTO '" + copy + "'");
        items.enlist("Ada", ASLEEP);
        awaitStored("Ada");

        Files.delete(Path.of(file + "-wal"));
        Files.delete(Path.of(file + "-shm"));
        Files.move(copy, file, StandardCopyOption.REPLACE_EXISTING);
        awaitStored("Ada");

        Files.delete(file); // the logs of SQLite stay, as after a careless rm
        awaitStored("Ada");

        Files.delete(file);
        dispatch.closeInstances();
        awaitStored("Ada");
    }

    @Test
    void damagedFileIsRefusedUntouched() throws IOException {
        StoreInternals.createTablesWithWorker(url, "Ada");
        int page = Objects.requireNonNull(sql().queryForObject(
                        "SELECT rootpage FROM sqlite_master WHERE name = 'dispatch_workers'", Integer.class));
        byte[] content = Files.readAllBytes(file);
        Arrays.fill(content, (page - 1) * 4_096, page * 4_096, (byte) 'x');
        Files.write(file, content);

        assertRefused(file + " is damaged");
        assertThat(file).hasBinaryContent(content);
    }

    @Test
    void schemaOfANewerVersionIsRefused() {
        StoreInternals.createTablesWithWorker(url, "Ada");
        sql().execute("UPDATE dispatch_history SET version = '99' WHERE version = '2'");

        assertRefused(file + " was written by a newer version of Dispatch (schema 99, this one knows 4)");
    }

    private void assertRefused(String line) {
        assertThatThrownBy(this::start)
                .satisfies(failure -> assertThat(NestedExceptionUtils.getMostSpecificCause(failure))
                        .isInstanceOf(StartRefusedException.class)
                        .hasMessageStartingWith(line));
    }
}
