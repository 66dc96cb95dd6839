package dev.dispatch.center.process;

import static dev.dispatch.center.process.CenterContainer.PASSWORD;
import static dev.dispatch.center.process.CenterImage.IMAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.dockerjava.api.model.Volume;
import dev.dispatch.testing.Nightly;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.testcontainers.containers.GenericContainer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The image and the Compose file, used as the documentation says, and faults of containers. Each test begins with three
 * centers and all heroes.
 */
@TestMethodOrder(OrderAnnotation.class)
@Nightly
class ContainerIT {
    @RegisterExtension
    @Order(1)
    static final NetworkLock network = NetworkLock.ofContainers();

    @RegisterExtension
    static final CenterImage image = new CenterImage();

    private static final int HEROES = 300;
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration FAILURE_DETECTION = Duration.ofSeconds(5);

    private static final Map<String, String> SETTINGS = Map.of(
            "DISPATCH_IMAGE", IMAGE,
            "DISPATCH_PASSWORD", PASSWORD,
            "DISPATCH_STORE_PASSWORD", "also known to the tests",
            // not the usual ports, where centers of a developer may run
            "DISPATCH_PUBLISHED_PORTS", "19900-19920",
            "DISPATCH_CLUSTER_DISCOVERY", "tcp",
            "DISPATCH_HERO_TURN_INTERVAL", "1s",
            // heroes that never fall
            "DISPATCH_HERO_MAX_WOUND", "0");

    private static ComposeProject compose;

    /** The oldest first, which is Hazelcast's master. */
    private List<CenterContainer> centers = List.of();

    private HeroSnapshot before = new HeroSnapshot(Instant.EPOCH, Map.of());

    @BeforeAll
    static void createTheProject() {
        compose = new ComposeProject(SETTINGS);
    }

    @AfterAll
    static void removeEverything() {
        // again when a call to the engine took too long
        await().ignoreExceptions().atMost(Duration.ofMinutes(3)).untilAsserted(() -> {
            compose.down(true);
            assertThat(compose.containers()).isEmpty();
        });
    }

    @BeforeEach
    void startThreeCentersWithHeroes() {
        centers = up(3);
        first().enlist(HEROES - first().census().heroes().size());
        CenterApi.awaitBackups(centers.stream().map(CenterContainer::api).toList());
        before = first().census();
    }

    @Test
    void killedCenterIsTakenOverBeforeHeartbeatTimeout() {
        Set<String> others = othersThan(centers.get(2));
        Instant killedAt = Instant.now();

        centers.get(2).kill();

        soon().until(() -> allGoOnAt(others));
        JsonNode takeover = soon().until(
                        () -> first().get("/api/cluster").path("lastTakeover"),
                        last -> last.path("reason").asString().equals("CRASH")
                                && Instant.parse(last.path("at").asString()).isAfter(killedAt));
        assertThat(takeover.path("gapMillis").asLong())
                .isLessThan(FAILURE_DETECTION.minus(INTERVAL).toMillis());
        assertNothingLost();
    }

    @Test
    void pausedCenterIsTakenOverAndRejoins() {
        Set<String> others = othersThan(centers.get(2));

        centers.get(2).pause();
        try {
            soon().until(() -> allGoOnAt(others));
            first().census().assertNothingLostSince(before, INTERVAL);
        } finally {
            centers.get(2).unpause();
        }

        awaitOneCluster(centers);
        assertNothingLost();
    }

    @Test
    void largerSideOfASplitGoesOnAndTheOtherRejoins() {
        CenterContainer cut = centers.get(2);
        Set<String> others = othersThan(cut);
        enlist("Robin");
        CenterApi.awaitBackups(centers.stream().map(CenterContainer::api).toList());

        cut.disconnect();
        try {
            soon().until(() -> allGoOnAt(others));
            String turns = turns(cut);
            terminate("Robin");
            enlist("Nightwing");
            HeroSnapshot now = first().census();
            soon().until(() -> first().census().hasGoneOnSince(now));
            assertThat(turns(cut)).isEqualTo(turns);
        } finally {
            cut.connect();
        }

        awaitOneCluster(centers);
        first().hero("Nightwing");
        terminate("Nightwing");
        assertNothingLost();
        assertThat(centers).extracting(CenterContainer::getLogs).noneMatch(log -> log.contains("com.hazelcast"));
    }

    /**
     * The oldest center reaches both. If the two stayed members of one cluster, each call to all rosters would fail.
     */
    @Test
    void oneOfTwoCentersThatCannotReachEachOtherLeavesUntilItCan() {
        assumeTrue("root".equals(System.getProperty("user.name")), "Needs root, to change the routes of a container");
        CenterContainer a = centers.get(1);
        CenterContainer b = centers.get(2);

        a.cutOffFrom(b);
        try {
            soon().until(() -> first().get("/api/centers").size() == 2
                    && first().census().mostOverdue().toMillis() < 500);
            // the center that was removed notices a moment later
            soon().until(() -> Stream.of(a, b)
                            .map(CenterContainer::api)
                            .filter(CenterApi::isReady)
                            .count()
                    == 1);
            HeroSnapshot now = first().census();
            await().until(() -> first().census().hasGoneOnSince(now));
            assertThat(first().get("/api/centers").size()).isEqualTo(2);
        } finally {
            a.reconnectWith(b);
        }

        awaitOneCluster(centers);
        assertNothingLost();
    }

    @Test
    void noHeroIsLostWhenCentersAreAddedAndStoppedUnderLoad() {
        CreatingClients clients = new CreatingClients("Scaled", List.of(first()));
        try (clients) {
            List<CenterContainer> five = up(5);
            assertThat(five.stream().map(CenterContainer::city)).doesNotHaveDuplicates();
            CenterApi.awaitBackups(five.stream().map(CenterContainer::api).toList());
            centers = up(2);
        }

        assertThat(clients.created()).isNotEmpty();
        assertThat(clients.unexpected()).isEmpty();
        HeroSnapshot after = centers.get(1).api().census();
        assertThat(after.heroes())
                .containsKeys(clients.created().toArray(String[]::new))
                .containsKeys(before.heroes().keySet().toArray(String[]::new));
        assertThat(after.heroes().values()).allMatch(hero -> hero.hasTakenNoTurnTwice(INTERVAL));
    }

    /** With two centers, as each replacement takes a start. */
    @Test
    void rollingRestartKeepsAllHeroesAndStopsAtARefusedCenter() {
        centers = up(2);
        List<String> database = compose.containers("label=com.docker.compose.service=postgres");
        List<String> all = compose.containers();

        Answer refused = compose.run("bin/compose-restart", Map.of("DISPATCH_CLUSTER_BACKUPS", "2"));

        assertThat(refused.status()).as(refused.output()).isEqualTo(1);
        assertThat(refused.output()).contains("DISPATCH_CLUSTER_BACKUPS", "did not start");
        assertThat(compose.containers()).isEqualTo(all).isEqualTo(compose.containers("status=running"));

        Answer restarted = compose.run("bin/compose-restart", Map.of());

        assertThat(restarted.status()).as(restarted.output()).isZero();
        assertThat(compose.containers()).hasSize(3).filteredOn(all::contains).isEqualTo(database);
        centers = awaitCenters(2);
        assertNothingLost();
    }

    /** The last one, because the other tests need the other discovery. */
    @Test
    @Order(Integer.MAX_VALUE)
    void heroesSurviveDownAndUpAndAStoppedCenterStaysDown() {
        compose.down(false);
        assertThat(compose.containers()).isEmpty();
        compose.set("DISPATCH_CLUSTER_DISCOVERY", "multicast");

        centers = up(3);

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(first().census().heroes())
                        .containsOnlyKeys(before.heroes().keySet()));
        assertThat(first().census().heroes().values()).allSatisfy(hero -> {
            assertThat(hero.enlistedAt()).isEqualTo(before.hero(hero.name()).enlistedAt());
            assertThat(hero.turns())
                    .isGreaterThanOrEqualTo(before.hero(hero.name()).turns());
        });
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(compose.containers("health=healthy", "ancestor=" + IMAGE))
                        .hasSize(3));

        first().send("DELETE", "/api/centers/" + first().idOf(centers.get(2).city()));

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(compose.containers("exited=0")).hasSize(1));
        assertThat(compose.containers("status=running", "ancestor=" + IMAGE)).hasSize(2);
    }

    /** Docker mounts /tmp with noexec. */
    @Test
    void sqliteKeepsItsFileInAVolumeWithReadOnlyRoot() {
        try (GenericContainer<?> container = new GenericContainer<>(IMAGE)) {
            container
                    .withEnv(Map.of("DISPATCH_STORE", "sqlite", "DISPATCH_BIND_ADDRESS", "127.0.0.1"))
                    .withTmpFs(Map.of("/tmp", ""))
                    .withCreateContainerCmdModifier(create -> create.withVolumes(new Volume("/dispatch/data"))
                            .getHostConfig()
                            .withReadonlyRootfs(true))
                    .start();
            CenterContainer center = new CenterContainer(container.getContainerId());

            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(center.run(". ./common.sh && get 4900 /actuator/health"))
                            .contains("\"place\":\"data/dispatch.db\"", "\"failure\":\"none\""));
            // the first line follows the first healthy answer
            await().until(() -> !center.getLogs().isEmpty());
            assertThat(center.getLogs().lines())
                    .allSatisfy(
                            line -> assertThat(new JsonMapper().readTree(line).has("@timestamp"))
                                    .isTrue());
            assertThat(center.run("ls data").lines()).contains("dispatch.db");
        }
    }

    private void enlist(String name) {
        assertThat(first().send("POST", "/api/heroes", "{\"name\": \"%s\"}".formatted(name))
                        .statusCode())
                .isEqualTo(201);
    }

    private void terminate(String name) {
        assertThat(first().send("DELETE", "/api/heroes/" + name).statusCode()).isEqualTo(204);
    }

    private void assertNothingLost() {
        HeroSnapshot after = first().census();
        after.assertNothingLostSince(before, INTERVAL);
        await().until(() -> first().census().hasGoneOnSince(after));
    }

    /** Whether all heroes are in these cities and no turn is overdue. */
    private boolean allGoOnAt(Set<String> cities) {
        HeroSnapshot now = first().census();
        return now.mostOverdue().toMillis() < 500
                && now.heroes().values().stream().allMatch(hero -> cities.contains(hero.center()));
    }

    private CenterApi first() {
        return centers.get(0).api();
    }

    private Set<String> othersThan(CenterContainer center) {
        return centers.stream()
                .filter(each -> !each.equals(center))
                .map(CenterContainer::city)
                .collect(Collectors.toSet());
    }

    private static String turns(CenterContainer center) {
        String answer = center.askedFromInside("/actuator/metrics/dispatch.turns");
        assertThat(answer).contains("\"value\":");
        return answer.replaceAll("(?s).*\"value\":([^}]*)}.*", "$1");
    }

    private static ConditionFactory soon() {
        // a request to a center that has just ended may fail
        return await().ignoreExceptions().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(50));
    }

    /**
     * Starts the database and this many centers, or stops the youngest ones, and waits until the rest is one cluster.
     */
    private static List<CenterContainer> up(int count) {
        compose.up(count);
        return awaitCenters(count);
    }

    private static List<CenterContainer> awaitCenters(int count) {
        List<CenterContainer> centers = compose.containers("label=com.docker.compose.service=center").stream()
                .map(CenterContainer::new)
                .toList();
        assertThat(centers).hasSize(count);
        awaitOneCluster(centers);
        List<String> oldestFirst = centers.get(0).api().get("/api/centers").findValuesAsString("city");
        return centers.stream()
                .sorted(Comparator.comparingInt(center -> oldestFirst.indexOf(center.city())))
                .toList();
    }

    private static void awaitOneCluster(List<CenterContainer> centers) {
        await().ignoreExceptions()
                .atMost(Duration.ofMinutes(3))
                .until(() -> centers.stream()
                        .map(CenterContainer::api)
                        .allMatch(center ->
                                center.isReady() && center.get("/api/centers").size() == centers.size()));
    }
}
