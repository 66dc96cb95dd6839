package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.SITES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.schedule.At;
import dev.dispatch.engine.shard.schedule.Cron;
import dev.dispatch.engine.shard.schedule.Every;
import dev.dispatch.engine.shard.schedule.Timing;
import dev.dispatch.engine.shard.worker.Cutoff;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.table.OutboxLookups;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.LoggedWarnings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** Messages on their way from the outbox of each database to a mailbox. */
@ParameterizedClass
@DatabaseSource
@ExtendWith(OutputCaptureExtension.class)
class MessageRelayTests {

    private static final int BACKLOG = OutboxRelay.PAGE + 100;

    /** The tests of a database share its tables. */
    private static final Map<TestDatabase, String> URLS = new HashMap<>();

    @TempDir
    static Path folder = Path.of("");

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(OutboxRelay.class);

    private final JdbcTemplate sql;
    private final WorkerTable table;

    MessageRelayTests(TestDatabase database) {

        HikariDataSource pool = stores.pool(URLS.computeIfAbsent(database, key -> database.create(folder)));
        pool.setMaximumPoolSize(2);
        sql = new JdbcTemplate(pool);
        table = stores.opened(pool);
        WorkerSchema.TABLES.forEach(name -> sql.execute("DELETE FROM " + name));
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    /** Enlists a worker at the time 1,000, and gives it one message from some time. Now is 10,000. */
    private static void enlistAndSend(RelayedShard site, String name, Timing timing, long turnAt, int sentAt) {
        Deadline first = Deadline.planned(turnAt, timing.afterEnlistment(0, 0).schedule());
        site.shard
                .commands()
                .enlist(UUID.randomUUID(), NewWorkers.of(List.of(new NewWorker(name, new byte[] {'0'}, first))), 1_000);
        site.save();
        Message message = TestMail.message(name, sentAt);
        site.add(List.of(new OutboxRow(0, SITES, OutboxRow.Operation.SEND, sentAt, name, null, message)));
    }

    private RelayedShard withDeadlines() {
        RelayedShard site = new RelayedShard(table, 100);
        Timing at = At.of(Instant.ofEpochMilli(5_000));
        enlistAndSend(site, "at", at, 5_000, 4_999);
        enlistAndSend(site, "first turn", at, 1_000, 999);
        enlistAndSend(site, "first turn, rounded up", at, 1_001, 1_000);
        enlistAndSend(site, "every", Every.of(Duration.ofSeconds(5)), 5_000, 4_000);
        enlistAndSend(site, "cron", Cron.of("*/5 * * * * *", ZoneOffset.UTC), 5_000, 4_000);
        return site;
    }

    @Test
    void messageThatWaitsAMinuteForRoomWarnsOnce(CapturedOutput output) {
        RelayedShard site = new RelayedShard(table, 1);
        site.send(SITES, "Ada", 2);

        site.runFor(55_000);
        assertThat(output.getAll()).doesNotContain("have waited");
        site.runFor(15_000);

        assertThat(output.getAll()).containsOnlyOnce("Messages for Ada (sites) have waited in the outbox");
    }

    @Test
    void onlyATimeThatWasSetInAdvanceForOneTurnIsACutoff() {
        assertThat(withDeadlines().shard.living())
                .filteredOn(Cutoff::isNextTurnOf)
                .map(WorkerSnapshot::name)
                .containsExactly("at");
    }

    @Test
    void lookupFindsTheOldestRowOfEachWorkerBehindABacklog() {
        RelayedShard site = new RelayedShard(table, 100);
        site.send(SITES, "Ada", 1_200);
        site.send(new ShardId("others", 0), "Bob", 1);
        site.add(OutboxRow.Operation.ENLIST, "Bob");
        site.add(OutboxRow.Operation.TERMINATE, "Eve");
        List<Runnable> queries = new ArrayList<>();
        OutboxLookups lookups = new OutboxLookups(table.database(), queries::add);

        List<CompletableFuture<Long>> answers = Stream.of("Ada", "Bob", "Eve", "Zoe")
                .map(name -> lookups.oldestRowAt(SITES.kind(), name))
                .toList();
        queries.forEach(Runnable::run);

        assertThat(answers).map(answer -> answer.join() <= site.now).containsExactly(true, false, true, false);
    }

    @Test
    void loadHoldsTheWorkersWithOtherRowsThanMessages() {
        RelayedShard site = withDeadlines();
        site.add(OutboxRow.Operation.RUN, "every");
        Shard loaded = Shard.stored(ShardVersion.NONE, 2);

        table.fill(Map.of(SITES, loaded), site.now, filled -> {});

        assertThat(loaded.living())
                .filteredOn(worker -> worker.entry().heldUntil() > site.now)
                .map(WorkerSnapshot::name)
                .containsExactly("every");
    }

    @Test
    void backlogBlocksNoOtherWorkerAndArrivesOnceInOrder() {
        RelayedShard site = new RelayedShard(table, 100);
        site.send(SITES, "Bob", BACKLOG);
        site.add(OutboxRow.Operation.RUN, "Bob");
        site.step();
        assertThat(site.commands).hasSize(1);
        assertThat(site.shard.nextDueAt()).as("the worker is not held").isLessThanOrEqualTo(site.now);
        assertThat(site.runFor(10_000)).isLessThan(20);

        List<String> others = List.of("Ada", "Bob 2", "bob", "🦸");
        others.forEach(name -> site.send(SITES, name, 2));
        site.runFor(10);
        assertThat(others).map(site::take).containsOnly(numbers(2));

        List<Integer> received = new ArrayList<>();
        for (int step = 0; step < 20; step++) {
            received.addAll(site.take("Bob"));
            site.step();
        }
        assertThat(received).isEqualTo(numbers(BACKLOG));
        assertThat(sql.queryForList("SELECT id FROM dispatch_outbox")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void namedWorkerOvertakesAFanOut(int pagesBefore) {
        RelayedShard site = new RelayedShard(table, 9);
        List<String> targets = numbers(5 * OutboxRelay.PAGE).stream()
                .map(number -> "Target " + number)
                .toList();
        site.send(SITES, "Zoe", 2);
        site.add(targets.stream()
                .map(name -> TestMail.send(SITES, TestMail.message(name, 0)))
                .toList());
        site.send(SITES, "Zoe", 1);
        numbers(pagesBefore).forEach(page -> site.step());

        site.wake("Zoe");

        assertThat(site.take("Zoe")).containsExactly(0, 1, 0);
        assertThat(targets).anyMatch(name -> site.shard.find(name) == null);
        site.runFor(100);
        assertThat(targets).map(site::take).containsOnly(numbers(1));
        assertThat(site.take("Zoe")).isEmpty();
    }

    @Test
    void backlogOfANamedWorkerHidesNoOtherAndGetsAPass() {
        RelayedShard site = new RelayedShard(table, BACKLOG);
        site.relay.continuePass(Map.of(), mock());
        site.send(SITES, "Bob", BACKLOG);
        site.send(SITES, "Eve", 2);
        site.now += 500;
        assertThat(site.relay.untilPass()).isPositive();

        site.wake("Bob", "Eve");

        assertThat(site.take("Eve")).isEqualTo(numbers(2));
        assertThat(site.relay.untilPass()).isZero();
        site.runFor(100);
        assertThat(site.take("Bob")).isEqualTo(numbers(BACKLOG));
    }

    @Test
    void saveComesSoonerIfARowIsReadAgain() {
        RelayedShard site = new RelayedShard(table, 9);
        site.send(SITES, "Bob", 1);
        assertThat(site.wake("Bob")).isEqualTo(200);

        site.send(SITES, "Bob", 2);

        assertThat(site.wake("Bob")).isEqualTo(20);
        assertThat(site.take("Bob")).containsExactly(0, 0, 1);
    }

    @Test
    void wakeUpCallsSkipAWorkerThatWaitsForARetry() {
        RelayedShard site = new RelayedShard(table, 1);
        site.send(SITES, "Bob", 3);

        site.wake("Bob");
        site.wake("Bob");

        assertThat(site.commands).hasSize(1);
        assertThat(site.relay.untilPass()).isZero();
    }

    @Test
    void steadyCommitsStarveNoOlderRow() {
        RelayedShard site = new RelayedShard(table, 9);
        site.send(SITES, "Zoe", 1);

        for (int page = 0; page < 4; page++) {
            String prefix = "Page " + page + ", row ";
            site.add(numbers(BACKLOG).stream()
                    .map(number -> new OutboxRow(0, SITES, OutboxRow.Operation.RUN, 1, prefix + number, null, null))
                    .toList());
            site.step();
        }

        assertThat(site.take("Zoe")).hasSize(1);
    }

    @Test
    void terminateThatCommitsLateTurnsABacklogIntoDeadLetters() {
        RelayedShard site = new RelayedShard(table, 3);
        site.send(SITES, "Bob", 100);
        site.add(OutboxRow.Operation.TERMINATE, "Uncommitted");
        sql.update("UPDATE dispatch_outbox SET kind = 'other' WHERE name = 'Uncommitted'");
        site.send(SITES, "Bob", 5);
        site.runFor(3_000);

        sql.update("UPDATE dispatch_outbox SET kind = 'sites', name = 'Bob' WHERE name = 'Uncommitted'");
        site.runFor(5_000);

        assertThat(site.shard.mailOperations().deadLetters()).hasSize(100);
        assertThat(site.take("Bob")).isEqualTo(numbers(3));
    }

    @Test
    void messagesWaitForRoomInTheHeapButDelayNoTerminate() {
        RelayedShard site = new RelayedShard(table, 9);
        site.isHeapFull = true;
        site.send(SITES, "Ada", 2);
        site.send(SITES, "Bob", 3);
        site.add(OutboxRow.Operation.TERMINATE, "Bob");

        site.runFor(2_000);
        assertThat(site.take("Ada")).isEmpty();
        assertThat(site.shard.mailOperations().deadLetters())
                .hasSize(3)
                .noneMatch(each -> each.message().hasBody());

        site.isHeapFull = false;
        site.runFor(2_000);
        assertThat(site.take("Ada")).isEqualTo(numbers(2));
    }

    private static void sendLarge(RelayedShard site, int count) {
        byte[] body = "1".repeat(500_000).getBytes(StandardCharsets.UTF_8);
        site.add(TestMail.waiting("Ada", 0, count).stream()
                .map(each -> TestMail.send(SITES, each.withBody(body).message()))
                .toList());
    }

    @Test
    void wakeUpCallReadsSmallAndLargeRowsInOrderUpToTheBytesOfAPage() {
        RelayedShard site = new RelayedShard(table, 100);
        sendLarge(site, 1);
        site.send(SITES, "Ada", 2);
        sendLarge(site, 9);
        site.send(SITES, "Ada", 1);

        site.wake("Ada");

        assertThat(site.take("Ada")).containsExactly(0, 0, 1, 0, 1, 2, 3, 4, 5, 6, 7);
        assertThat(site.relay.untilPass()).isZero();
    }

    @Test
    void largeMessagesArriveInSmallPages() {
        RelayedShard site = new RelayedShard(table, 100);
        sendLarge(site, 12);
        site.send(SITES, "Bob", 1);

        site.runFor(500);

        assertThat(site.commands).map(command -> command.changes().size()).containsExactly(9, 1, 3);
        assertThat(site.take("Ada")).isEqualTo(numbers(12));
    }

    @Test
    void damagedRowBlocksOnlyItsWorker(CapturedOutput log) {
        RelayedShard site = new RelayedShard(table, 9);
        for (String damage : List.of("'{'", "'{}'", "'[1]'", "NULL")) {
            site.send(SITES, "Bob", 1);
            sql.update("UPDATE dispatch_outbox SET created_at = 2, state = " + damage + " WHERE created_at = 1");
        }
        site.send(SITES, "Bob", 2);
        site.send(SITES, "Eve", 2);

        site.runFor(2_000);
        assertThat(site.take("Eve")).isEqualTo(numbers(2));
        assertThat(site.take("Bob")).isEmpty();
        assertThat(log.toString().lines().filter(line -> line.contains("damaged message for Bob")))
                .hasSize(4);

        sql.update("DELETE FROM dispatch_outbox WHERE created_at = 2");
        site.step();
        assertThat(site.take("Bob")).isEqualTo(numbers(2));
    }

    @Test
    void backupThatHasMissedACommandSkipsTheLaterRows() {
        RelayedShard site = new RelayedShard(table, 9);
        Shard backup = Shard.of(site.shard.snapshot());
        site.send(SITES, "Bob", 2);
        site.add(OutboxRow.Operation.RUN, "Bob");
        site.send(SITES, "Bob", 3);
        site.step();

        site.commands.stream().skip(1).forEach(command -> command.run(backup));
        assertThat(backup.mailOperations().mailbox("Bob")).isEmpty();
        for (int repeat = 0; repeat < 2; repeat++) {
            site.commands.forEach(command -> command.run(backup));
        }
        assertThat(backup.mailOperations().mailbox("Bob"))
                .map(each -> each.message().sentAt())
                .containsExactly(0L, 1L, 0L, 1L, 2L);
    }
}
