package dev.dispatch.functional.cluster;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DeviceApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.fixtures.Wallets;
import dev.dispatch.fixtures.Wallets.Deposit;
import dev.dispatch.fixtures.Wallets.Wallet;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.web.context.WebApplicationContext;

/** An operator pauses the kind "wallets", and instances come and go. */
@Slow
class KindPauseInClusterTests {
    private static final String API = "/dispatch/api/";
    private static final List<String> NAMES =
            IntStream.range(0, 20).mapToObj(number -> "wallet" + number).toList();

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final DataSource database = TestDatabase.connect(dispatch.memoryDatabase());
    private final JdbcTemplate jdbc = new JdbcTemplate(database);

    @Test
    void pauseReachesEachInstanceAndOutlivesADeployWithoutAStore() {
        ConfigurableApplicationContext first = start("none");
        ConfigurableApplicationContext second = start("none");
        wallets(first).enlist("Own", Wallet.EMPTY);
        wallets(first).pause("Own");

        assertThat(post(second, "wallets/pause", "ada", "{}")).hasBodyTextEqualTo("{\"paused\":true}");
        await().until(() -> pauseSeconds(first) > 0);
        assertThat(post(first, "wallets/pause", "ada", "")).hasStatusOk();
        NAMES.forEach(name -> wallets(first).send(name, new Deposit("sent", 1)));
        first.close();
        ConfigurableApplicationContext third = start("none");
        assertPausedByAda(third);
        second.close();

        assertNothingIsHandled(third);
        assertThat(post(third, "wallets/resume", "bob", "{}")).hasStatusOk();
        awaitAllHandled(third);
        assertThat(wallets(third).find("Own").orElseThrow().paused()).isTrue();
        assertThat(pauseSeconds(third)).isZero();
    }

    @Test
    void storedPauseOutlivesAFullStopAndEndsWithItsRow() {
        ConfigurableApplicationContext before = start("application");
        assertThat(post(before, "wallets/pause", "ada", "{\"all\": true}")).hasStatus(400);
        assertThat(post(before, "unknown/pause", "ada", "{}")).hasStatus(404);
        assertThat(post(before, "wallets/pause", "ada", "{}")).hasStatusOk();
        NAMES.forEach(name -> wallets(before).send(name, new Deposit("sent", 1)));
        before.close();

        ConfigurableApplicationContext after = start("application");
        assertPausedByAda(after);
        assertNothingIsHandled(after);

        jdbc.execute("ALTER TABLE dispatch_cluster ADD CONSTRAINT refusal CHECK (name <> 'paused kind: devices')");
        assertThat(post(after, "devices/pause", "ada", "{}")).hasStatus(503);
        assertThat(EngineInternals.kind(after, "devices").kindPause()).isEmpty();

        jdbc.update("DELETE FROM dispatch_cluster WHERE name = 'paused kind: wallets'");
        awaitAllHandled(after);
    }

    @Test
    void pausedJobsWait() {
        ConfigurableApplicationContext instance = start("none");
        Workers<?> jobs = workers(instance, "recurring");
        Counter runs = instance.getBean(MeterRegistry.class)
                .get("dispatch.recurring.skipped")
                .counter();
        await().until(() -> runs.count() == 1);
        assertThat(post(instance, "recurring/pause", "ada", "{}")).hasStatusOk();

        jobs.run("audit");
        await().during(Duration.ofSeconds(1)).until(() -> runs.count() == 1);

        assertThat(post(instance, "recurring/resume", "ada", "{}")).hasStatusOk();
        await().until(() -> runs.count() == 2);
    }

    private static void assertPausedByAda(ConfigurableApplicationContext instance) {
        assertThat(api(instance).get().uri(API + "pauses").principal(() -> "eve"))
                .bodyJson()
                .isLenientlyEqualTo("[{\"kind\": \"wallets\", \"user\": \"ada\"}]");
        assertThatThrownBy(() -> wallets(instance).call(NAMES.get(0), new Deposit("called", 1)))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContainingAll("The kind wallets has been paused", "not sent");
    }

    private static void assertNothingIsHandled(ConfigurableApplicationContext instance) {
        await().during(Duration.ofSeconds(2)).until(() -> haveNotes(instance, List.of()));
    }

    private static void awaitAllHandled(ConfigurableApplicationContext instance) {
        await().until(() -> haveNotes(instance, List.of("sent")));
    }

    private static boolean haveNotes(ConfigurableApplicationContext instance, List<String> notes) {
        return NAMES.stream()
                .map(name -> wallets(instance).find(name).orElseThrow().state())
                .allMatch(wallet -> wallet.notes().equals(notes));
    }

    private static double pauseSeconds(ConfigurableApplicationContext instance) {
        return instance.getBean(MeterRegistry.class)
                .get("dispatch.workers.kind.paused.seconds")
                .tag("kind", "wallets")
                .gauge()
                .value();
    }

    private ConfigurableApplicationContext start(String store) {
        return DeviceApplication.in(dispatch)
                .singleton("database", database)
                .run(Wallets.ARGUMENT, "--dispatch.web.role=*", "--dispatch.store.type=" + store);
    }

    private static Workers<Wallet> wallets(ConfigurableApplicationContext instance) {
        return workers(instance, "wallets");
    }

    private static MvcTestResult post(ConfigurableApplicationContext instance, String path, String user, String body) {
        return api(instance)
                .post()
                .uri(API + "kinds/" + path)
                .principal(() -> user)
                .contentType(MediaType.APPLICATION_JSON)
                .content(body)
                .exchange();
    }

    private static MockMvcTester api(ConfigurableApplicationContext instance) {
        return MockMvcTester.from((WebApplicationContext) instance);
    }
}
