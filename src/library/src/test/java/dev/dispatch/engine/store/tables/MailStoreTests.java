package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.SITES;
import static dev.dispatch.engine.store.tables.TestMail.messages;
import static dev.dispatch.engine.store.tables.TestMail.waiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.query.SearchText;
import dev.dispatch.engine.shard.save.LoadCause;
import dev.dispatch.engine.shard.save.RejectedWorker;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.store.outbox.PendingRow;
import dev.dispatch.engine.store.outbox.table.OutboxRows;
import dev.dispatch.engine.store.outbox.writer.OutboxInserter;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.tables.KeyTable.ExpiredKeyCleanup;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.springframework.jdbc.core.JdbcTemplate;

/** On each database, a save writes messages, keys and follow-ups exactly, and together with its version. */
@ParameterizedClass
@DatabaseSource
class MailStoreTests {

    private static final String ODD = "a\0 🦸 \uD800 \\u0041 $1 ' \" ";
    private static final Message ODD_MESSAGE = new Message(
            UUID.randomUUID(),
            "Ada",
            "type" + ODD,
            "{\"a\": \"\\u0000🦸\", \"b\": 1.0E400}".getBytes(StandardCharsets.UTF_8),
            "key" + ODD,
            3,
            "trace" + ODD,
            null);

    /** The tests of a database share its tables. */
    private static final Map<TestDatabase, String> URLS = new HashMap<>();

    @TempDir
    static Path folder = Path.of("");

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    private final TestDatabase database;
    private final JdbcTemplate sql;
    private final WorkerTable table;

    MailStoreTests(TestDatabase database) {
        this.database = database;
        HikariDataSource pool = stores.pool(URLS.computeIfAbsent(database, key -> database.create(folder)));
        pool.setMaximumPoolSize(2);
        sql = new JdbcTemplate(pool);
        table = stores.opened(pool);
        WorkerSchema.TABLES.forEach(name -> sql.execute("DELETE FROM " + name));
    }

    private void save(ShardId shard, ShardCheckpoint.Mail mail, String... workers) {
        assertThat(TestMail.commit(table, shard, mail, workers)).isEqualTo(new FencedTable.Committed());
    }

    private List<Envelope> loadAda(ShardId... ids) {
        Map<ShardId, Shard> shards = new TreeMap<>();
        Stream.of(ids).forEach(id -> shards.put(id, Shard.stored(ShardVersion.NONE, 1)));
        List<Envelope> loaded = new ArrayList<>();
        table.fill(
                shards,
                1,
                filled -> filled.values().forEach(shard -> {
                    shard.finishLoad(LoadCause.START, 10);
                    loaded.addAll(shard.mailOperations().mailbox("Ada"));
                    shard.mailOperations().deadLetters().forEach(loaded::add);
                }));
        return loaded;
    }

    private int count(String name) {
        return Objects.requireNonNull(sql.queryForObject("SELECT count(*) FROM " + name, Integer.class));
    }

    @Test
    void messagesAreLoadedAsTheyWereLastSaved() {
        Envelope odd = new Envelope(ODD_MESSAGE, 1, Envelope.Status.CREATING, 4);
        List<Envelope> others = waiting("Ada", 2, 5);
        save(SITES, messages(others), "Ada");
        save(SITES, messages(List.of(odd)));
        assertThat(loadAda(SITES).get(0)).usingRecursiveComparison().isEqualTo(odd);

        Envelope failed = odd.failed(ODD, 9, 5);
        Envelope dead = others.get(0).dead("No", 6);
        save(SITES, messages(List.of(failed, dead)));
        save(SITES, TestMail.removals(others.subList(1, 2)));

        assertThat(loadAda(SITES))
                .usingRecursiveComparison()
                .isEqualTo(List.of(failed, others.get(2), dead.withBody(new byte[0])));
    }

    @Test
    void searchFindsTheTextOfDeadLettersInAnyCase() {
        Envelope dead = withJson("{\"rider\":\"ZOË\",\"share\":\"5%\\\\_\"}").dead("No", 6);
        Envelope other = withJson("{\"rider\":\"Zoe\",\"share\":\"50\"}").dead("No", 6);
        save(SITES, messages(List.of(dead, other, withJson("{\"rider\":\"ZOË\"}"))), "Ada");

        StoreReader reader = new StoreReader(table.database(), table.database());
        for (String text : List.of("5%\\_", "\"rider\":\"zoë\"", "5%", "\\_")) {
            assertThat(reader.searchDeadLetters(SITES.kind(), SearchText.of(text)))
                    .isEqualTo(Map.of(SITES.key(), Set.of(dead.id())));
        }
        assertThat(reader.searchDeadLetters("other", SearchText.of("rider"))).isEmpty();
    }

    private static Envelope withJson(String json) {
        Message message = new Message(
                UUID.randomUUID(), "Ada", "Ride", json.getBytes(StandardCharsets.UTF_8), null, 3, null, null);
        return new Envelope(message, 1, Envelope.Status.WAITING, 4);
    }

    @Test
    void repairKeepsTheStoredBodyOfADeadLetter() {
        List<Envelope> sent = waiting("Ada", 1, 3);
        save(SITES, messages(sent.subList(0, 1)), "Ada");

        save(
                SITES,
                messages(sent.stream()
                        .map(each -> each.dead("No", 6).withBody(new byte[0]))
                        .toList()));

        assertThat(loadAda(SITES)).hasSize(2).allMatch(Envelope::isDead);
        assertThat(new StoreReader(table.database(), table.database())
                        .findBodies(sent.stream().map(Envelope::id).toList()))
                .hasSize(1)
                .containsEntry(sent.get(0).id(), new byte[] {'1'});
    }

    @Test
    void loadPagesThroughTheWantedShards() {
        ShardId first = new ShardId("mails", 1);
        List<Envelope> all = new ArrayList<>(waiting("Ada", 1, 1_200));
        all.set(7, all.get(7).withBody("1".repeat(20_000).getBytes(StandardCharsets.UTF_8))); // makes the pages small
        save(first, messages(all.subList(0, 1_100)), "Ada");
        save(new ShardId("mails", 2), messages(waiting("Ada", 1, 9)), "Ada");
        save(SITES, messages(all.subList(1_100, all.size())), "Ada");

        assertThat(loadAda(first, SITES))
                .map(Envelope::id)
                .isEqualTo(all.stream().map(Envelope::id).toList());
        assertThat(loadAda(first)).allMatch(each -> each.message().hasBody());
        assertThat(table.heapBytes(first)).isBetween(400_000L, 450_000L);
        assertThat(loadAda(new ShardId("mails", 0), SITES)).hasSize(99);
        save(first, TestMail.removals(all.subList(0, 1_100)));
        assertThat(loadAda(first)).isEmpty();
    }

    @Test
    void fullCheckpointReplacesAllMessagesButThoseOfSkippedWorkers() {
        List<Envelope> ada = waiting("Ada", 1, 4);
        save(SITES, messages(ada.subList(0, 2)));
        save(SITES, messages(waiting("Skipped", 4, 5)));
        save(new ShardId("sites", 6), messages(waiting("Other", 5, 6)));

        table.commit(
                0,
                Map.of(
                        SITES,
                        new ShardCheckpoint(
                                Checkpoints.version(2),
                                Checkpoints.version(3),
                                List.of(),
                                true,
                                List.of("Skipped"),
                                List.of(),
                                messages(ada.subList(1, 3)),
                                List.of())),
                0);

        assertThat(sql.queryForList("SELECT body FROM dispatch_messages", String.class))
                .containsExactlyInAnyOrder("2", "3", "4", "5");
    }

    @Test
    void staleSaveWritesNoMail() {
        ShardCheckpoint.Mail mail = new ShardCheckpoint.Mail(
                waiting("Ada", 1, 2),
                List.of(),
                List.of(new UsedKey("Ada", "key", "Note", 9)),
                TestMail.followUps(List.of(TestMail.send(SITES, ODD_MESSAGE))).followUps(),
                List.of());
        List<String> tables = List.of("dispatch_messages", "dispatch_keys", "dispatch_outbox");

        assertThat(table.commit(0, Map.of(SITES, TestMail.checkpoint(Checkpoints.version(1), mail)), 0))
                .isEqualTo(new FencedTable.StaleVersion());
        assertThat(tables).map(this::count).containsOnly(0);
        save(SITES, mail);
        assertThat(tables).map(this::count).containsOnly(1);
    }

    @Test
    void messageInTheOutboxIsExactAndHoldsNoLoadedWorker() {
        OutboxRow creating = TestMail.send(SITES, ODD_MESSAGE);
        save(
                SITES,
                TestMail.followUps(
                        List.of(creating, new OutboxRow(0, SITES, OutboxRow.Operation.RUN, 1, "Ada", null, null))));
        new OutboxInserter(table.database(), Objects.requireNonNull(sql.getDataSource()))
                .add(new OutboxRow(0, SITES, OutboxRow.Operation.SEND, 1, "Ada", null, ODD_MESSAGE));

        List<PendingRow> rows = OutboxRows.of(table.database(), SITES);

        assertThat(rows)
                .map(PendingRow::message)
                .usingRecursiveComparison()
                .isEqualTo(Arrays.asList(ODD_MESSAGE, null, ODD_MESSAGE));
        assertThat(rows).map(PendingRow::isFollowed).containsExactly(true, false, false);
        assertThat(rows.get(0).worker()).usingRecursiveComparison().isEqualTo(creating.worker());
        assertThat(rows.get(2).worker().state()).isEmpty();
    }

    @Test
    void keysCompareExactlyAndCountUntilTheyExpire() {
        List<String> used = List.of("key", ODD, "\0".repeat(200), "🦸".repeat(200), "\uD800");
        save(
                SITES,
                TestMail.keys(used.stream()
                        .map(key -> new UsedKey("Ada", key, "Note", 10))
                        .toList()));
        KeyLookups keys = new KeyLookups(table.database(), () -> null);

        assertThat(used)
                .allSatisfy(key ->
                        assertThat(keys.find("sites", "Ada", key, 9)).contains(new UsedKey("Ada", key, "Note", 10)));
        assertThat(List.of("Key", "key ", "kéy", "\uD801", "?", "\\ud800"))
                .noneMatch(key -> keys.find("sites", "Ada", key, 9).isPresent());
        assertThat(keys.find("Sites", "Ada", "key", 9)).isEmpty();
        assertThat(keys.find("sites", "Adak", "ey", 9)).isEmpty();
        assertThat(keys.find("sites", "Ada", "key", 10)).isEmpty();
        save(SITES, TestMail.keys(List.of(new UsedKey("Ada", "key", "Note", 20))));
        assertThat(keys.find("sites", "Ada", "key", 10)).isPresent();
        keys.close();
    }

    @Test
    void expiredKeysAreDeletedInBatches() {
        int expired = 3;
        save(
                SITES,
                TestMail.keys(IntStream.rangeClosed(0, expired)
                        .mapToObj(each -> new UsedKey("Ada", "key " + each, "Note", each))
                        .toList()));
        long now = expired + ExpiredKeyCleanup.GRACE_MILLIS;

        assertThat(new ExpiredKeyCleanup(table::database).runBatch(Set.of(SITES), 2, now))
                .isTrue();
        assertThat(count("dispatch_keys")).isEqualTo(2);
        Checkpoints.cleanUp(table.cleanups(), Set.of(SITES), now);
        assertThat(sql.queryForList("SELECT expires_at FROM dispatch_keys", Integer.class))
                .containsExactly(expired);
    }

    @Test
    void rejectedRowsRejectTheirWorkerOnce() {
        sql.execute("CREATE UNIQUE INDEX one_message ON dispatch_messages (name)");
        sql.execute("CREATE UNIQUE INDEX one_row ON dispatch_outbox (name)");
        try {
            List<Envelope> messages = Stream.concat(waiting("Ada", 1, 2).stream(), waiting("Bob", 2, 5).stream())
                    .toList();
            OutboxRow row = TestMail.send(SITES, ODD_MESSAGE);
            ShardCheckpoint.Mail mail = new ShardCheckpoint.Mail(
                    messages,
                    List.of(),
                    List.of(),
                    TestMail.followUps(List.of(row, row, row)).followUps(),
                    List.of());

            FencedTable.Rejected outcome = (FencedTable.Rejected) TestMail.commit(table, SITES, mail, "Ada");

            // An upsert of MySQL replaces a row that conflicts in any index
            assertThat(outcome.rows().get(SITES))
                    .map(RejectedWorker::name)
                    .isEqualTo(isMysql() ? List.of("Sender") : List.of("Bob", "Sender"));
            assertThat(count("dispatch_messages")).isZero();
        } finally {
            sql.execute("DROP INDEX one_message" + (isMysql() ? " ON dispatch_messages" : ""));
            sql.execute("DROP INDEX one_row" + (isMysql() ? " ON dispatch_outbox" : ""));
        }
    }

    private boolean isMysql() {
        return database == TestDatabase.MYSQL || database == TestDatabase.MARIADB;
    }

    @Test
    void missingTableIsAFailureOfTheStoreAndIsCreatedAgain() {
        ShardCheckpoint.Mail mail = messages(waiting("Ada", 1, 2));
        sql.execute("DROP TABLE dispatch_messages");

        assertThatThrownBy(() -> TestMail.commit(table, SITES, mail, "Bob")).isInstanceOf(StoreException.class);
        table.open();
        save(SITES, mail);
    }
}
