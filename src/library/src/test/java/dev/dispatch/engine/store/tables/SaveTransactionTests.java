package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.Checkpoints.checkpoint;
import static dev.dispatch.engine.store.tables.Checkpoints.numbered;
import static dev.dispatch.engine.store.tables.Checkpoints.version;
import static dev.dispatch.engine.store.tables.Checkpoints.workers;
import static dev.dispatch.engine.store.tables.OpenStores.SITES;
import static dev.dispatch.fixtures.TestDatabase.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.save.OutboxReceipt;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.store.outbox.table.OutboxTable;
import dev.dispatch.engine.store.tables.FencedTable.Committed;
import dev.dispatch.engine.store.tables.FencedTable.Outcome;
import dev.dispatch.engine.store.tables.FencedTable.StaleEpoch;
import dev.dispatch.engine.store.tables.FencedTable.StaleVersion;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** On each database, a save writes all or nothing, and only from the stored versions in the current epoch. */
@ParameterizedClass
@DatabaseSource({"POSTGRESQL |", "MYSQL | &useAffectedRows=true", "MARIADB |", "H2 |", "SQLITE | ?busy_timeout=30000"})
class SaveTransactionTests {
    private static final ShardId MAILS = new ShardId("mails", 5);
    private static final ShardId OTHER_SITES = new ShardId("sites", 6);
    private static final long EPOCH = 7;
    private static final long NOW = 99;
    private static final Outcome COMMITTED = new Committed();

    /** The tests of a database share its tables. */
    private static final Map<TestDatabase, String> URLS = new HashMap<>();

    @TempDir
    static Path folder = Path.of("");

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    private final String url;
    private final JdbcTemplate sql;
    private final WorkerTable table;

    SaveTransactionTests(TestDatabase database, String options) {
        url = URLS.computeIfAbsent(database, key -> database.create(folder) + options);
        sql = sql(url);
        table = open();
        WorkerSchema.TABLES.forEach(name -> sql.execute("DELETE FROM " + name));
        sql.update("INSERT INTO dispatch_cluster (name, epoch, voters) VALUES ('shop', ?, ' ')", EPOCH);
    }

    private WorkerTable open() {
        return stores.opened(stores.pool(url));
    }

    private Outcome commit(Map<ShardId, ShardCheckpoint> checkpoints) {
        return table.commit(EPOCH, checkpoints, NOW);
    }

    private List<String> living() {
        return sql.queryForList("SELECT name FROM dispatch_workers WHERE ended_at IS NULL ORDER BY name", String.class);
    }

    private List<OutboxReceipt> addToOutbox() {
        sql.update(
                "INSERT INTO dispatch_outbox (kind, roster, name, operation, created_at, next_turn_at, schedule) VALUES ('sites', 5, 'Bob', 'RUN', 1, 0, 0)");
        return sql.query("SELECT id FROM dispatch_outbox", (row, index) -> new OutboxReceipt("Bob", row.getLong(1), 1));
    }

    private List<?> content() {
        return WorkerSchema.TABLES.stream()
                .map(name -> Set.copyOf(sql.queryForList("SELECT * FROM " + name)))
                .toList();
    }

    @Test
    void versionsWorkersAndOutboxChangeTogether() {
        assertThat(table.versions(Set.of())).isEmpty();
        assertThat(table.versions(Set.of(SITES))).isEqualTo(Map.of(SITES, ShardVersion.NONE));
        assertThat(commit(Map.of(SITES, checkpoint(0, "Ada"), OTHER_SITES, checkpoint(0))))
                .isEqualTo(COMMITTED);
        assertThat(commit(Map.of(OTHER_SITES, checkpoint(1)))).isEqualTo(COMMITTED);

        ShardCheckpoint relayed = checkpoint(version(1), workers("Bob"), addToOutbox());
        assertThat(commit(Map.of(SITES, relayed, OTHER_SITES, checkpoint(2), MAILS, checkpoint(0, "Eve"))))
                .isEqualTo(COMMITTED);

        assertThat(open().versions(Set.of(SITES, OTHER_SITES, MAILS)))
                .isEqualTo(Map.of(SITES, version(2), OTHER_SITES, version(3), MAILS, version(1)));
        assertThat(living()).containsExactly("Ada", "Bob", "Eve");
        assertThat(new OutboxTable(table.database()).backlog()).isEmpty();
    }

    @Test
    void oneStaleVersionRefusesTheWholeSave() {
        commit(Map.of(SITES, checkpoint(0), OTHER_SITES, checkpoint(0)));
        ShardCheckpoint current = checkpoint(version(1), workers("Bob"), addToOutbox());
        List<?> before = content();

        for (ShardVersion stale : List.of(
                ShardVersion.NONE,
                new ShardVersion(2, version(1).hash()),
                new ShardVersion(1, version(1).hash() + 1))) {
            assertThat(commit(Map.of(SITES, current, OTHER_SITES, checkpoint(stale, workers("Eve"), List.of()))))
                    .isEqualTo(new StaleVersion());
        }
        assertThat(commit(Map.of(SITES, current, MAILS, checkpoint(1))))
                .as("a missing version")
                .isEqualTo(new StaleVersion());

        assertThat(content()).isEqualTo(before);
    }

    @Test
    void saveOfAnotherEpochChangesNothing() {
        Map<ShardId, ShardCheckpoint> save =
                Map.of(SITES, checkpoint(ShardVersion.NONE, workers("Bob"), addToOutbox()));
        List<?> before = content();

        assertThat(table.commit(EPOCH - 1, save, NOW)).isEqualTo(new StaleEpoch());
        assertThat(table.commit(EPOCH + 1, save, NOW)).isEqualTo(new StaleEpoch());
        assertThat(content()).isEqualTo(before);

        sql.update("UPDATE dispatch_cluster SET name = 'other'");
        assertThat(commit(save)).isEqualTo(new StaleEpoch());
    }

    /** PostgreSQL has other statements for one version and one row than for several. */
    @Test
    void staleVersionRefusesASaveOfOneRow() {
        commit(Map.of(SITES, checkpoint(0, "Ada"), OTHER_SITES, checkpoint(0)));
        List<?> before = content();

        for (ShardVersion stale : List.of(
                ShardVersion.NONE,
                new ShardVersion(2, version(1).hash()),
                new ShardVersion(1, version(1).hash() + 1))) {
            assertThat(commit(Map.of(SITES, checkpoint(stale, workers("Eve"), List.of()))))
                    .isEqualTo(new StaleVersion());
        }
        assertThat(commit(Map.of(MAILS, checkpoint(1, "Eve"))))
                .as("a missing version")
                .isEqualTo(new StaleVersion());
        assertThat(content()).isEqualTo(before);

        assertThat(commit(Map.of(SITES, checkpoint(1, "Eve")))).isEqualTo(COMMITTED);
        assertThat(table.versions(Set.of(SITES, OTHER_SITES)))
                .isEqualTo(Map.of(SITES, version(2), OTHER_SITES, version(1)));
    }

    @Test
    void staleEpochRefusesASaveOfOneRowAndOfSeveral() {
        commit(Map.of(SITES, checkpoint(0), MAILS, checkpoint(0)));
        List<?> before = content();

        assertThat(table.commit(EPOCH - 1, Map.of(SITES, checkpoint(1, "Ada")), NOW))
                .isEqualTo(new StaleEpoch());
        assertThat(table.commit(EPOCH - 1, Map.of(SITES, checkpoint(1, "Ada"), MAILS, checkpoint(1, "Bob")), NOW))
                .isEqualTo(new StaleEpoch());

        assertThat(content()).isEqualTo(before);
    }

    @Test
    void fullCheckpointEndsTheWorkersThatItLacks() {
        commit(Map.of(
                SITES,
                checkpoint(0, "Kept", "Missing", "Skipped"),
                OTHER_SITES,
                checkpoint(0, "Other"),
                MAILS,
                checkpoint(0, "Mail")));

        commit(Map.of(
                SITES,
                new ShardCheckpoint(
                        version(1),
                        version(2),
                        workers("Kept", "New"),
                        true,
                        List.of("Skipped"),
                        List.of(),
                        Checkpoints.NO_MAIL,
                        List.of())));

        assertThat(living()).containsExactly("Kept", "Mail", "New", "Other", "Skipped");
        assertThat(table.find(SITES, "Missing").orElseThrow().endedAt()).isEqualTo(NOW);
    }

    @Test
    void saveOfManyStatementsIsOneTransaction() {
        String[] names = numbered(Integer.getInteger("rows", 3_001));
        Map<ShardId, ShardCheckpoint> save = Map.of(SITES, checkpoint(0, names));

        assertThat(table.commit(EPOCH - 1, save, NOW)).isEqualTo(new StaleEpoch());
        assertThat(living()).isEmpty();

        assertThat(commit(save)).isEqualTo(COMMITTED);
        assertThat(living()).hasSameSizeAs(names);
    }

    @Test
    void oneOfTwoOwnersWinsEachVersion() {
        List<WorkerTable> owners = List.of(table, open());
        for (int from = 0; from < 20; from++) {
            Map<ShardId, ShardCheckpoint> several = Map.of(
                    SITES, checkpoint(from, "Ada"), MAILS, checkpoint(from), new ShardId("new", from), checkpoint(0));
            Map<ShardId, ShardCheckpoint> one = Map.of(OTHER_SITES, checkpoint(from, "Bob"));

            for (Map<ShardId, ShardCheckpoint> save : List.of(several, one)) {
                assertThat(owners.stream()
                                .map(owner -> inBackground(() -> owner.commit(EPOCH, save, NOW)))
                                .toList())
                        .map(CompletableFuture::join)
                        .containsExactlyInAnyOrder(COMMITTED, new StaleVersion());
            }
        }
    }

    @Test
    void epochChangesAmidContinuousSavesAndNoSaveCommitsAfterIt() {
        Set<ShardId> shards = Set.of(SITES, OTHER_SITES, MAILS);
        List<CompletableFuture<Outcome>> owners =
                shards.stream().map(this::saveUntilRefused).toList();
        await().until(() -> table.versions(shards).values().stream().allMatch(version -> version.number() > 0));

        sql.update("UPDATE dispatch_cluster SET epoch = epoch + 1");
        Map<ShardId, ShardVersion> atTakeover = table.versions(shards);

        assertThat(owners).map(CompletableFuture::join).containsOnly(new StaleEpoch());
        assertThat(table.versions(shards)).isEqualTo(atTakeover);
    }

    private CompletableFuture<Outcome> saveUntilRefused(ShardId shard) {
        WorkerTable owner = open();
        return inBackground(() -> IntStream.range(0, 50_000)
                .mapToObj(from -> owner.commit(EPOCH, Map.of(shard, checkpoint(from, "Ada")), NOW))
                .dropWhile(COMMITTED::equals)
                .findFirst()
                .orElse(COMMITTED));
    }

    static <T> CompletableFuture<T> inBackground(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, new SimpleAsyncTaskExecutor());
    }

    @Test
    void uncommittedVersionIsNotRead() throws SQLException {
        commit(Map.of(SITES, checkpoint(0)));
        HikariDataSource pool = stores.pool(url);
        pool.setTransactionIsolation("TRANSACTION_READ_UNCOMMITTED");
        WorkerTable borrowing = stores.opened(new DelegatingDataSource(pool) {});
        try (Connection other = TestDatabase.connect(url).getConnection();
                Statement save = other.createStatement()) {
            other.setAutoCommit(false);
            save.execute("UPDATE dispatch_marks SET changes = 2");

            assertThat(borrowing.versions(Set.of(SITES))).containsValue(version(1));
        }
    }

    @Test
    void isolatedTablesFenceOnlyThemselves() {
        for (String name : List.of("Ada", "Bob")) {
            WorkerTable isolated = open();
            isolated.isolate();

            assertThat(isolated.commit(0, Map.of(SITES, checkpoint(0, name)), NOW))
                    .isEqualTo(COMMITTED);
            assertThat(isolated.commit(0, Map.of(SITES, checkpoint(0, "Eve")), NOW))
                    .isEqualTo(new StaleVersion());
            assertThat(isolated.versions(Set.of(SITES))).containsValue(version(1));
        }
        assertThat(living()).containsExactly("Ada", "Bob");
        assertThat(table.versions(Set.of(SITES))).containsValue(ShardVersion.NONE);
    }
}
