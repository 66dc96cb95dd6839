package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.dispatch.center.superhero.Career;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRandom;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.LoggedWarnings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ParameterizedClass
@DatabaseSource({"SQLITE", "POSTGRESQL"})
@ExtendWith(OutputCaptureExtension.class)
class HeroImportTests {
    private static final String ANOTHER_STORE = "set DISPATCH_STORE_FILE or DISPATCH_STORE_URL to another one";

    /** More than two pages. */
    private static final int MANY = 10_001;

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(FormerHeroes.class);

    private final TestStore store;

    HeroImportTests(String database, @TempDir Path folder) throws IOException {
        store = TestStore.withoutHeroes(database, folder);
        store.sql().execute("UPDATE runs SET started_at = 0, last_alive_at = 10000, max_wound = 0");
    }

    private static Superhero after(String name, long enlistedAt, List<TurnRules> turns) {
        Superhero hero = Superhero.newcomer(new Career(enlistedAt, TurnRandom.seed(name, enlistedAt), 0, List.of()));
        for (TurnRules rules : turns) {
            hero = rules.turn(hero);
        }
        return hero;
    }

    private long column(String column, String name) {
        return store.number("SELECT " + column + " FROM dispatch_workers WHERE name = ?", name);
    }

    @Test
    void heroIsReplayedByTheRulesAndShiftOfEachLaterRun() {
        store.sql().execute("INSERT INTO runs VALUES (2, 60000, 66000, 50000, 53, 2000, 0.5, 0.1, 5, 3)");
        store.addFormerHero("Ada", 1, 7, 1_000);
        store.addFormerHero("Bo", 2, 60_500, 62_500);

        store.open();

        TurnRules first = new TurnRules(Duration.ofSeconds(1), 0.25, 0.5, 0, 40);
        TurnRules second = new TurnRules(Duration.ofSeconds(2), 0.5, 0.1, 5, 3);
        List<TurnRules> turns = Stream.of(Collections.nCopies(10, first), Collections.nCopies(3, second))
                .flatMap(List::stream)
                .toList();
        assertThat(store.state("Ada")).isEqualTo(after("Ada", 7, turns));
        assertThat(column("turn", "Ada")).isEqualTo(13);
        assertThat(column("next_turn_at", "Ada")).isEqualTo(67_000);
        assertThat(store.state("Bo")).isEqualTo(after("Bo", 60_500, List.of(second, second)));
        assertThat(column("next_turn_at", "Bo")).isEqualTo(66_500);
    }

    @Test
    void heroThatFallsInTheReplayEndsAtItsDeadline() {
        store.sql().execute("UPDATE runs SET rest_probability = 0, win_probability = 0, max_wound = 1");
        store.addFormerHero("Ada", 1, 7, 1_000);
        store.sql().execute("UPDATE heroes SET health = 3");

        store.open();

        assertThat(store.sql().queryForMap("SELECT turns, health, ended_by FROM heroes_view"))
                .isEqualTo(Map.of("turns", 3, "health", 0, "ended_by", "FALLEN"));
        assertThat(column("ended_at", "Ada")).isEqualTo(3_000);
    }

    @Test
    void heroThatEndedForAnUnknownCauseStaysEnded() {
        store.addFormerHero("Ada", 1, 7, 1_000);
        store.sql().execute("UPDATE heroes SET ended_at = 500, ended_by = 'UNKNOWN'");

        store.open();

        assertThat(store.sql().queryForMap("SELECT turns, ended_by FROM heroes_view"))
                .isEqualTo(Map.of("turns", 0, "ended_by", "UNKNOWN"));
    }

    @Test
    void nameIsNormalizedAndGetsASuffixIfItIsTaken(CapturedOutput output) {
        String start = "🦸".repeat(61);
        List<String> names = List.of(
                "Iron  Man",
                "Iron Man",
                "Iron Man 2",
                "Iron\u00a0Man",
                "Bat  Girl",
                "\u00a0",
                start + " ab",
                start + "\u00a0ab");
        names.forEach(name -> store.addFormerHero(name, 1, 7, 20_000));

        store.open();

        assertThat(store.living())
                .containsExactlyInAnyOrder(
                        "Iron Man",
                        "Iron Man 2",
                        "Iron Man 3",
                        "Iron Man 4",
                        "Bat Girl",
                        "Superhero",
                        start + " ab",
                        start + " 2");
        assertThat(store.state("Iron Man")).isEqualTo(after("Iron Man", 7, List.of()));
        assertThat(store.state("Iron Man 3")).isEqualTo(after("Iron  Man", 7, List.of()));
        assertThat(output).contains("Renaming the hero 'Iron  Man' to 'Iron Man 3'");
    }

    @Test
    void heroWhoseRowHasExpiredDoesNotReturn() {
        store.addFormerHero("Ada", 1, 7, 20_000);
        store.open();
        store.sql().execute("DELETE FROM dispatch_workers");

        store.open();

        assertThat(store.living()).isEmpty();
    }

    @Test
    void centersThatStartAtOnceImportOnce() throws Exception {
        store.addFormerHeroes(MANY);
        Callable<Object> start = Executors.callable(() -> store.open());
        ExecutorService centers = Executors.newCachedThreadPool();
        try {
            for (Future<Object> started : centers.invokeAll(Collections.nCopies(3, start))) {
                started.get();
            }
        } finally {
            centers.shutdownNow();
        }

        assertThat(store.living()).hasSize(MANY);
    }

    @Test
    void importThatFailsOnItsLastPageLeavesNothing() {
        store.addFormerHeroes(MANY);
        store.sql().execute("UPDATE heroes SET activity = 'FLYING' WHERE name = 'Hero 9998'");
        assertThatThrownBy(store::open).hasMessageContaining("FLYING");
        assertThat(store.rows("dispatch_workers")).isEmpty();

        store.sql().execute("UPDATE heroes SET activity = 'RESTING'");
        store.open();

        assertThat(store.living()).hasSize(MANY);
    }

    @Test
    void startIsRefusedWhileAnEarlierVersionWritesHeartbeats() {
        InstantSource beatsMeanwhile = () -> {
            store.sql().execute("UPDATE runs SET last_alive_at = last_alive_at + 1");
            return Instant.ofEpochMilli(10_500);
        };

        assertRefused(
                new HeroImport("dispatch", beatsMeanwhile, refusal -> {}),
                "A version of Dispatch with another protocol uses " + store.place()
                        + "; stop all centers of that version first (on Kubernetes, scale to 0)");
    }

    @Test
    void startWaitsUntilTheLastHeartbeatIsTenSecondsOld() {
        store.addFormerHero("Ada", 1, 7, 20_000);
        AtomicLong now = new AtomicLong(18_000);

        store.open(new HeroImport("dispatch", () -> Instant.ofEpochMilli(now.addAndGet(1_000)), refusal -> {}));

        assertThat(now).hasValue(21_000);
        assertThat(store.living()).containsExactly("Ada");
    }

    @Test
    void heroesOfTheEarlierVersionCanBeKeptAfterTheWayBack() {
        goBackAndFollowRemedy("To keep the heroes of the earlier version");

        assertThat(store.living()).containsExactly("Bo");
    }

    @Test
    void heroesOfThisVersionCanBeKeptAfterTheWayBack() {
        goBackAndFollowRemedy("To keep those of this version");

        assertThat(store.living()).containsExactly("Ada");
    }

    private void goBackAndFollowRemedy(String choice) {
        store.addFormerHero("Ada", 1, 7, 20_000);
        store.open();
        runEarlierVersion();

        Throwable refusal = catchThrowable(store::open);
        assertThat(refusal)
                .isInstanceOf(StartRefusedException.class)
                .hasMessageStartingWith(store.place() + " has two sets of heroes")
                .hasMessageNotContaining("\n");
        String remedy = Pattern.compile(choice + ", run \"(.*?)\"")
                .matcher(String.valueOf(refusal.getMessage()))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        Stream.of(remedy.split(";")).forEach(store.sql()::execute);
        store.open();
    }

    private void runEarlierVersion() {
        store.sql().execute("DELETE FROM heroes");
        store.sql().execute("INSERT INTO runs VALUES (2, 60000, 66000, 50000, 53, 1000, 0.25, 0.5, 0, 40)");
        store.addFormerHero("Bo", 2, 60_500, 61_500);
    }

    @Test
    void runningCenterReopensItsStoreAlthoughAnEarlierVersionHasRun() {
        store.addFormerHero("Ada", 1, 7, 20_000);
        store.open();
        HeroImport running = new HeroImport("dispatch", InstantSource.system(), refusal -> {});
        store.open(running);
        runEarlierVersion();

        store.open(running);

        assertThat(store.living()).containsExactly("Ada");
    }

    @Test
    void formerTablesCanBeDroppedAfterTheImport() {
        store.addFormerHero("Ada", 1, 7, 20_000);
        store.open();
        Stream.of("heroes", "runs", "cluster", "flyway_schema_history", "imported_runs")
                .forEach(table -> store.sql().execute("DROP TABLE " + table));

        store.open();

        assertThat(store.living()).containsExactly("Ada");
    }

    @Test
    void storeOfAnotherClusterIsRefused() {
        assertRefused(
                new HeroImport("other", InstantSource.system(), refusal -> {}),
                store.place() + " belongs to the cluster dispatch, and DISPATCH_CLUSTER_NAME is other; "
                        + ANOTHER_STORE);
    }

    @Test
    void storeOfANewerVersionIsRefused() {
        store.sql().execute("UPDATE flyway_schema_history SET version = '99'");

        assertRefused(
                new HeroImport("dispatch", InstantSource.system(), refusal -> {}),
                store.place()
                        + " was written by a newer version of Dispatch (schema 99, this one knows 1); start that version, or "
                        + ANOTHER_STORE);
    }

    @Test
    void databaseOfAnotherProgramIsRefused() {
        store.sql().execute("DROP TABLE runs");

        assertRefused(
                new HeroImport("dispatch", InstantSource.system(), refusal -> {}),
                store.place() + " has the tables of another program; " + ANOTHER_STORE);
    }

    private void assertRefused(HeroImport heroes, String line) {
        assertThatThrownBy(() -> store.open(heroes))
                .isInstanceOf(StartRefusedException.class)
                .hasMessage(line);
        assertThatThrownBy(() -> store.rows("dispatch_workers")).hasMessageContaining("dispatch_workers");
    }
}
