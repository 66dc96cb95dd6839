package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.center.superhero.registry.PlannedTerminations;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.sql.dialect.Dialects;
import dev.dispatch.grid.sql.pool.ConnectionPool;
import dev.dispatch.grid.store.StoreStatus;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkersUnavailableException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Running centers whose store fails, on a real PostgreSQL. */
@Slow
class StoreFaultTests {
    private final PostgresqlServer server = PostgresqlServer.shared();
    private final String url = server.createDatabase();

    @RegisterExtension
    final TestCluster cluster = new TestCluster(
            "dispatch.store.url=" + url + "?connectTimeout=1&socketTimeout=5",
            "dispatch.store.username=" + PostgresqlServer.USER,
            "dispatch.store.password=" + PostgresqlServer.PASSWORD,
            "dispatch.hero.max-wound=0");

    /** For the tests of other classes, which share the server. */
    @AfterEach
    void startServer() {
        server.start();
    }

    /** Nobody can know before which heroes there are. */
    @Test
    void changesAreRefusedUntilTheStoreAnswersAndTheCenterEndsIfItRefuses() {
        new HeroDatabase(
                        ConnectionPool.postgresql(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD),
                        Dialects.POSTGRESQL,
                        url,
                        "other")
                .migrate();
        server.stop();
        TestCenter gotham = cluster.start("Gotham");
        List<StartRefusedException> refusals = gotham.events(StartRefusedException.class);

        assertThat(gotham.bean(StoreStatus.class).failure()).startsWith(url);
        assertThatThrownBy(() -> gotham.enlist("Batman"))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("loaded");
        assertThat(gotham.bean(Rosters.class).wereLoaded()).isFalse();
        server.start();

        await().untilAsserted(() -> assertThat(refusals)
                .singleElement()
                .satisfies(refusal -> assertThat(refusal)
                        .hasMessageContaining("belongs to the cluster other, and DISPATCH_CLUSTER_NAME is dispatch")));
    }

    @Test
    void heroThatTheDatabaseRejectsIsNotConfirmed() {
        TestCenter gotham = startSaving();
        PostgresqlServer.execute(url, "ALTER TABLE heroes ADD CHECK (name <> 'Joker')");

        assertThatThrownBy(() -> gotham.enlist("Joker"))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("The store has rejected a hero");
        assertThat(gotham.registry().enlist(200)).as("also in the same roster").isEqualTo(200);
    }

    /** Somebody has put another database in the place of the old one. */
    @Test
    void oldestCenterKeepsHeroesThatNoOtherCenterHas() {
        TestCenter gotham = startSaving();
        gotham.enlist("Batman");
        RunningStore.awaitSaved(cluster);
        // This stop is a crash, so the restart empties an unlogged table before any center can connect
        PostgresqlServer.execute(url, "ALTER TABLE runs SET UNLOGGED");
        server.stop();
        TestCenter metropolis = cluster.start("Metropolis");
        TestCenter capitol = cluster.start("Capitol");
        cluster.awaitSize(3);
        gotham.leave();
        List<StartRefusedException> refusals = metropolis.events(StartRefusedException.class);
        List<StartRefusedException> others = capitol.events(StartRefusedException.class);
        server.start();

        await().untilAsserted(() -> {
            assertThat(others).hasSize(1);
            assertThat(metropolis.bean(StoreStatus.class).failure())
                    .contains("is not the store of the running cluster");
        });
        assertThat(refusals).isEmpty();
        assertThat(metropolis.registry().find("Batman")).isPresent();
    }

    @Test
    void runsAndHeroesAreSavedAgainWhenAllTablesAreDropped() {
        TestCenter gotham = startSaving();
        gotham.registry().enlist(100);
        RunningStore.awaitSaved(cluster);

        PostgresqlServer.execute(url, "DROP SCHEMA public CASCADE; CREATE SCHEMA public");
        RunningStore.awaitSaved(cluster);
        assertThat(gotham.registry().count()).isEqualTo(100);
    }

    @Test
    void changesAreRefusedDuringAnOutageButAPlannedTerminationTakesEffect() {
        TestCenter gotham = startSaving();
        gotham.enlist("Batman", "Joker");
        HeroRegistry registry = gotham.registry();
        PlannedTerminations terminations = gotham.bean(PlannedTerminations.class);
        WorkerSelection all = WorkerSelection.matching("");
        terminations.plan(WorkerSelection.named(List.of("Joker")));
        UUID regretted = terminations.plan(all).orElseThrow().id();
        server.stop();
        await().until(() -> gotham.bean(StoreStatus.class).failure() != null);

        List<ThrowingCallable> changes = List.of(
                () -> gotham.enlist("Robin"),
                () -> registry.enlist(10),
                () -> registry.enlist(10, "key"),
                () -> registry.terminate("Batman"),
                () -> terminations.plan(all));
        assertThat(changes)
                .allSatisfy(change -> assertThatThrownBy(change)
                        .isInstanceOf(WorkersUnavailableException.class)
                        .hasMessage("The store is unavailable; changes are refused until it works again"));
        assertThat(terminations.undo(regretted)).isTrue();
        assertThat(gotham.everybody()).containsOnlyKeys("Batman", "Joker");

        cluster.pass(PlannedTerminations.GRACE);
        CompletableFuture<Void> due = CompletableFuture.runAsync(terminations::executeDue);
        await().until(() -> registry.find("Joker").isEmpty());
        server.start();
        assertThat(due).succeedsWithin(PatientWaits.LIMIT);
        RunningStore.awaitSaved(cluster);
        gotham.enlist("Robin");
        assertThat(gotham.everybody()).containsOnlyKeys("Batman", "Robin");
    }

    @Test
    void heroesAreSavedAfterOutagesOfTheServer() throws Exception {
        TestCenter gotham = cluster.startWith("Gotham", "dispatch.store.acknowledge=memory");
        gotham.enlist("Batman");
        RunningStore.awaitSaved(cluster);

        server.freeze();
        gotham.registry().enlist(300);
        RunningStore.awaitFailure(cluster, gotham, url + " failed: ");
        server.start();
        RunningStore.awaitSaved(cluster);

        killServerWhileHeroesAreSaved(gotham);
        StoreStatus status = gotham.bean(StoreStatus.class);
        await().until(() -> status.failure() != null);
        gotham.enlist("Catwoman"); // the last save may have succeeded nevertheless
        RunningStore.awaitFailure(cluster, gotham, url + " failed: ");
        server.start();
        RunningStore.awaitSaved(cluster);

        // A replica that lacked the last commits has taken over
        PostgresqlServer.execute(url, "DELETE FROM heroes");
        server.stop();
        gotham.enlist("Robin");
        RunningStore.awaitFailure(cluster, gotham, url);
        assertThat(gotham.bean(Rosters.class).wereLoaded()).isTrue();
        server.start();
        RunningStore.awaitSaved(cluster);

        server.stop();
        gotham.enlist("Wonder Woman");
        RunningStore.awaitFailure(cluster, gotham, url);
        Counter errors =
                gotham.bean(MeterRegistry.class).get("dispatch.store.errors").counter();
        double before = errors.count();
        CompletableFuture<Void> stop = CompletableFuture.runAsync(gotham::leave);
        await().until(() -> errors.count() > before);
        server.start();
        assertThat(stop).succeedsWithin(PatientWaits.LIMIT);
        TestCenter again = cluster.start("Gotham");
        assertThat(again.registry().count()).isEqualTo(3_304);
    }

    private TestCenter startSaving() {
        TestCenter gotham = cluster.start("Gotham");
        RunningStore.beatWhenLoaded(cluster);
        return gotham;
    }

    private void killServerWhileHeroesAreSaved(TestCenter center) throws Exception {
        try (Connection stranger = DriverManager.getConnection(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD);
                Statement statement = stranger.createStatement()) {
            stranger.setAutoCommit(false);
            statement.execute("LOCK TABLE heroes");
            center.registry().enlist(3_000);
            await().until(() -> isSaving(statement));
            server.kill();
        }
    }

    private static boolean isSaving(Statement statement) throws SQLException {
        String waiting = "SELECT FROM pg_locks WHERE NOT granted AND relation = 'heroes'::regclass";
        try (ResultSet result = statement.executeQuery(waiting)) {
            return result.next();
        }
    }
}
