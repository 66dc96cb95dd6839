package dev.dispatch.functional.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.console.overview.Overview;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.engine.spring.UnstartedApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The health of an application with workers, as its probes see it. */
@Slow
class HealthTests {
    @EnableAutoConfiguration
    static class Application {
        final CompletableFuture<String> answer = new CompletableFuture<>();

        @Bean
        Worker<String> mails() {
            return (state, turn) -> answer.join();
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @TempDir
    Path folder;

    private ConfigurableApplicationContext start(String... arguments) {
        return dispatch.application(Application.class)
                .properties("spring.jmx.enabled=true", "management.endpoint.health.show-details=always")
                .run(arguments);
    }

    private static JsonNode health(ApplicationContext application) {
        return JsonMapper.shared()
                .valueToTree(application.getBean(HealthEndpoint.class).health());
    }

    private static void assertProbesPass(ApplicationContext application) {
        HealthEndpoint endpoint = application.getBean(HealthEndpoint.class);
        assertThat(Arrays.asList(
                        endpoint.health(), endpoint.healthForPath("liveness"), endpoint.healthForPath("readiness")))
                .extracting(HealthDescriptor::getStatus)
                .containsOnly(Status.UP);
    }

    private static String at(ApplicationContext application, String path) {
        return health(application).at("/components/dispatch" + path).asString();
    }

    @Test
    void lateKindIsAtRiskAndTheApplicationStaysUp() {
        var application = start("--dispatch.workers.mails.limit=1");
        assertThat(at(application, "/status")).isEqualTo("UP");

        DispatchExtension.<String>workers(application, "mails").enlist(Map.of("Ada", "", "Bob", ""));

        await().until(() -> at(application, "/status").equals("AT_RISK"));
        assertThat(at(application, "/details/kinds/mails/status")).isEqualTo("AT_RISK");
        assertThat(at(application, "/details/cluster/status")).isEqualTo("UP");
        assertProbesPass(application);
        application.getBean(Application.class).answer.complete("");
    }

    @Test
    void storeThatRejectsAWorkerIsAtRiskAndTheApplicationStaysUp() {
        Path file = folder.resolve("workers.db");
        var application = start("--dispatch.store.type=sqlite", "--dispatch.store.file=" + file);
        application.getBean(Application.class).answer.complete("");
        assertThat(at(application, "/details/store/status")).isEqualTo("UP");
        new JdbcTemplate(new DriverManagerDataSource("jdbc:sqlite:" + file))
                .execute(
                        "CREATE TRIGGER refuse BEFORE INSERT ON dispatch_workers BEGIN SELECT RAISE(ABORT, 'no'); END");

        assertThatThrownBy(() ->
                        DispatchExtension.<String>workers(application, "mails").enlist("Ada", ""))
                .isInstanceOf(WorkersUnavailableException.class);

        await().until(() -> at(application, "/details/store/status").equals("AT_RISK"));
        assertThat(at(application, "/status")).isEqualTo("AT_RISK");
        assertProbesPass(application);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "sqlite"})
    @ExtendWith(OutputCaptureExtension.class)
    void tooFewInstancesAreAtRiskAndOnlyAnEndedMemberIsDown(String store, CapturedOutput log) {
        var application = start(
                "--dispatch.store.type=" + store,
                "--dispatch.store.file=" + folder.resolve("workers.db"),
                "--dispatch.cluster.minimum-instances=2",
                "--logging.level.dev.dispatch.worker=warn");
        String reason = "Fewer than 2 instances are active";
        await().until(() -> at(application, "/status").equals("AT_RISK"));
        assertThat(at(application, "/details/cluster/trouble")).isEqualTo(reason);
        await().untilAsserted(() -> assertThat(log).containsOnlyOnce(reason));
        Overview.View console = EngineInternals.overview(application).read();
        assertThat(console.warning()).isEqualTo(reason);
        assertThat(console.instances())
                .extracting(Overview.ClusterInstance::trouble)
                .containsExactly(reason);
        assertProbesPass(application);

        EngineInternals.crash(application);

        await().until(() -> at(application, "/status").equals("DOWN"));
    }

    @ParameterizedTest
    @CsvSource({
        "management.health.dispatch.enabled=true, 1",
        "management.health.dispatch.enabled=false, 0",
        "management.health.defaults.enabled=false, 0",
        "dispatch.enabled=false, 0"
    })
    void settingsSwitchTheIndicatorOff(String setting, int indicators) {
        var application = UnstartedApplication.in(dispatch).run("--" + setting);
        assertThat(EngineInternals.health(application))
                .hasSize(indicators)
                .allMatch(each -> Status.UNKNOWN.equals(each.getStatus()));
    }
}
