package dev.dispatch.engine.store;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.cluster.Meters;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.roster.Exchange;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.Results;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The store on SQLite, with seven kinds of real rosters and no cluster. */
class WorkerStoreTests {
    private static final List<String> KINDS = List.of("a", "b", "c", "d", "e", "f", "g");
    private static final Set<Integer> OWN = IntStream.range(0, 53).boxed().collect(Collectors.toSet());
    private static final RosterId FIRST = new RosterId("a", 0);
    private static final RosterId OF_ANOTHER_INSTANCE = new RosterId("a", 53);
    private static final UUID HERE = new UUID(0, 1);
    private static final long LONG_AGO = 1_000;

    private final Map<RosterId, Roster> cluster = new ConcurrentHashMap<>();
    private final StoreStatus status = new StoreStatus(Meters.NONE);
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    /** Each is one statement, or one transaction. */
    private final AtomicInteger connections = new AtomicInteger();

    private final AtomicInteger questionsForBackups = new AtomicInteger();
    private final AtomicInteger tokens = new AtomicInteger();
    private final JdbcTemplate sql;
    private final WorkerTable table;
    private final WorkerStore store;
    private volatile Runnable onConnection = () -> {};
    private volatile CompletableFuture<Boolean> isConnected = completedFuture(true);
    private volatile CompletableFuture<Boolean> backupsAnswer = completedFuture(true);

    WorkerStoreTests(@TempDir Path folder) {
        DriverManagerDataSource file = new DriverManagerDataSource(
                "jdbc:sqlite:" + folder.resolve("workers.db") + "?synchronous=OFF&busy_timeout=30000");
        sql = new JdbcTemplate(file);
        DelegatingDataSource pool = new DelegatingDataSource(file) {
            @Override
            public Connection getConnection() throws SQLException {
                connections.incrementAndGet();
                onConnection.run();
                if (!isConnected.join()) {
                    throw new SQLException("Connection refused");
                }
                return super.getConnection();
            }
        };
        table = new WorkerTable(pool, Dialect.SQLITE, "the store", "shop");
        store = new WorkerStore(table, status, failures::add).opened();
        connections.set(0);
    }

    @AfterEach
    void stop() {
        store.stop();
        assertThat(failures).isEmpty();
    }

    private Map<String, Rosters> kinds() {
        return KINDS.stream().collect(Collectors.toMap(kind -> kind, this::rosters));
    }

    private void start() {
        store.start(kinds(), KINDS.stream().collect(Collectors.toMap(kind -> kind, kind -> Duration.ZERO)), false);
    }

    private StoredRosters rosters() {
        StoredRosters rosters = new StoredRosters(table, InstantSource.system(), () -> {});
        rosters.kinds = kinds();
        return rosters;
    }

    private Rosters rosters(String kind) {
        Rosters rosters = mock(Rosters.class, withSettings().stubOnly());
        when(rosters.own()).thenReturn(OWN);
        when(rosters.all()).thenReturn(IntStream.range(0, 54).boxed().collect(Collectors.toSet()));
        when(rosters.copy(anyInt())).then(call -> cluster.get(new RosterId(kind, call.getArgument(0))));
        when(rosters.load(anyInt(), any()))
                .then(call -> completedFuture(
                        cluster.putIfAbsent(new RosterId(kind, call.getArgument(0)), call.getArgument(1)) == null));
        when(rosters.submit(anyInt(), any())).then(call -> {
            Roster roster = cluster.get(new RosterId(kind, call.getArgument(0)));
            return completedFuture(
                    roster == null
                            ? null
                            : call.<RosterCommand<?>>getArgument(1).run(roster));
        });
        when(rosters.findUnsaved(any(), anyInt())).then(call -> {
            Set<Integer> keys = call.getArgument(0);
            Map<Integer, Roster.UnsavedChanges> answers = new HashMap<>();
            cluster.forEach((id, roster) -> {
                if (id.kind().equals(kind) && keys.contains(id.key())) {
                    answers.put(id.key(), roster.unsaved(call.getArgument(1)));
                }
            });
            return completedFuture(answers);
        });
        when(rosters.markSaved(anyInt(), anyLong(), anyLong(), anyBoolean())).then(call -> {
            questionsForBackups.incrementAndGet();
            boolean isRecorded = roster(new RosterId(kind, call.getArgument(0)))
                    .markSaved(HERE, call.getArgument(2), call.getArgument(3));
            return backupsAnswer.thenApply(answered -> isRecorded);
        });
        return rosters;
    }

    private WorkerRoster roster(RosterId id) {
        return (WorkerRoster) cluster.computeIfAbsent(id, missing -> {
            WorkerRoster roster = WorkerRoster.stored(1);
            UUID home = OWN.contains(id.key()) ? HERE : new UUID(0, 2);
            exchange(roster, home, 0, List.of());
            return roster;
        });
    }

    private List<WorkerSnapshot> exchange(WorkerRoster roster, UUID home, int limit, List<Result> results) {
        return roster.exchange(new Exchange(
                        new Placement(home, "Gotham", Instant.EPOCH),
                        home,
                        "web-1",
                        new Exchange.Request(Set.of(home), false, limit, false, false),
                        tokens.getAndAdd(limit + 1),
                        Results.of(results),
                        new long[0],
                        0))
                .due();
    }

    /** Lets so many workers take a turn that the roster does not list. */
    private void takeTurns(RosterId id, int count) {
        List<Result> results = exchange(roster(id), HERE, count, List.of()).stream()
                .map(worker -> new Result(
                        worker.name(),
                        Objects.requireNonNull(WorkerEntry.of(worker).attempt()).token(),
                        new byte[] {'2'},
                        Deadline.chosen(0, 1),
                        "",
                        Result.Outcome.COMPLETED,
                        0))
                .toList();
        exchange(roster(id), HERE, 0, results);
        assertThat(roster(id).unsaved(0).waiting()).isZero();
    }

    private void enlist(RosterId id, String prefix, int count) {
        List<Result> workers = IntStream.range(0, count)
                .mapToObj(place -> Result.ofNew(prefix + place, new byte[] {'1'}, Deadline.chosen(0, 1)))
                .toList();
        roster(id).enlist(UUID.randomUUID(), Results.of(workers), LONG_AGO);
    }

    private void terminate(RosterId id, String search) {
        roster(id).terminate(UUID.randomUUID(), WorkerSelection.matching(search), System.currentTimeMillis());
    }

    private int living() {
        return Objects.requireNonNull(
                sql.queryForObject("SELECT count(*) FROM dispatch_workers WHERE ended_at IS NULL", Integer.class));
    }

    private static boolean saveNext(StoredRosters rosters) {
        return rosters.saveNext(rosters.findUnsaved(rosters.own(), 0), () -> false);
    }

    private static CompletableFuture<Void> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, new SimpleAsyncTaskExecutor());
    }

    @Test
    void startTakesAFewStatementsForAllRosters() {
        StoredRosters rosters = rosters();
        rosters.own().forEach(id -> enlist(id, "w", 2));
        saveNext(rosters);
        cluster.clear();
        connections.set(0);

        start();
        store.awaitLoaded();

        assertThat(cluster.values()).hasSize(7 * 53).allMatch(roster -> roster.size() == 2);
        assertThat(connections).hasValueLessThanOrEqualTo(4); // the kinds, one page; a second later old ends, a witness
    }

    @Test
    void changesOfAllRostersAreSavedTogether() {
        StoredRosters rosters = rosters();
        rosters.own().forEach(id -> enlist(id, "w", 1));

        assertThat(saveNext(rosters)).isFalse();

        assertThat(connections).hasValue(1);
        assertThat(living()).isEqualTo(7 * 53);
        assertThat(cluster.values()).allMatch(roster -> roster.isSaved(roster.position()));
    }

    /** The row's term decides against an unsaved change of another side, once the row is loaded again. */
    @Test
    void saveOfAWholeRosterRaisesOnlyTheTermsOfChangedWorkers() {
        StoredRosters rosters = rosters();
        roster(FIRST).enter(1);
        enlist(FIRST, "unchanged", 1);
        saveNext(rosters);
        cluster.clear();
        roster(FIRST).enter(2);
        roster(FIRST).restore(table.find(FIRST, "unchanged0").orElseThrow());
        enlist(FIRST, "changed", 1);
        new InstanceTable(table).register("shop", 0, "00");
        table.obey(() -> new Mandate(Mandate.State.GRANTED, 3, 3, 0, ""));
        table.acquire();

        rosters.stale.add(FIRST);
        saveNext(rosters);

        assertThat(sql.queryForList("SELECT name || ' ' || term FROM dispatch_workers", String.class))
                .containsExactlyInAnyOrder("unchanged0 1", "changed0 3");
    }

    @Test
    void onlyUnlistedTurnsAreSavedAtTheEndAndTogether() {
        StoredRosters rosters = rosters();
        rosters.own().forEach(id -> enlist(id, "w", 2));
        saveNext(rosters);
        rosters.own().forEach(id -> takeTurns(id, 1));
        sql.update("DELETE FROM dispatch_workers");
        connections.set(0);

        rosters.saveRest();

        assertThat(connections).hasValue(1);
        assertThat(sql.queryForList("SELECT state FROM dispatch_workers", String.class))
                .hasSize(7 * 53)
                .containsOnly("2");
    }

    @Test
    void unlistedTurnIsSavedAfterItsWorkerAndItsRosterHaveMoved() {
        StoredRosters rosters = rosters();
        enlist(FIRST, "w", 2);
        saveNext(rosters);
        takeTurns(FIRST, 2);
        terminate(FIRST, "w0");
        enlist(FIRST, "new", 1);
        saveNext(rosters);
        cluster.put(
                FIRST, WorkerRoster.of(roster(FIRST).snapshot(), roster(FIRST).extras()));
        sql.update("DELETE FROM dispatch_workers");

        rosters.saveRest();

        assertThat(sql.queryForList("SELECT name FROM dispatch_workers", String.class))
                .containsExactly("w1");
    }

    /** Each batch takes 10 s by the clock of the loop, and waits until the stop has read that clock. */
    @Test
    void stopWaitsForAsLongAsTheLastSaveMakesProgress() {
        enlist(FIRST, "w", 15_000);
        StoredRosters earlier = rosters();
        await().until(() -> !saveNext(earlier));
        takeTurns(FIRST, 15_000);
        AtomicLong nanos = new AtomicLong();
        AtomicLong seen = new AtomicLong();
        Thread stopping = Thread.currentThread();
        StoreLoop loop = new StoreLoop(table, status, failures::add, InstantSource.system(), () -> {
            long now = nanos.get();
            seen.updateAndGet(before -> Thread.currentThread().equals(stopping) ? now : before);
            return now;
        });
        onConnection = () -> {
            if (roster(FIRST).unsaved(0).waiting() > 0) {
                long now = nanos.addAndGet(Duration.ofSeconds(10).toNanos());
                await().until(() -> seen.get() == now);
            }
        };
        loop.serve(kinds(), false);
        loop.start();

        loop.stop(() -> false);

        assertThat(Duration.ofNanos(nanos.get())).hasSeconds(30);
        assertThat(sql.queryForList("SELECT DISTINCT state FROM dispatch_workers", String.class))
                .containsExactly("2");
    }

    @Test
    void lastSaveEndsWhileOthersGoOnEnlisting() {
        StoredRosters rosters = rosters();
        enlist(FIRST, "w", 6_000);
        onConnection = () -> {
            assertThat(connections).hasValueLessThan(10);
            enlist(FIRST, "late " + connections + " ", 6_000);
        };

        rosters.saveRest();

        assertThat(sql.queryForList("SELECT name FROM dispatch_workers WHERE name LIKE 'w%'", String.class))
                .hasSize(6_000);
        onConnection = () -> {};
    }

    @Test
    void backlogIsSavedInBatches() {
        StoredRosters rosters = rosters();
        enlist(FIRST, "w", 5_400);

        assertThat(saveNext(rosters)).isTrue();
        assertThat(roster(FIRST).unsaved(0).waiting()).isPositive().isEqualTo(5_400 - living());

        assertThat(saveNext(rosters)).isFalse();
        assertThat(living()).isEqualTo(5_400);
    }

    @Test
    void rostersTakeTurnsWhenASaveIsLate() {
        StoredRosters rosters = rosters();
        RosterId last = new RosterId("g", 52);
        enlist(FIRST, "w", 12_000);
        enlist(last, "w", 1);

        assertThat(rosters.saveNext(rosters.findUnsaved(rosters.own(), 0), () -> true))
                .isTrue();
        assertThat(roster(last).unsaved(0).waiting()).isOne();
        rosters.saveNext(rosters.findUnsaved(rosters.own(), 0), () -> true);

        assertThat(roster(last).unsaved(0).waiting()).isZero();
        assertThat(roster(FIRST).unsaved(0).waiting()).isPositive();
    }

    @Test
    void laterSaveDoesNotHideThatLoadedRowsAreLost() {
        enlist(FIRST, "old", 3);
        saveNext(rosters());
        cluster.clear();
        StoredRosters rosters = rosters();
        rosters.load(rosters.own(), () -> false);
        assertThat(rosters.hasLostWitness(rosters.own())).isFalse();

        sql.update("DELETE FROM dispatch_workers");
        enlist(FIRST, "new", 1);
        saveNext(rosters);

        assertThat(living()).isOne();
        assertThat(rosters.hasLostWitness(rosters.own())).isTrue();
    }

    @Test
    void oldEndDoesNotHideThatRowsAreLost() {
        StoredRosters rosters = rosters();
        rosters.own().forEach(id -> enlist(id, "w", 1));
        enlist(FIRST, "ended", 1);
        saveNext(rosters);
        roster(FIRST).terminate(UUID.randomUUID(), WorkerSelection.matching("ended"), LONG_AGO);
        saveNext(rosters);
        for (int check = 0; check < 3; check++) {
            assertThat(rosters.hasLostWitness(rosters.own())).isFalse();
        }

        sql.update("DELETE FROM dispatch_workers");

        assertThat(rosters.hasLostWitness(rosters.own())).isTrue();
    }

    @Test
    void manyEndsAreCountedToALimitAndDeletedInSteps() {
        sql.update("""
                WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 60000)
                INSERT INTO dispatch_workers (kind, roster, name, state, enlisted_at, turn, took_millis, version, paused, failures, ended_at)
                SELECT iif(n % 2, 'a', 'b'), 0, 'w' || n, '1', 0, 0, 0, 0, 0, 0, n FROM numbers""");
        assertThat(store.listEnded("a", "", 0, 0, 1).matching()).isEqualTo(10_000);
        Set<RosterId> own = Set.of(new RosterId("a", 0), new RosterId("b", 0));
        long now = System.currentTimeMillis();

        for (int left : List.of(10_000, 0)) {
            table.maintain(own, now);
            assertThat(sql.queryForObject("SELECT count(*) FROM dispatch_workers", Integer.class))
                    .isEqualTo(left);
        }
        connections.set(0);
        table.maintain(own, now + 1_000);
        assertThat(connections).hasValue(0);
    }

    @Test
    void lookupInAStoreThatFailsSaysWhy() {
        isConnected = completedFuture(false);

        assertThatThrownBy(() -> store.findEnded("a", 0, "Ada", 0))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessage("the store failed: Connection refused");
    }

    @Test
    void stopSavesAllChangesOfAnotherInstance() {
        enlist(OF_ANOTHER_INSTANCE, "w", 5_400);
        start();

        store.stop();

        assertThat(living()).isEqualTo(5_400);
    }

    @Test
    void endsWaitForTheirBackupsWhichAreAskedTogether() {
        StoredRosters rosters = rosters();
        List<RosterId> ids = List.of(FIRST, new RosterId("g", 52));
        ids.forEach(id -> enlist(id, "w", 1));
        saveNext(rosters);
        ids.forEach(id -> terminate(id, ""));

        assertEndsWaitForBackups(() -> saveNext(rosters), 2);
    }

    @Test
    void endsAtAnotherInstanceWaitForTheirBackups() {
        StoredRosters rosters = rosters();
        enlist(OF_ANOTHER_INSTANCE, "w", 1);
        rosters.saveRest();
        terminate(OF_ANOTHER_INSTANCE, "");

        assertEndsWaitForBackups(rosters::saveRest, 1);
    }

    @Test
    void newWorkerIsSavedOnlyWhenTheBackupsHaveIt() {
        StoredRosters rosters = rosters();
        enlist(FIRST, "w", 1);
        backupsAnswer = new CompletableFuture<>();

        CompletableFuture<Void> saved = inBackground(() -> saveNext(rosters));

        await().until(() -> questionsForBackups.get() == 1);
        int early = living();
        backupsAnswer.complete(true);
        saved.join();
        assertThat(List.of(early, living())).containsExactly(0, 1);
    }

    private void assertEndsWaitForBackups(Runnable save, int ends) {
        questionsForBackups.set(0);
        backupsAnswer = new CompletableFuture<>();

        CompletableFuture<Void> saved = inBackground(save);

        await().until(() -> questionsForBackups.get() == ends);
        assertThat(living()).isEqualTo(ends);
        backupsAnswer.complete(true);
        saved.join();
        assertThat(living()).isZero();
    }

    /** Makes more changes than a roster lists. */
    private void overflow(RosterId id) {
        while (!roster(id).unsaved(0).overflowed()) {
            roster(id).steer(UUID.randomUUID(), WorkerSelection.matching(""), WorkerRoster.Steering.PAUSE, LONG_AGO);
        }
    }

    @Test
    void rosterThatHasOverflowedIsSavedWhole() {
        StoredRosters rosters = rosters();
        enlist(FIRST, "old", 3);
        saveNext(rosters);
        terminate(FIRST, "old");
        enlist(FIRST, "new", 100);
        overflow(FIRST);

        saveNext(rosters);

        assertThat(living()).isEqualTo(100);
        assertThat(roster(FIRST).isSaved(roster(FIRST).position())).isTrue();
    }

    @Test
    void mergedRosterOfAnotherInstanceIsSavedWholeAtTheEnd() {
        enlist(OF_ANOTHER_INSTANCE, "w", 3);
        Roster side = roster(OF_ANOTHER_INSTANCE);
        side.markSaved(new UUID(0, 2), side.position(), false);
        cluster.put(OF_ANOTHER_INSTANCE, Roster.merge(side, side));

        rosters().saveRest();

        assertThat(living()).isEqualTo(3);
    }

    @Test
    void storeThatHangsBeforeAnyRosterIsLoadedIsNotSafe() {
        isConnected = new CompletableFuture<>();
        start();
        CompletableFuture<Void> loaded = inBackground(store::awaitLoaded);
        await().until(() -> connections.get() > 0);

        assertThat(status.isSafe(System.nanoTime() + Duration.ofSeconds(31).toNanos()))
                .isFalse();
        assertThat(loaded).isNotDone();

        long hungUntil = System.nanoTime();
        isConnected.complete(true);
        loaded.join();
        assertThat(cluster).hasSize(7 * 53);
        await().until(() -> status.isSafe(hungUntil + StoreStatus.TOLERANCE.toNanos()));
    }

    @Test
    void startDoesNotWaitForAStoreThatFails() {
        isConnected = completedFuture(false);

        assertThat(store.sample("a")).isEmpty();
        assertThat(store.sample("b")).isEmpty();
        assertThat(connections).hasValue(1);
        enlist(FIRST, "w", 3);
        start();
        store.awaitLoaded();

        assertThat(cluster).containsOnlyKeys(FIRST);
        await().until(() -> status.unsaved() == 3);
        isConnected = completedFuture(true);
        await().until(() -> living() == 3 && status.failure() == null);
    }
}
