package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.ItemApplication.ItemWorker;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

/** The stores of workers that a released version wrote, each with what its API listed before the graceful stop. */
@Tag("cluster")
class ReleasedWorkersTests {
    private static final Path RELEASED = Path.of("src/core/src/test/resources/released/35a3e0a");

    @Test
    void sqliteOpensWhole(@TempDir Path folder) throws IOException {
        Path file = Files.copy(RELEASED.resolve("workers.sqlite.db"), folder.resolve("workers.db"));

        assertOpensWhole("jdbc:sqlite:" + file, "workers.json", "e5fc081f-38cc-3e2b-a1d6-b7236cb96dfc");
    }

    @Test
    void postgresqlOpensWhole() throws IOException {
        String url = PostgresqlServer.shared().createDatabase();
        PostgresqlServer.execute(url, Files.readString(RELEASED.resolve("workers.postgresql.sql")));

        assertOpensWhole(url, "workers.postgresql.json", "77fd3cff-ad85-3867-b161-663a75a1560f");
    }

    /** The released version gave {@code failingId} to the attempts of the worker Broken. */
    private static void assertOpensWhole(String url, String listing, String failingId) throws IOException {
        try (HikariDataSource pool = ItemApplication.pool(url);
                ConfigurableApplicationContext instance =
                        ItemApplication.on(pool).run()) {
            assertThat(MockMvcTester.from((WebApplicationContext) instance)
                            .get()
                            .uri("/dispatch/api/workers/items?size=500&sort=name"))
                    .bodyJson()
                    .isLenientlyEqualTo(Files.readString(RELEASED.resolve(listing)));

            Workers<?> items = instance.getBean(Workers.class);
            items.resume("Broken");
            items.run("Broken");
            await().untilAsserted(() ->
                    assertThat(instance.getBean(ItemWorker.class).ids).containsEntry("Broken", failingId));
        }
    }
}
