package dev.dispatch.functional.lifecycle;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

/** An application that has closed, or whose start was refused, leaves no thread, connection or port behind. */
@Slow
class ClosedApplicationTests {
    /** The JDK and the drivers start these threads on first use, and share them between applications. */
    private static final Pattern SHARED = Pattern.compile(
            "ForkJoinPool\\.commonPool.*|CompletableFutureDelayScheduler|PostgreSQL-JDBC-.*|mysql-cj-.*");

    private static final String POSTGRESQL_SESSIONS =
            "pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend'";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Path folder;

    ClosedApplicationTests(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void applicationWithoutAStoreLeavesNothing() {
        assertLeavesNoThreadOrPort(() -> useAndClose(ItemApplication.withConsole(dispatch)));
    }

    @Test
    void storeInAFileLeavesNothing() {
        assertLeavesNoThreadOrPort(() -> useAndClose(withFile(folder.resolve("workers.db"))));

        // SQLite deletes this file when the last connection closes
        assertThat(folder.resolve("workers.db-wal")).doesNotExist();
    }

    @Test
    void storeWithAUrlLeavesNothing() {
        String url = TestDatabase.POSTGRESQL.create(folder);

        assertLeavesNoThreadOrPort(() -> useAndClose(ItemApplication.withConsole(dispatch)
                .properties(
                        "dispatch.store.url=" + url,
                        "dispatch.store.username=" + PostgresqlServer.USER,
                        "dispatch.store.password=" + PostgresqlServer.PASSWORD)));

        assertNoOtherSession(url, POSTGRESQL_SESSIONS);
    }

    @ParameterizedTest
    @DatabaseSource({"H2 | information_schema.sessions", "POSTGRESQL | " + POSTGRESQL_SESSIONS})
    void storeBesideAPoolLeavesNothing(TestDatabase database, String sessions) {
        String url = database.create(folder);

        assertLeavesNoThreadOrPort(() -> {
            try (HikariDataSource pool = dispatch.pool(url)) {
                assertRefused(ItemApplication.withConsole(dispatch)
                        .storingIn(pool)
                        .properties("dispatch.store.initialize-schema=false"));
                useAndClose(ItemApplication.withConsole(dispatch).storingIn(pool));
            }
        });

        assertNoOtherSession(url, sessions);
    }

    @Test
    void refusedStartLeavesNothing() throws IOException {
        Path belowAFile = Files.createFile(folder.resolve("file")).resolve("workers.db");

        assertLeavesNoThreadOrPort(() -> assertRefused(withFile(belowAFile)));
    }

    private InstanceBuilder withFile(Path file) {
        return ItemApplication.withConsole(dispatch)
                .properties("dispatch.store.type=sqlite", "dispatch.store.file=" + file);
    }

    private static void assertRefused(InstanceBuilder application) {
        assertThatThrownBy(application::run).hasRootCauseInstanceOf(StartRefusedException.class);
    }

    /** Also starts the threads that exist only on demand: those of turns, and those of the console's queries. */
    private void useAndClose(InstanceBuilder application) {
        try (ConfigurableApplicationContext instance = application.run()) {
            Workers<Item> items = workers(instance, "items");
            items.onCommit().enlist("Ada", new Item("every", 3_600_000, 0, 0));
            await().until(() -> items.stream().anyMatch(worker -> worker.state().count() > 0));
            MockMvcTester console = MockMvcTester.from((WebApplicationContext) instance);
            assertThat(console.get().uri("/dispatch/api/workers/items?status=ended"))
                    .hasStatusOk();
            assertThat(console.get().uri("/dispatch/api/workers")).hasStatusOk();
            assertThat(console.get().uri("/dispatch/api/instances")).hasStatusOk();
            assertThat(FreePorts.isFree(dispatch.port())).isFalse();
        }
    }

    /** New threads inherit their group, which tells them from the threads of other tests. */
    private void assertLeavesNoThreadOrPort(Runnable application) {
        ThreadGroup group = new ThreadGroup("application");
        CompletableFuture.runAsync(application, task -> new Thread(group, task).start())
                .join();

        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> group.parentOf(thread.getThreadGroup()))
                .extracting(Thread::getName)
                .allMatch(SHARED.asMatchPredicate()));
        assertThat(FreePorts.isFree(dispatch.port())).isTrue();
    }

    private static void assertNoOtherSession(String url, String sessions) {
        JdbcTemplate database = new JdbcTemplate(TestDatabase.connect(url));
        await().untilAsserted(() ->
                assertThat(database.queryForList("SELECT * FROM " + sessions)).hasSize(1));
    }
}
