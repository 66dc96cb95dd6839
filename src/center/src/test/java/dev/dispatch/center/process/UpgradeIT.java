package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/** Upgrades from the commits in {@code .ci/upgrades.properties} to today's version. */
class UpgradeIT {
    private static final Path TODAY = Path.of(".");
    private static final String[] CITIES = {"Gotham", "Metropolis", "Capitol"};
    private static final int HEROES = 500;
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final TurnRules RULES = new TurnRules(INTERVAL, 0.25, 0.5, 0, 40);

    @RegisterExtension
    static final ProcessCluster cluster = ProcessCluster.ofImmortals(INTERVAL)
            .with("DISPATCH_STORE", "sqlite")
            // so that the number of turns follows from the time, also after a full stop
            .with("DISPATCH_STORE_AFTER_OUTAGE", "catch-up")
            // so that a busy machine loses no center
            .with("DISPATCH_CLUSTER_FAILURE_DETECTION", "20s");

    private final List<CenterProcess> centers = new ArrayList<>();
    private final List<CenterApi> apis = new CopyOnWriteArrayList<>();

    /** The heroes that must exist. */
    private final Set<String> living = new HashSet<>();

    @BeforeEach
    void useNewStore(@TempDir Path folder) {
        cluster.with("DISPATCH_STORE_FILE", folder.resolve("heroes.db").toString());
    }

    @AfterEach
    void kill() {
        cluster.kill();
    }

    private static List<String> commits(String key) throws IOException {
        return List.of(PropertiesLoaderUtils.loadProperties(new FileSystemResource(".ci/upgrades.properties"))
                .getProperty(key)
                .split(",", -1));
    }

    static List<String> refused() throws IOException {
        return commits("refused");
    }

    @Test
    void rollingUpgradeAndRollbackLoseNothing() throws IOException {
        upgradeAndRollBack(commits("compatible").get(0));
    }

    static List<String> older() throws IOException {
        return commits("older").stream().filter(commit -> !commit.isEmpty()).toList();
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("older")
    @Nightly
    void rollingUpgradeFromAnOlderCommitLosesNothing(String commit) {
        upgradeAndRollBack(commit);
    }

    private void upgradeAndRollBack(String commit) {
        Path earlier = CenterProcess.build(commit);
        start(earlier, CITIES);
        enlist();

        underLoad("Upgrade", () -> replaceEach(TODAY));
        underLoad("Rollback", () -> replaceEach(earlier));

        // Both versions have written to the store
        stopAll();
        start(earlier, "Gotham");
        assertNothingLost();
    }

    @ParameterizedTest
    @MethodSource("refused")
    @Nightly
    void versionsThatRefuseEachOtherUpgradeByAFullStop(String commit) {
        Path earlier = CenterProcess.build(commit);
        start(earlier, "Gotham", "Metropolis");
        enlist();
        underLoad("Before", () -> assertRefused(TODAY));

        stopAll();
        start(TODAY, "Gotham", "Metropolis");

        assertNothingLost();
        underLoad("After", () -> assertRefused(earlier));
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

    private void assertRefused(Path project) {
        CenterProcess center = cluster.startIn(project, "Capitol").get(0);

        await().atMost(Duration.ofSeconds(150)).until(() -> !center.output().isEmpty());
        assertThat(center.exitStatus()).as(center.output()).isEqualTo(1);
        assertThat(center.output().lines()).singleElement().asString().contains("The protocol of this version is");
        cluster.apis(centers);
        assertThat(centers).extracting(CenterProcess::output).noneMatch(log -> log.contains("\tat "));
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
