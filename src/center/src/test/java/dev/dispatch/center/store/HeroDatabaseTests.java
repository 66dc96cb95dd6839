package dev.dispatch.center.store;

import static dev.dispatch.center.cluster.CenterConfiguration.PROTOCOL;
import static dev.dispatch.center.superhero.Superhero.Activity.FIGHTING;
import static dev.dispatch.center.superhero.Superhero.Activity.RESTING;
import static dev.dispatch.center.superhero.roster.TestRosters.RULES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.store.HeroDatabase.Stored;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.Tombstone.Cause;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.Dialect;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.sql.dialect.Dialects;
import dev.dispatch.grid.sql.pool.ConnectionPool;
import dev.dispatch.grid.store.StoreTable.Row;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PostgresqlServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/** On SQLite and on a real PostgreSQL. */
@ParameterizedClass
@DatabaseSource({"SQLITE", "POSTGRESQL"})
class HeroDatabaseTests {
    private static final TurnRules OTHER_RULES = new TurnRules(Duration.ofSeconds(8), 0.1, 0.5, 40, 40);
    private static final long NOW = 1_764_300_000_123L;
    private static final int PARTITIONS = 3;

    private final Dialect dialect;

    @TempDir
    static Path folder = Path.of("");

    /** All tests of a dialect share a database, except those that change its tables. */
    private static final Map<Dialect, String> SHARED = new HashMap<>();

    private final List<ConnectionPool> pools = new ArrayList<>();
    private String url = "";
    private HeroDatabase database;

    HeroDatabaseTests(String name) {
        dialect = name.equals("SQLITE") ? Dialects.SQLITE : Dialects.POSTGRESQL;
        database = new HeroDatabase(new SimpleDriverDataSource(), dialect, "", "");
    }

    @BeforeEach
    void open() {
        url = SHARED.computeIfAbsent(dialect, first -> newUrl());
        database = center("dispatch");
        database.migrate();
        execute("DELETE FROM heroes");
        execute("DELETE FROM runs");
    }

    private String newUrl() {
        return dialect == Dialects.SQLITE
                ? folder.resolve(System.nanoTime() + "/heroes.db").toString()
                : PostgresqlServer.shared().createDatabase();
    }

    private void useNewDatabase() {
        url = newUrl();
        pools.remove(0).close();
        database = center("dispatch");
        database.migrate();
    }

    @AfterEach
    void close() {
        pools.forEach(ConnectionPool::close);
    }

    /** Another center, which has connections of its own. */
    private HeroDatabase center(String cluster) {
        ConnectionPool pool = dialect == Dialects.SQLITE
                ? ConnectionPool.sqlite(Path.of(url), false)
                : ConnectionPool.postgresql(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD);
        pools.add(pool);
        return new HeroDatabase(pool, dialect, "the store", cluster);
    }

    private Run open(HeroDatabase center, long now) {
        return center.runs().open(() -> now, RULES, PARTITIONS, true, false);
    }

    private static int roster(String name) {
        return Math.floorMod(name.hashCode(), PARTITIONS);
    }

    private static WorkerSnapshot hero(String name, long enlistedAt, int turns) {
        return new WorkerSnapshot(
                name,
                new Superhero(77, turns % 2 == 1 ? FIGHTING : RESTING, turns, 0, 0),
                enlistedAt,
                turns,
                enlistedAt + turns * 4000L,
                0,
                null);
    }

    private static WorkerSnapshot ended(WorkerSnapshot hero, long at, @Nullable Cause cause) {
        return new WorkerSnapshot(
                hero.name(), hero.state(), hero.enlistedAt(), hero.turns(), hero.nextTurnAt(), at, cause);
    }

    private void save(WorkerSnapshot... heroes) {
        save(1, List.of(heroes));
    }

    private void save(int run, List<WorkerSnapshot> heroes) {
        database.save(
                run,
                heroes.stream()
                        .collect(Collectors.groupingBy(hero -> new RosterId(HeroDatabase.KIND, roster(hero.name())))));
    }

    private Map<String, WorkerSnapshot> load(long now) {
        return loadStored(now).map(Stored::hero).collect(Collectors.toMap(WorkerSnapshot::name, hero -> hero));
    }

    private Stream<Stored> loadStored(long now) {
        return IntStream.range(0, PARTITIONS).boxed().flatMap(roster -> database.load(roster, now).stream());
    }

    private @Nullable WorkerSnapshot find(String name) {
        return database.find(roster(name), name).orElse(null);
    }

    @Test
    void savedHeroesAreLoadedAsTheyWere() {
        WorkerSnapshot mia = hero("Mia", NOW, 3);
        WorkerSnapshot fallen = ended(hero("Zoë 🦸🏽", NOW, 9), NOW + 36_000, Cause.FALLEN);
        WorkerSnapshot unknown = ended(hero("🦸".repeat(64), NOW, 9), NOW + 36_000, null);
        save(mia, fallen, unknown);

        assertThat(load(0).values()).containsExactlyInAnyOrder(mia, fallen, unknown);
        assertThat(find("Mia")).isEqualTo(mia);
        assertThat(find("Zoë 🦸🏽")).isEqualTo(fallen);
        assertThat(find("mia")).isNull();
    }

    /** As when the change log of one half of a split has overflowed, and the hero lives in the other half. */
    @Test
    void endIsFinalUnlessItsCauseIsUnknown() {
        WorkerSnapshot living = hero("Mia", NOW, 9);
        save(living);
        database.endMissing(roster("Mia"), Map.of(), NOW + 1, NOW + 40_000);

        save(hero("Mia", NOW, 8));
        assertThat(find("Mia")).isEqualTo(ended(living, NOW + 40_000, null));
        save(living);
        assertThat(find("Mia")).isEqualTo(living);

        database.endMissing(roster("Mia"), Map.of(), NOW + 1, NOW + 40_000);
        WorkerSnapshot end = ended(living, NOW + 36_000, Cause.FALLEN);
        save(end);
        save(living, ended(living, NOW + 48_000, Cause.TERMINATED));
        assertThat(find("Mia")).isEqualTo(end);

        WorkerSnapshot later = hero("Mia", NOW + 1, 0);
        save(later);
        save(end);
        assertThat(find("Mia")).isEqualTo(later);
    }

    @Test
    void rejectedHeroesHoldUpNoOthers() {
        useNewDatabase();
        execute("CREATE UNIQUE INDEX different_turns ON heroes (turns)");
        List<WorkerSnapshot> heroes = new ArrayList<>();
        for (int turns = 0; turns < 5_100; turns++) {
            heroes.add(hero("Hero " + turns, NOW, turns));
        }
        WorkerSnapshot robin = hero("Robin", NOW, 6_000);
        WorkerSnapshot batman = hero("Batman", NOW, 6_001);
        save(robin, batman);
        WorkerSnapshot sameAsRobin = hero("Mia", NOW, 6_000);
        WorkerSnapshot sameAsBatman = hero("Zoë", NOW, 6_001);
        heroes.addAll(250, List.of(sameAsRobin, sameAsBatman));

        assertThat(database.save(1, Map.of(new RosterId(HeroDatabase.KIND, 0), heroes))
                        .keySet())
                .extracting(Row::worker)
                .containsOnly(sameAsRobin, sameAsBatman);
        assertThat(load(0)).hasSize(5_102).containsKeys("Hero 0", "Hero 249", "Hero 250", "Hero 5099");

        List<WorkerSnapshot> namesakes = IntStream.rangeClosed(0, 1_000)
                .mapToObj(index -> hero("Robin " + index, NOW, 6_000))
                .toList();
        assertThatThrownBy(() -> save(1, namesakes)).as("rejects all").isInstanceOf(StoreException.class);
        execute("ALTER TABLE heroes RENAME TO others");
        assertThatThrownBy(() -> save(robin)).isInstanceOf(StoreException.class);
    }

    @Test
    void statementReplacesTheSameRowsAsTheCode() {
        Cause[] causes = {Cause.FALLEN, Cause.TERMINATED, null};
        Random random = new Random(18);
        Map<String, WorkerSnapshot> states = new TreeMap<>();
        Map<String, Integer> runs = new TreeMap<>();
        for (int batch = 1; batch <= 200; batch++) {
            List<WorkerSnapshot> heroes = new ArrayList<>();
            for (int size = random.nextInt(12); size >= 0; size--) {
                WorkerSnapshot hero = hero("Hero " + random.nextInt(20), NOW + random.nextInt(3), random.nextInt(30));
                heroes.add(
                        random.nextInt(6) == 0
                                ? ended(hero, NOW + random.nextInt(9), causes[random.nextInt(3)])
                                : hero);
            }
            save(batch, heroes);
            for (WorkerSnapshot hero : heroes) {
                WorkerSnapshot old = states.get(hero.name());
                if (old == null || HeroWriter.replaces(old, hero)) {
                    states.put(hero.name(), hero);
                    runs.put(hero.name(), batch);
                }
            }
        }

        assertThat(load(0)).isEqualTo(states);
        assertThat(loadStored(0))
                .allSatisfy(
                        stored -> assertThat(runs).containsEntry(stored.hero().name(), stored.run()));
    }

    @Test
    void heroesThatEndedMoreThanAnHourAgoAreNotLoaded() {
        WorkerSnapshot recent = ended(hero("recent", NOW, 1), NOW + 1_000, Cause.FALLEN);
        WorkerSnapshot ofLaterClock = ended(hero("of a later clock", NOW + 3_601_000, 1), NOW - 9, Cause.FALLEN);
        save(hero("alive", NOW, 1), recent, ofLaterClock, ended(hero("old", NOW, 1), NOW + 999, Cause.FALLEN));

        assertThat(load(NOW + 3_601_000)).containsOnlyKeys("alive", "of a later clock", "recent");
    }

    @Test
    void centerJoinsRunThatWasAliveTenSecondsAgo() {
        assertThat(open(database, NOW)).isEqualTo(new Run(1, NOW, NOW, 0, PARTITIONS, PROTOCOL, RULES));
        database.runs().recordHeartbeat(1, NOW + 5_000);
        database.runs().recordHeartbeat(1, NOW + 4_000);

        assertThat(open(center("dispatch"), NOW - 5_000).number()).isEqualTo(1);
        assertThat(open(center("dispatch"), NOW + 15_000).number()).isEqualTo(1);
        // the center that has joined is alive
        assertThat(open(center("dispatch"), NOW + 25_000).number()).isEqualTo(1);
        assertThat(open(center("dispatch"), NOW + 35_001))
                .isEqualTo(new Run(2, NOW + 35_001, NOW + 35_001, 10_000, PARTITIONS, PROTOCOL, RULES));
    }

    @Test
    void deadlinesMoveByOutageOnlyIfTimeStoodStillOrClockWentBack() {
        open(database, NOW);

        assertThat(shiftAt(NOW + 60_000, false)).isZero();
        assertThat(shiftAt(NOW - 60_000, false)).isEqualTo(-120_000);
        assertThat(shiftAt(NOW + 60_000, true)).isEqualTo(120_000);
        assertThat(shiftAt(NOW - 60_000, true)).isEqualTo(-120_000);
    }

    private long shiftAt(long now, boolean stoodStill) {
        return database.runs()
                .open(() -> now, RULES, PARTITIONS, stoodStill, false)
                .shiftMillis();
    }

    @Test
    void otherRulesAreRefusedUntilTheyAreAccepted() {
        open(database, NOW);

        assertThatThrownBy(() -> database.runs().open(() -> NOW, OTHER_RULES, PARTITIONS, true, false))
                .isInstanceOf(StoreException.class)
                .hasMessage("DISPATCH_HERO_TURN_INTERVAL is 8000ms and was 4000ms, "
                        + "DISPATCH_HERO_REST_PROBABILITY is 0.1 and was 0.25, but the heroes in the store have lived by other "
                        + "rules; set them back, or set DISPATCH_STORE_ACCEPT_RULES=true to go on by the new ones");
        assertThat(database.runs().all()).hasSize(1);
        assertThat(database.runs().open(() -> NOW + 1, OTHER_RULES, PARTITIONS, true, true))
                .isEqualTo(new Run(2, NOW + 1, NOW + 1, 0, PARTITIONS, PROTOCOL, OTHER_RULES));
        assertThat(database.runs()
                        .open(() -> NOW + 2, OTHER_RULES, PARTITIONS, true, true)
                        .number())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, PROTOCOL + 1})
    void runOfAnotherProtocolIsRefusedWhileItIsAliveAndThenFollowedByANewRun(int protocol) {
        RunTable runs = database.runs();
        runs.restore(List.of(new Run(1, NOW, NOW, 0, PARTITIONS, protocol, RULES)));
        String refusal = "A version of Dispatch with another protocol uses the store; stop all centers of that version";
        LongSupplier clockWithHeartbeats = () -> {
            runs.recordHeartbeat(1, NOW + 1_000);
            return NOW + 1_000;
        };

        assertThatThrownBy(() -> runs.awaitEndOfOtherProtocol(clockWithHeartbeats))
                .hasMessageStartingWith(refusal);
        assertThatThrownBy(() -> open(database, NOW + 11_000)).hasMessageStartingWith(refusal);

        AtomicLong clock = new AtomicLong(NOW);
        runs.awaitEndOfOtherProtocol(() -> clock.addAndGet(4_000));
        assertThat(open(database, clock.get())).returns(2, Run::number).returns(PROTOCOL, Run::protocol);
    }

    /** A center that has waited with an old time would count the run of the others as dead. */
    @Test
    void clockIsReadWhenNoOtherCenterCanStartRun() {
        center("dispatch");
        LongSupplier clock = () -> {
            assertThat(isLocked(pools.get(1))).isTrue();
            return NOW;
        };

        assertThat(database.runs().open(clock, RULES, PARTITIONS, true, false).startedAt())
                .isEqualTo(NOW);
    }

    private boolean isLocked(ConnectionPool other) {
        List<String> lock = dialect == Dialects.SQLITE
                ? List.of("PRAGMA busy_timeout = 0", "BEGIN IMMEDIATE")
                : List.of("SET lock_timeout = '1ms'", "BEGIN", "UPDATE cluster SET name = name");
        try (Connection connection = other.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : lock) {
                statement.execute(sql);
            }
            return false;
        } catch (SQLException e) {
            return true;
        }
    }

    @Test
    void centersThatCreateTheStoreAtOnceGetOneRun() {
        url = newUrl();
        List<HeroDatabase> centers = List.of(center("dispatch"), center("dispatch"), center("dispatch"));

        assertThat(atOnce(centers, center -> {
                    center.migrate();
                    return open(center, NOW);
                }))
                .containsOnly(new Run(1, NOW, NOW, 0, PARTITIONS, PROTOCOL, RULES));
        assertThat(centers.get(0).runs().all()).hasSize(1);
    }

    @Test
    void centersThatSaveAtOnceLoseNothing() {
        List<HeroDatabase> centers = List.of(center("dispatch"), center("dispatch"), center("dispatch"));

        atOnce(centers, center -> {
            for (int turns = 0; turns < 40; turns++) {
                List<WorkerSnapshot> heroes = new ArrayList<>();
                for (int index = 0; index < 100; index++) {
                    heroes.add(hero("Hero " + index, NOW, turns));
                }
                Collections.shuffle(heroes, new Random(turns));
                center.save(1, Map.of(new RosterId(HeroDatabase.KIND, 0), heroes));
            }
            return center;
        });

        assertThat(database.load(0, 0))
                .hasSize(100)
                .allSatisfy(stored -> assertThat(stored.hero().turns()).isEqualTo(39));
    }

    private static <T> List<T> atOnce(List<HeroDatabase> centers, Function<HeroDatabase, T> work) {
        List<CompletableFuture<T>> results = centers.stream()
                .map(center ->
                        CompletableFuture.supplyAsync(() -> work.apply(center), task -> new Thread(task).start()))
                .toList();
        return results.stream().map(CompletableFuture::join).toList();
    }

    @Test
    void heroesThatLiveOnlyInTheStoreEnd() {
        WorkerSnapshot kept = hero("kept", NOW, 5);
        WorkerSnapshot young = hero("young", NOW + 100, 0);
        WorkerSnapshot ended = ended(hero("ended", NOW, 5), NOW + 20_000, Cause.FALLEN);
        save(kept, young, ended, hero("missing", NOW, 5), hero("replaced", NOW, 5));

        for (int roster = 0; roster < PARTITIONS; roster++) {
            database.endMissing(roster, Map.of("kept", NOW, "replaced", NOW + 50), NOW + 100, NOW + 30_000);
        }

        assertThat(load(0).values())
                .containsExactlyInAnyOrder(
                        kept,
                        young,
                        ended,
                        ended(hero("missing", NOW, 5), NOW + 30_000, null),
                        ended(hero("replaced", NOW, 5), NOW + 30_000, null));
    }

    @Test
    void heroesThatEndedLongAgoAreDeletedAndThoseBeyondTheLimit() {
        WorkerSnapshot alive = hero("alive", NOW - 9_999_999, 1);
        List<WorkerSnapshot> ended = new ArrayList<>();
        for (int at = 1; at <= 5; at++) {
            ended.add(ended(hero("Hero " + at, NOW, 1), NOW + at, Cause.FALLEN));
        }
        ended.add(ended(hero("at the same time", NOW, 1), NOW + 4, Cause.FALLEN));
        save(alive);
        save(1, ended);

        database.deleteEnded(NOW + 2, 10, NOW + 9);
        assertThat(load(0)).containsOnlyKeys("alive", "Hero 2", "Hero 3", "Hero 4", "at the same time", "Hero 5");
        database.deleteEnded(0, 2, NOW + 3);
        assertThat(load(0)).containsOnlyKeys("alive", "Hero 3", "Hero 4", "at the same time", "Hero 5");
        database.deleteEnded(0, 2, NOW + 9);
        assertThat(load(0)).containsOnlyKeys("alive", "Hero 4", "at the same time", "Hero 5");
    }

    @Test
    void storeThatDoesNotFitIsRefused() {
        useNewDatabase();
        open(database, NOW);

        assertThatThrownBy(() -> database.runs().open(() -> NOW, RULES, PARTITIONS + 1, true, false))
                .hasMessage("the store has %d rosters, but this version needs %d; start the version that wrote it"
                        .formatted(PARTITIONS, PARTITIONS + 1));
        assertRefused(
                "other",
                "the store belongs to the cluster dispatch, and DISPATCH_CLUSTER_NAME is other; "
                        + "set DISPATCH_STORE_FILE or DISPATCH_STORE_URL to another one");
        execute("INSERT INTO flyway_schema_history (installed_rank, version, description, type, script, installed_by, "
                + "execution_time, success) VALUES (99, '99', '', 'SQL', '', '', 1, true)");
        assertRefused(
                "dispatch",
                "the store was written by a newer version of Dispatch (schema 99, this one knows 1); "
                        + "start that version, or set DISPATCH_STORE_FILE or DISPATCH_STORE_URL to another one");
        execute("DROP TABLE flyway_schema_history");
        assertRefused(
                "dispatch",
                "the store has the tables of another program; "
                        + "set DISPATCH_STORE_FILE or DISPATCH_STORE_URL to another one");
    }

    private void assertRefused(String cluster, String line) {
        assertThatThrownBy(center(cluster)::migrate)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.isPermanent()).isTrue())
                .hasMessage(line);
    }

    @Test
    void viewShowsTimesAsTimestamps() {
        save(ended(hero("Mia", NOW, 2), NOW + 10_000, Cause.FALLEN));

        String row = new JdbcTemplate(pools.get(0))
                .queryForObject(
                        "SELECT concat_ws(' ', name, turns, enlisted_at, next_turn_at, ended_at, ended_by) FROM heroes_view",
                        String.class);
        assertThat(row)
                .startsWith("Mia 2 2025-11-28")
                .contains("03:20:00.123", "03:20:08.123", "03:20:10.123")
                .endsWith("FALLEN");
    }

    private void execute(String sql) {
        new JdbcTemplate(pools.get(0)).execute(sql);
    }
}
