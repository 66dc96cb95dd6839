package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.ScriptedJobs.jobsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.engine.spring.UnstartedApplication;
import dev.dispatch.engine.store.tables.FormerFileCheck;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.settings.DispatchProperties.Discovery;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where an application keeps its workers, and how its instances meet, if it sets neither. */
@Slow
class DefaultStoreTests {
    private static final String[] CHOICES = {
        "dispatch.store.url", "dispatch.store.type=sqlite", "dispatch.store.type=none"
    };

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ScriptedJobs script = new ScriptedJobs();

    @TempDir
    Path folder;

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL", "H2", "SQLITE"})
    void workersOutliveARestart(TestDatabase database) {
        String url = database.createAsRecommended(folder);
        jobsOf(withDatabase(url).run())
                .enlist(IntStream.range(0, 100).boxed().collect(Collectors.toMap(n -> "Job " + n, n -> "works")));

        dispatch.closeInstances();

        assertThat(jobsOf(withDatabase(url).run()).stream()).hasSize(100);
    }

    @Test
    void urlWinsOverTheDatabaseOfTheApplication() {
        String url = TestDatabase.POSTGRESQL.create(folder);
        var instance = withDatabase(dispatch.memoryDatabase())
                .run(
                        "--dispatch.store.url=" + url,
                        "--dispatch.store.username=" + PostgresqlServer.USER,
                        "--dispatch.store.password=" + PostgresqlServer.PASSWORD);

        jobsOf(instance).enlist("Ada", "works");

        assertThat(TestDatabase.names(url, "dispatch_workers")).containsExactly("Ada");
    }

    @Test
    void fileNeedsNoType() {
        Path file = folder.resolve("workers.db");

        jobsOf(application().run("--dispatch.store.file=" + file)).enlist("Ada", "works");

        assertThat(TestDatabase.names("jdbc:sqlite:" + file, "dispatch_workers"))
                .containsExactly("Ada");
    }

    @Test
    void newDefaultFileBesideTheWorkersOfAFormerNameIsRefused() throws IOException {
        Path former = folder.resolve("shop.db");
        Path renamed = folder.resolve("store.db");
        jobsOf(application().run("--dispatch.store.file=" + former)).enlist("Ada", "works");
        dispatch.closeInstances();
        Files.writeString(folder.resolve("other.db"), "no database");

        FormerFileCheck.run(renamed, "store", Set.of("another-kind"));
        assertThatThrownBy(() -> FormerFileCheck.run(renamed, "store", Set.of("jobs")))
                .hasMessageStartingWith(renamed + " does not exist, but " + former + " has workers");
        assertThat(renamed).doesNotExist();

        var instance = application().run("--dispatch.store.file=" + former, "--dispatch.cluster.name=store");
        assertThat(jobsOf(instance).find("Ada")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void driverThatForcesBinaryResultsIsRefusedByName(boolean isOwnUrl) {
        String url = TestDatabase.POSTGRESQL.create(folder) + "?prepareThreshold=-1";

        assertRefused(
                        isOwnUrl
                                ? application()
                                        .properties(
                                                "dispatch.store.url=" + url,
                                                "dispatch.store.username=" + PostgresqlServer.USER,
                                                "dispatch.store.password=" + PostgresqlServer.PASSWORD)
                                : withDatabase(url))
                .hasMessageContaining("prepareThreshold=-1");
    }

    @Test
    void applicationWithoutADatabaseIsRefusedWithTheChoices() {
        assertRefused(application()).hasMessageContaining("no DataSource").hasMessageContainingAll(CHOICES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:h2:mem:shop", "jdbc:sqlite:file:shop?mode=memory&cache=shared"})
    void databaseInMemoryIsRefusedWithTheChoices(String url) {
        assertRefused(withDatabase(url)).hasMessageContaining("only in memory").hasMessageContainingAll(CHOICES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dispatch.store.type", "dispatch.store.url"})
    void emptySettingIsRefused(String name) {
        assertRefused(withDatabase(TestDatabase.H2.create(folder)).properties(name + "="))
                .hasMessage(name + ": is empty; give it a value, or remove it");
    }

    /** Their ports are too far apart for a search on loopback. */
    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL", "SQLITE"})
    void instancesFindEachOtherInTheirDatabase(TestDatabase database) {
        String url = database.createAsRecommended(folder);
        var first = withDatabase(url).run();
        var second = withDatabase(url).run("--dispatch.cluster.port=" + (dispatch.port() + 50));

        jobsOf(first).enlist("Ada", "works");

        assertThat(jobsOf(second).find("Ada")).isPresent();
        assertThat(EngineInternals.member(second).getCluster().getMembers()).hasSize(2);
    }

    @ParameterizedTest
    @DatabaseSource({"POSTGRESQL", "SQLITE"})
    void stagingOnTheHostOfProductionHasItsOwnWorkers(TestDatabase database) {
        var production = withDatabase(database.createAsRecommended(folder)).run();
        var staging = withDatabase(database.createAsRecommended(folder)).run();

        jobsOf(production).enlist("Real", "works");
        jobsOf(staging).enlist("Trial", "works");

        assertThat(jobsOf(production).stream().map(Status::name)).containsExactly("Real");
        assertThat(jobsOf(staging).stream().map(Status::name)).containsExactly("Trial");
    }

    @ParameterizedTest
    @CsvSource({
        "cluster.backups=1, DATABASE",
        "store.type=sqlite, DATABASE",
        "store.url=jdbc:postgresql://127.0.0.1/shop, DATABASE",
        "store.type=none, TCP",
        "cluster.members=127.0.0.1, TCP",
        "cluster.members[0]=127.0.0.1, TCP",
        "cluster.tls=false, TCP",
        "cluster.discovery=multicast, MULTICAST"
    })
    void discoveryFollowsTheStoreUnlessTheApplicationHasChosen(String setting, Discovery discovery) {
        var instance = UnstartedApplication.in(dispatch).withDefaultStore().run("--dispatch." + setting);

        assertThat(UnstartedApplication.properties(instance).cluster().discovery())
                .isEqualTo(discovery);
    }

    private InstanceBuilder application() {
        return script.in(dispatch).withDefaultStore().properties("dispatch.bind-address=127.0.0.1");
    }

    private InstanceBuilder withDatabase(String url) {
        return application().singleton("database", dispatch.pool(url));
    }

    private static AbstractThrowableAssert<?, ?> assertRefused(InstanceBuilder application) {
        return assertThatThrownBy(application::run).rootCause();
    }
}
