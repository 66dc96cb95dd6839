package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.registry.HeroCommand.Enlist;
import dev.dispatch.grid.registry.HeapCapacity;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.WorkerName;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@Slow
class CommandTests extends SharedClusterTest {
    private static final int CLIENTS = 16;

    @Test
    void newOwnerKnowsAnswersOfCrashedOneAndNoBeatThatItIgnored() {
        TestCenter metropolis = cluster.center("Metropolis");
        Rosters rosters = gotham.bean(Rosters.class);
        HeroRosterClient client = gotham.bean(HeroRosterClient.class);
        String name = nameAt(metropolis, rosters);
        int key = rosters.key(name);
        Enlist enlist = new Enlist(UUID.randomUUID(), List.of(name), cluster.now(), gotham.bean(TurnRules.class));
        assertThat(client.execute(key, enlist)).isEqualTo(1);
        cluster.beat();
        cluster.pass(Duration.ofSeconds(4));
        WorkerSnapshot hero = gotham.registry().find(name).orElseThrow().worker();

        // as if the roster had moved while the beat was on its way
        Placement here = new Placement(gotham.centers().self().id(), "Gotham", Instant.ofEpochMilli(cluster.now()));
        HeroCommand.TakeTurns turns = new HeroCommand.TakeTurns(
                here, gotham.centers().instances().membershipView(), gotham.bean(TurnRules.class), true);
        assertThat(rosters.submit(Set.of(key), new HeroCommand.Beat(turns))
                        .toCompletableFuture()
                        .join())
                .isEmpty();
        metropolis.crash();

        assertThat(gotham.registry().find(name))
                .hasValueSatisfying(found -> assertThat(found.worker()).isEqualTo(hero));
        assertThat(client.execute(key, enlist)).isEqualTo(1);
        assertThat(gotham.registry().count()).isEqualTo(1);
    }

    /** Earlier versions kept such blanks in names. */
    @Test
    void storedNameWithNoBreakSpaceIsFoundAndTerminated() {
        String name = "Wonder\u00a0Woman";
        Enlist enlist = new Enlist(UUID.randomUUID(), List.of(name), cluster.now(), gotham.bean(TurnRules.class));
        gotham.bean(HeroRosterClient.class).execute(gotham.bean(Rosters.class).key(name), enlist);

        assertThat(gotham.registry().find(name))
                .hasValueSatisfying(hero -> assertThat(hero.worker().name()).isEqualTo(name));
        assertThat(gotham.registry().terminate(name)).isTrue();
        assertThat(gotham.registry().count()).isZero();
    }

    @Test
    void oneOfManyConcurrentClientsGetsTheName() {
        List<TestCenter> centers = cluster.centers();
        CompletableFuture<String> start = new CompletableFuture<>();
        List<CompletableFuture<LocatedWorker>> attempts = IntStream.range(0, CLIENTS)
                .mapToObj(client -> centers.get(client % centers.size()).registry())
                .map(registry -> start.thenApplyAsync(
                        name -> registry.enlist(new WorkerName(name)), task -> new Thread(task).start()))
                .toList();

        start.complete("Batman");

        assertThat(attempts)
                .filteredOn(attempt ->
                        attempt.handle((hero, failure) -> failure != null).join())
                .hasSize(CLIENTS - 1)
                .allSatisfy(attempt -> assertThat(attempt)
                        .failsWithin(Duration.ZERO)
                        .withThrowableThat()
                        .withCauseInstanceOf(NameTakenException.class));
        assertThat(centers.get(2).registry().count()).isEqualTo(1);
    }

    @Test
    void smallBatchGetsNamesWithoutNumbersWhileTheyAreFree() {
        gotham.registry().enlist(60);

        assertThat(gotham.everybody().keySet()).hasSize(60).noneMatch(name -> name.matches(".*\\d"));
        for (int batch = 0; batch < 12; batch++) {
            assertThat(gotham.registry().enlist(1_000)).isEqualTo(1_000);
        }
        assertThat(gotham.registry().count()).isEqualTo(12_060);
        assertThatThrownBy(() -> gotham.registry().enlist(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> gotham.registry().enlist(1_000_001)).hasMessageContaining("1,000,000");
    }

    @Test
    void repeatedBatchEnlistsNobodyTwiceAndPublishesOneEvent() {
        TestCenter metropolis = cluster.center("Metropolis");
        List<HeroEvent> events = gotham.events(HeroEvent.class);
        List<HeroEvent> others = metropolis.events(HeroEvent.class);

        for (int request = 0; request < 3; request++) {
            assertThat(gotham.registry().enlist(300, "key")).isEqualTo(300);
            assertThat(metropolis.registry().enlist(300, "key")).isEqualTo(300);
            cluster.pass(Duration.ofSeconds(100)); // less than a batch is remembered after its last request
        }
        assertThat(gotham.registry().count()).isEqualTo(300);
        assertThat(events).containsExactly(new HeroEvent.BatchEnlisted(300, "Gotham"));

        gotham.registry().enlist(300, "other key");
        gotham.registry().enlist(200, "key"); // another count is another batch
        gotham.registry().enlist(200);
        gotham.registry().enlist(200);
        cluster.pass(Duration.ofMinutes(3));
        gotham.registry().enlist(300, "key");
        assertThat(gotham.registry().count()).isEqualTo(1_500);
        assertThat(events).hasSize(6);
        assertThat(others).isEmpty();
    }

    @Test
    void batchThatFailedGoesOnThoughEachChunkTakesLong() {
        AtomicInteger calls = new AtomicInteger();
        HeroRegistry slow = registry(gotham.bean(HeapCapacity.class), () -> {
            cluster.pass(Duration.ofSeconds(30));
            // the first call and then every other one recalls the batch
            if (calls.incrementAndGet() == 6) {
                throw new WorkersUnavailableException("planted", null);
            }
            return cluster.clock().instant();
        });

        assertThatThrownBy(() -> slow.enlist(45_000, "key"))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessage("planted. At least 40,000 of 45,000 superheroes were enlisted");
        assertThat(gotham.registry().count()).isEqualTo(40_000);

        assertThat(slow.enlist(45_000, "key")).isEqualTo(45_000);
        assertThat(slow.enlist(45_000, "key")).isEqualTo(45_000);
        assertThat(gotham.registry().count()).isEqualTo(45_000);
    }

    @Test
    void repeatedBatchNeedsMemoryOnlyForTheHeroesThatAreMissing() {
        HeapCapacity capacity = new HeapCapacity(gotham.centers().instances(), gotham.bean(DispatchProperties.class)) {
            @Override
            public long bytes() {
                return 350L * HeroRegistry.BYTES_PER_COPY;
            }
        };
        HeroRegistry full = registry(capacity, cluster.clock());

        assertThat(full.enlist(300, "key")).isEqualTo(300);
        assertThat(full.enlist(300, "key")).isEqualTo(300);
        assertThatThrownBy(() -> full.enlist(51, "other key"))
                .isInstanceOf(InsufficientMemoryException.class)
                .hasMessage("51 superheroes do not fit into the heaps of the centers; 50 more would fit");
    }

    @Test
    void answerIsTheStateOfAHeroWhoseNamesakeEndedInTheSameMillisecond() {
        gotham.enlist("Batman");
        gotham.registry().terminate("Batman");

        LocatedWorker answer = gotham.registry().enlist(new WorkerName("Batman"));

        assertThat(gotham.registry().find("Batman")).contains(answer);
        assertThat(answer.worker().enlistedAt()).isEqualTo(cluster.now() + 1);
    }

    @Test
    void centerThatHasLeftRefusesCommands() {
        HeroRegistry registry = gotham.registry();
        gotham.leave();

        assertThatThrownBy(() -> registry.enlist(new WorkerName("Batman")))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("leaving");
    }

    private HeroRegistry registry(HeapCapacity capacity, InstantSource clock) {
        return new HeroRegistry(
                gotham.bean(Rosters.class),
                gotham.bean(HeroRosterClient.class),
                capacity,
                gotham.bean(TurnRules.class),
                clock,
                event -> {});
    }

    private static String nameAt(TestCenter center, Rosters rosters) {
        UUID member = center.centers().self().id();
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "Hero " + i)
                .filter(name ->
                        rosters.owner(rosters.key(name)).orElseThrow().getUuid().equals(member))
                .findFirst()
                .orElseThrow();
    }
}
