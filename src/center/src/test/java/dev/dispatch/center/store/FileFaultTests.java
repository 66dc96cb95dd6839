package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.sql.pool.ConnectionPool;
import dev.dispatch.testing.Mount;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkersUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteDataSource;

/** A running center whose SQLite file cannot be written for a while. */
@Slow
class FileFaultTests {
    @TempDir
    static Path folder;

    private final Path file = folder.resolve("heroes.db");

    @RegisterExtension
    final TestCluster cluster =
            new TestCluster("dispatch.store.type=sqlite", "dispatch.store.file=" + file, "dispatch.hero.max-wound=0");

    @BeforeAll
    static void mount() throws Exception {
        Mount.run("mount", "-t", "tmpfs", "-o", "size=4m", "none", folder);
    }

    @AfterAll
    static void unmount() throws Exception {
        Mount.unmount(folder);
    }

    @Test
    void changesAreSavedWhenTheFileCanBeWrittenAgain() throws IOException, SQLException {
        TestCenter gotham = cluster.start("Gotham");
        waitShortlyForOthers(gotham.bean(ConnectionPool.class));
        RunningStore.beatWhenLoaded(cluster);
        gotham.enlist("Batman");
        RunningStore.awaitSaved(cluster);

        try (Connection stranger = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = stranger.createStatement()) {
            statement.execute("BEGIN EXCLUSIVE");
            assertThatThrownBy(() -> gotham.enlist("Robin"))
                    .isInstanceOf(WorkersUnavailableException.class)
                    .hasMessageContaining("the store has not confirmed it");
            RunningStore.awaitFailure(cluster, gotham, file + " is locked by another program");
            statement.execute("ROLLBACK");
        }
        RunningStore.awaitSaved(cluster);

        Path filler = fillDisk();
        CompletableFuture<Integer> enlistment =
                CompletableFuture.supplyAsync(() -> gotham.registry().enlist(3_000));
        String full = "The disk of " + file + " is full; free some space";
        RunningStore.awaitFailure(cluster, gotham, full);
        Files.delete(filler);
        await().until(enlistment::isDone);
        RunningStore.awaitSaved(cluster);
        assertThat(gotham.registry().count()).isEqualTo(3_002);

        fillDisk();
        gotham.crash();
        cluster.pass(Duration.ofMinutes(1));
        byte[] before = Files.readAllBytes(file);
        assertThatThrownBy(() -> cluster.start("Gotham"))
                .rootCause()
                .isInstanceOf(StartRefusedException.class)
                .hasMessage(full);
        assertThat(file).hasBinaryContent(before);
    }

    private static void waitShortlyForOthers(ConnectionPool connections) {
        ((SQLiteDataSource) Objects.requireNonNull(connections.getTargetDataSource()))
                .getConfig()
                .setBusyTimeout(500);
        connections.evict();
    }

    private static Path fillDisk() throws IOException {
        Path filler = folder.resolve("filler");
        byte[] block = new byte[4_096];
        try {
            while (true) {
                Files.write(filler, block, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left");
        }
        return filler;
    }
}
