package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.center.superhero.registry.NameTakenException;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.sql.dialect.Dialects;
import dev.dispatch.grid.sql.pool.ConnectionPool;
import dev.dispatch.grid.store.StoreStatus;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Clusters whose heroes outlive the last center. */
@Slow
class ColdStartTests {
    @TempDir
    static Path folder;

    private final Path file = folder.resolve(System.nanoTime() + ".db");

    @RegisterExtension
    final TestCluster cluster = new TestCluster(
            "dispatch.store.type=sqlite",
            "dispatch.store.file=" + file,
            // A center saves a roster only after a beat, and these tests beat after their changes
            "dispatch.store.acknowledge=memory");

    @Test
    void drainedCenterRestoresTheHeroesWhenItIsResumedAfterTheLastActiveOneIsLost() {
        TestCenter gotham = cluster.start("Gotham", "Metropolis").get(0);
        TestCenter metropolis = cluster.center("Metropolis");
        gotham.registry().enlist(300);
        gotham.setDrained(metropolis, true);
        RunningStore.awaitSaved(cluster);
        Map<String, WorkerSnapshot> before = gotham.workers();

        gotham.crash();
        await().until(() -> !metropolis.centers().instances().gate().hasEnoughInstances());
        metropolis.setDrained(metropolis, false);

        awaitHeroes(metropolis, before, Duration.ZERO);
    }

    @Test
    void heroesAreTheSameAfterCrashes() {
        cluster.pass(Duration.ofDays(1));
        cluster.start("Gotham", "Metropolis", "Capitol");
        TestCenter gotham = cluster.centers().get(0);
        assertThat(gotham.registry().enlist(300)).isEqualTo(300);
        gotham.enlist("Robin");
        gotham.registry().terminate("Robin");
        cluster.patrol(Duration.ofSeconds(33));
        RunningStore.awaitSaved(cluster);
        Map<String, WorkerSnapshot> before = gotham.workers();
        assertThat(before).hasSizeBetween(20, 299);

        // Both copies of many rosters are lost at once
        cluster.centers().get(2).crash();
        cluster.centers().get(1).crash();
        awaitHeroes(gotham, before, Duration.ZERO);

        RunningStore.awaitSaved(cluster);
        gotham.crash();
        cluster.pass(Duration.ofHours(50));
        TestCenter later = cluster.start("Gotham");
        awaitHeroes(later, before, Duration.ofHours(50));
        assertThat(later.registry().lookUp("Robin").tombstone()).isNull();
        EndedHeroes ended = later.bean(EndedHeroes.class);
        assertThat(ended.find("Robin"))
                .hasValueSatisfying(end -> assertThat(end.cause()).isEqualTo(Tombstone.Cause.TERMINATED));
        String living = before.keySet().iterator().next();
        assertThat(ended.find(living)).isEmpty();
        assertThat(ended.find("nobody")).isEmpty();
        assertThatThrownBy(() -> later.enlist(living)).isInstanceOf(NameTakenException.class);
        cluster.patrol(Duration.ofSeconds(4));
        Map<String, WorkerSnapshot> after = later.workers();
        assertThat(after)
                .isNotEmpty()
                .allSatisfy((name, hero) -> assertThat(before.get(name))
                        .extracting(WorkerSnapshot::turns)
                        .isEqualTo(hero.turns() - 1));

        // The clock of the next center is behind that of the last one
        later.enlist("Batman");
        later.registry().terminate("Batman");
        RunningStore.awaitSaved(cluster);
        later.crash();
        cluster.pass(Duration.ofHours(-2));
        TestCenter earlier = cluster.start("Gotham");
        awaitHeroes(earlier, after, Duration.ofHours(-2));
        earlier.enlist("Batman");
        RunningStore.awaitSaved(cluster);
    }

    /** Lets a minute pass after the store is opened, and before the center gets its rosters. */
    record SlowStart(TestCluster cluster) implements SmartInitializingSingleton {
        @Override
        public void afterSingletonsInstantiated() {
            cluster.pass(Duration.ofMinutes(1));
        }
    }

    @Test
    void timeStandsStillDuringASlowStart() {
        TestCenter gotham = cluster.start("Gotham");
        gotham.registry().enlist(30);
        Map<String, WorkerSnapshot> before = gotham.workers();
        long stoppedAt = cluster.now();

        for (Duration untilNextStart : List.of(Duration.ofHours(1), Duration.ofSeconds(4))) {
            RunningStore.awaitSaved(cluster);
            gotham.leave();
            cluster.pass(untilNextStart);
            gotham = cluster.startWith("Gotham", "spring.main.sources=" + SlowStart.class.getName());

            awaitHeroes(gotham, before, Duration.ofMillis(cluster.now() - stoppedAt));
        }
    }

    @Test
    void longRunningCenterSavesTurnsAndContinuesInTheLatestRun() {
        TestCenter gotham = cluster.startWith("Gotham", "dispatch.hero.max-wound=0");
        gotham.enlist("Batman");
        RunningStore.awaitSaved(cluster);
        cluster.patrol(Duration.ofSeconds(9));

        // Turns are saved once in the time of a thousand turns: a cold start replays those since then
        cluster.pass(Duration.ofSeconds(4_000));
        HeroDatabase database = gotham.bean(HeroDatabase.class);
        int roster = gotham.bean(Rosters.class).key("Batman");
        await().untilAsserted(() -> assertThat(database.find(roster, "Batman"))
                .hasValueSatisfying(hero -> assertThat(hero.turns()).isGreaterThanOrEqualTo(2)));

        // As if this center had been frozen while the others stopped and started again
        Run first = database.runs().all().get(0);
        long restart = cluster.now() + Duration.ofMinutes(2).toMillis();
        database.runs().open(() -> restart, first.rules(), first.partitions(), true, false);
        cluster.pass(Duration.ofMinutes(3));
        await().untilAsserted(() -> assertThat(database.runs().all())
                .last()
                .returns(2, Run::number)
                .returns(cluster.now(), Run::lastAliveAt));
    }

    @Test
    void heroesAreSavedAgainWhenTheFileIsReplacedOrDeleted() throws IOException {
        TestCenter gotham = cluster.start("Gotham");
        gotham.registry().enlist(200);
        RunningStore.awaitSaved(cluster);
        Path copy = Path.of(file + ".copy");
        new JdbcTemplate(gotham.bean(DataSource.class)).execute("VACUUM INTO '" + copy + "'");
        gotham.enlist("Robin");
        RunningStore.awaitSaved(cluster);
        cluster.start("Metropolis"); // takes over heroes that Gotham has saved
        cluster.awaitSize(2);

        replaceFileBy(copy);
        awaitInFile(201);

        Path other = Path.of(file + ".other");
        try (ConnectionPool connections = ConnectionPool.sqlite(other, false)) {
            new HeroDatabase(connections, Dialects.SQLITE, other.toString(), "other").migrate();
        }
        replaceFileBy(other);
        assertThat(cluster.centers())
                .allSatisfy(center -> await().untilAsserted(
                                () -> assertThat(center.bean(StoreStatus.class).failure())
                                        .startsWith(file + " belongs to the cluster other")));
        awaitInFile(0);
        assertThat(gotham.registry().count()).isEqualTo(201);

        // The logs of SQLite stay, as after a careless rm
        Files.delete(file);
        awaitInFile(201);
        Files.delete(file);
        cluster.centers().parallelStream().forEach(TestCenter::leave);
        cluster.pass(Duration.ofMinutes(1));
        assertThat(cluster.start("Gotham").registry().count()).isEqualTo(201);
    }

    @Test
    void settingsSayHowHeroesGoOn() {
        TestCenter gotham = cluster.startWith("Gotham", "dispatch.hero.max-wound=0");
        gotham.enlist("Batman");
        cluster.patrol(Duration.ofSeconds(9));
        RunningStore.awaitSaved(cluster);
        gotham.crash();
        cluster.pass(Duration.ofSeconds(40));

        TestCenter accepted = cluster.startWith(
                "Gotham",
                "dispatch.hero.max-wound=1",
                "dispatch.store.accept-rules=true",
                "dispatch.store.after-outage=catch-up");
        assertThat(accepted.registry().find("Batman")).isPresent();
        for (int beat = 0; beat < 15; beat++) {
            cluster.pass(Duration.ofMillis(10));
            cluster.beat();
            accepted.sweep();
        }
        assertThat(RunningStore.batman(accepted).turns()).isEqualTo(12);

        accepted.crash();
        assertThatThrownBy(() -> cluster.startWith("Gotham", "dispatch.hero.max-wound=2"))
                .rootCause()
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("DISPATCH_STORE_ACCEPT_RULES");
    }

    private void replaceFileBy(Path other) throws IOException {
        Files.deleteIfExists(Path.of(file + "-wal"));
        Files.deleteIfExists(Path.of(file + "-shm"));
        Files.move(other, file, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Waits until the next start would find so many heroes. A connection of a center may have another file open. */
    private void awaitInFile(int heroes) {
        await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(() -> {
            assertThat(file).exists(); // the connection would create it
            assertThat(new JdbcTemplate(new DriverManagerDataSource("jdbc:sqlite:" + file))
                            .queryForObject("SELECT count(*) FROM heroes", Integer.class))
                    .isEqualTo(heroes);
        });
    }

    /** Waits until a center has the same heroes as before, with their deadlines moved. */
    private static void awaitHeroes(TestCenter center, Map<String, WorkerSnapshot> before, Duration outage) {
        await().ignoreExceptions().untilAsserted(() -> {
            center.beat();
            assertThat(state(center.workers(), Duration.ZERO)).isEqualTo(state(before, outage));
        });
    }

    /** What must be the same, with deadlines moved. */
    private static Map<String, List<Object>> state(Map<String, WorkerSnapshot> heroes, Duration shift) {
        Map<String, List<Object>> state = new TreeMap<>();
        heroes.forEach((name, hero) -> state.put(
                name, List.of(hero.enlistedAt(), hero.turns(), hero.state(), hero.nextTurnAt() + shift.toMillis())));
        return state;
    }
}
