package dev.dispatch.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.roster.Roster;
import dev.dispatch.roster.Task;
import dev.dispatch.roster.Tombstone.Cause;
import dev.dispatch.roster.WorkerSnapshot;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** On SQLite and on a real PostgreSQL. */
@ParameterizedClass
@EnumSource(Dialect.class)
class TaskTableTests {
    private static final long NOW = 1_764_300_000_123L;

    @Parameter
    Dialect dialect = Dialect.SQLITE;

    @TempDir
    Path folder = Path.of("");

    private HikariDataSource pool = new HikariDataSource();
    private TaskTable table = new TaskTable(pool, dialect, "");

    @BeforeEach
    void open() {
        pool = dialect == Dialect.SQLITE
                ? StoreConfiguration.sqlite(folder.resolve("data/workers.db"))
                : StoreConfiguration.postgresql(
                        PostgresqlServer.shared().createDatabase(), PostgresqlServer.USER, PostgresqlServer.PASSWORD);
        table = new TaskTable(pool, dialect, "the store");
        new JdbcTemplate(pool).execute("CREATE TABLE invoices (id INTEGER)"); // of the application
        table.open();
        table.open();
    }

    @AfterEach
    void close() {
        pool.close();
    }

    static WorkerSnapshot worker(
            String name, long version, String state, Task.@Nullable Failure failure, long endedAt) {
        Task task = new Task(
                state.getBytes(StandardCharsets.UTF_8),
                version,
                Task.NO_TURN,
                35,
                0,
                failure != null,
                0,
                failure,
                null,
                0,
                Roster.NEVER,
                0);
        long next = failure == null ? Roster.NEVER : NOW + 7;
        return new WorkerSnapshot(name, task, NOW, 3, next, endedAt, endedAt == 0 ? null : Cause.TERMINATED);
    }

    private String state(String name) {
        WorkerSnapshot worker = table.load("sites", 5, NOW).find(name);
        return worker == null ? "none" : new String(((Task) worker.state()).state(), StandardCharsets.UTF_8);
    }

    @Test
    void workerIsLoadedAsItWasSaved() {
        Task.Failure failure = new Task.Failure(2, NOW - 9, NOW - 8, NOW - 7, "Timeout \"äöü\" 🦸");
        table.save("sites", 5, List.of(worker("Idle", 1, "{}", null, 0), worker("Failing", 1, "[1]", failure, 0)));

        Roster loaded = table.load("sites", 5, NOW);
        assertThat(loaded.size()).isEqualTo(2);
        assertThat(loaded.find("Idle")).usingRecursiveComparison().isEqualTo(worker("Idle", 1, "{}", null, 0));
        assertThat(loaded.find("Failing"))
                .usingRecursiveComparison()
                .isEqualTo(worker("Failing", 1, "[1]", failure, 0));
        assertThat(table.load("sites", 6, NOW).size()).isZero();
        assertThat(table.load("mails", 5, NOW).size()).isZero();
        assertThat(table.kinds()).containsExactly("sites");
    }

    @Test
    void laterVersionWinsAndAnEndIsFinal() {
        table.save("sites", 5, List.of(worker("Ada", 7, "7", null, 0)));
        table.save("sites", 5, List.of(worker("Ada", 6, "6", null, 0)));
        assertThat(state("Ada")).isEqualTo("7");
        table.save("sites", 5, List.of(worker("Ada", 8, "8", null, 0)));
        assertThat(state("Ada")).isEqualTo("8");
        table.save("sites", 5, List.of(worker("Ada", 8, "8", null, NOW + 1)));
        table.save("sites", 5, List.of(worker("Ada", 9, "9", null, 0)));
        assertThat(state("Ada")).isEqualTo("none");
    }

    @Test
    void lateSaveDoesNotLowerTheTurnThatAMergeHasRaised() {
        WorkerSnapshot before = worker("Ada", 7, "7", null, 0);
        table.save("sites", 5, List.of(new WorkerSnapshot("Ada", before.state(), NOW, 9, Roster.NEVER, 0, null)));
        table.save("sites", 5, List.of(before));
        assertThat(table.load("sites", 5, NOW).find("Ada")).returns(9, WorkerSnapshot::turns);
    }

    @Test
    void missingWorkersEndAndOldEndsAreDeleted() {
        table.save("sites", 5, List.of(worker("Ada", 1, "1", null, 0), worker("Bob", 1, "1", null, 0)));
        table.endMissing("sites", 5, Set.of("Bob"), NOW + 1);
        assertThat(state("Ada")).isEqualTo("none");
        assertThat(state("Bob")).isEqualTo("1");
        table.deleteEnded("sites", 5, NOW + 4_000_000);
        assertThat(new JdbcTemplate(pool).queryForList("SELECT name FROM dispatch_workers", String.class))
                .containsExactly("Bob");
    }
}
