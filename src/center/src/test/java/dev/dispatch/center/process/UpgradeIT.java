package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Upgrades by a full stop from the released version, and one center at a time between two builds of today's. */
class UpgradeIT {
    private static final Path TODAY = Path.of(".");
    private static final String[] CITIES = {"Gotham", "Metropolis", "Capitol"};
    private static final int HEROES = 500;
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final TurnRules RULES = new TurnRules(INTERVAL, 0.25, 0.5, 0, 40);

    @RegisterExtension
    static final ProcessCluster cluster = ProcessCluster.ofImmortals(INTERVAL)
            // so that a busy machine loses no center
            .with("DISPATCH_CLUSTER_FAILURE_DETECTION", "20s");

    private final List<CenterProcess> centers = new ArrayList<>();
    private final List<CenterApi> apis = new CopyOnWriteArrayList<>();

    /** The heroes that must exist. */
    private final Set<String> living = new HashSet<>();

    private final Path folder;

    UpgradeIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void kill() {
        cluster.kill();
    }

    @Test
    void rollingUpgradeAndRollbackLoseNothing(@TempDir Path next) throws IOException {
        CenterProcess.copyWithVersion("next", next);
        useSqlite();
        start(TODAY, CITIES);
        enlist();

        underLoad("Upgrade", () -> replaceEach(next));
        assertThat(apis)
                .allSatisfy(api -> assertThat(
                                api.get("/actuator/info").at("/build/version").asString())
                        .isEqualTo("next"));
        underLoad("Rollback", () -> replaceEach(TODAY));

        // Both builds have written to the store
        stopAll();
        start(TODAY, "Gotham");
        assertNothingLost();
    }

    @Test
    void releasedVersionUpgradesOnlyByAFullStopOnSqlite() {
        upgradeByAFullStop(useSqlite());
    }

    @Test
    @Nightly
    void releasedVersionUpgradesOnlyByAFullStopOnPostgresql() {
        String url = PostgresqlServer.shared().createDatabase();
        useNewStore()
                .with("DISPATCH_STORE", "")
                .with("DISPATCH_STORE_URL", url)
                .with("DISPATCH_STORE_USERNAME", PostgresqlServer.USER)
                .with("DISPATCH_STORE_PASSWORD", PostgresqlServer.PASSWORD);
        upgradeByAFullStop(new DriverManagerDataSource(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD));
    }

    private void upgradeByAFullStop(DataSource store) {
        Path released = CenterProcess.buildReleased();
        start(released, "Gotham");
        enlist();
        underLoad("Before", () -> {
            String remedy = "stop all centers of that version first";
            assertThat(refusalOnTheNetwork(TODAY))
                    .contains(
                            "The center at [127.0.0.1]:%d runs a version of Dispatch with another protocol"
                                    .formatted(cluster.firstMemberPort()),
                            remedy);
            assertThat(refusalInTheStore(TODAY)).contains("A version of Dispatch with another protocol uses", remedy);
        });

        stopAll();
        start(TODAY, "Gotham");
        assertNothingLost();
        underLoad("After", () -> {
            assertThat(refusalOnTheNetwork(released)).contains("The protocol of this version is");
            assertThat(refusalInTheStore(released)).contains("start the version that wrote it");
        });

        // The way back
        stopAll();
        new JdbcTemplate(store).update("UPDATE runs SET partitions = 53");
        start(released, "Gotham");
        assertNothingLost();
    }

    private DataSource useSqlite() {
        Path file = folder.resolve("heroes.db");
        useNewStore().with("DISPATCH_STORE", "sqlite").with("DISPATCH_STORE_FILE", file.toString());
        return new DriverManagerDataSource("jdbc:sqlite:" + file);
    }

    private static ProcessCluster useNewStore() {
        // With catch-up, the number of turns follows from the time, also after a full stop
        return cluster.without("DISPATCH_STORE").with("DISPATCH_STORE_AFTER_OUTAGE", "catch-up");
    }

    private void start(Path project, String... cities) {
        centers.addAll(cluster.startIn(project, cities));
        apis.addAll(cluster.apis(centers));
    }

    private void enlist() {
        var answer = apis.get(0).send("POST", "/api/heroes/batch", "{\"count\": %d}".formatted(HEROES));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
        living.addAll(apis.get(0).census().heroes().keySet());
        assertThat(living).hasSize(HEROES);
        CenterApi.awaitBackups(apis);
    }

    /** The center that stops gets requests as long as it accepts connections. */
    private void replaceEach(Path project) {
        for (int i = 0; i < CITIES.length; i++) {
            centers.get(i).terminate();
            assertThat(centers.get(i).exitStatus()).isIn(0, 143);
            centers.set(i, cluster.startIn(project, CITIES[i]).get(0));
            apis.set(i, centers.get(i).api());
            cluster.apis(centers);
            CenterApi.awaitBackups(apis);
        }
    }

    private void stopAll() {
        centers.forEach(CenterProcess::terminate);
        assertThat(centers).extracting(CenterProcess::exitStatus).isSubsetOf(0, 143);
        centers.clear();
        apis.clear();
    }

    private String refusalOnTheNetwork(Path project) {
        return refusal(cluster.startIn(project, "Capitol").get(0));
    }

    /** Starts a center beyond the ports at which the centers look for each other. */
    private String refusalInTheStore(Path project) {
        int port = IntStream.generate(FreePorts::first)
                .filter(first -> Math.abs(first - cluster.firstMemberPort()) > 200)
                .findFirst()
                .orElseThrow();
        return refusal(cluster.startIn(
                project,
                "bin/center",
                Map.of("CITY_NAME", "Capitol", "DISPATCH_CLUSTER_PORT", "" + port, "PORT", "" + (port + 1))));
    }

    /** Returns the only line that a refused center logs. */
    private String refusal(CenterProcess center) {
        await().atMost(Duration.ofSeconds(150)).until(() -> !center.output().isEmpty());
        assertThat(center.exitStatus()).as(center.output()).isEqualTo(1);
        assertThat(center.output()).hasLineCount(1);
        cluster.apis(centers);
        assertThat(centers).extracting(CenterProcess::output).noneMatch(log -> log.contains("\tat "));
        return center.output();
    }

    private void underLoad(String prefix, Runnable change) {
        RetryingClients clients = new RetryingClients(prefix, apis);
        try (clients) {
            change.run();
            int before = clients.terminations();
            await().until(() -> clients.terminations() > before + 5);
        }
        assertThat(clients.failures()).isEmpty();
        living.addAll(clients.living());
        assertNothingLost();
    }

    /** A terminated hero that is back fails it, too. */
    private void assertNothingLost() {
        CenterApi api = apis.get(0);
        HeroSnapshot before = api.census();
        assertThat(before.heroes()).containsOnlyKeys(living);
        // No turn is missing when all that were due at the first census are taken
        awaitTurnsUpTo(before.at().plus(INTERVAL), api);

        HeroSnapshot after = api.census();
        Instant latest = Instant.now().plus(INTERVAL.multipliedBy(2));
        after.assertNothingLostSince(before, INTERVAL);
        assertThat(after.heroes().values())
                .as("heroes that are ahead of the time, or whose state is not that of their turns")
                .filteredOn(hero -> hero.nextTurnAt().isAfter(latest) || !hero.isReplayOf(RULES))
                .isEmpty();
    }

    /**
     * After a quick restart, heroes repeat all turns since their rows were saved. So only the time without progress has
     * a limit.
     */
    private static void awaitTurnsUpTo(Instant time, CenterApi api) {
        Instant reached = Instant.MIN;
        while (!reached.isAfter(time)) {
            reached = await().until(() -> earliestDeadline(api), reached::isBefore);
        }
    }

    private static Instant earliestDeadline(CenterApi api) {
        return api.census().heroes().values().stream()
                .map(Hero::nextTurnAt)
                .min(Instant::compareTo)
                .orElseThrow();
    }
}
