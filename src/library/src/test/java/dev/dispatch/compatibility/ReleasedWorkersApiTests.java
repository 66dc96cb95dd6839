package dev.dispatch.compatibility;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DeviceApplication;
import dev.dispatch.fixtures.DeviceApplication.Device;
import dev.dispatch.fixtures.DeviceApplication.Report;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.Wallets;
import dev.dispatch.fixtures.Wallets.Deposit;
import dev.dispatch.fixtures.Wallets.Wallet;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.MessageFailedException;
import dev.dispatch.worker.Workers;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.context.WebApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Scripts and alerts that were written against the last release keep working: its routes, fields and metrics of workers
 * remain.
 */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleasedWorkersApiTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Path store;
    private final ConfigurableApplicationContext application;
    private final MockMvcTester mvc;

    ReleasedWorkersApiTests(@TempDir Path folder) {
        store = folder.resolve("workers.db");
        application = DeviceApplication.in(dispatch)
                .run(
                        Wallets.ARGUMENT,
                        "--spring.application.version=1.0",
                        "--dispatch.web.local=true",
                        "--dispatch.store.type=sqlite",
                        "--dispatch.store.file=" + store,
                        "--dispatch.workers.devices.retry-after=1h",
                        "--dispatch.workers.reports.timeout=1h",
                        "--dispatch.workers.reports.limit=1",
                        "--dispatch.workers.wallets.timeout=1h");
        mvc = MockMvcTester.create(MockMvcBuilders.webAppContextSetup((WebApplicationContext) application)
                .build());
    }

    @AfterAll
    void endTurns() {
        application.getBean(DeviceApplication.class).printed.complete(true);
        application.getBean(Wallets.class).slow.release();
    }

    @BeforeAll
    void takeTurns() {
        Workers<Device> devices = workers(application, "devices");
        devices.enlist("Healthy", new Device("10.0.0.1", 0));
        devices.enlist("Failing", new Device("10.9.0.1", 0));
        workers(application, "reports").enlist("Running", new Report(0));
        await().untilAsserted(() -> {
            assertThat(answer("GET /dispatch/api/workers/devices/Healthy")).contains(".lastOutcome: object");
            assertThat(answer("GET /dispatch/api/workers/devices/Failing")).contains(".lastFailure: object");
            assertThat(answer("GET /dispatch/api/workers/reports/Running")).contains(".runningSince: string");
        });
        workers(application, "reports").enlist("Waiting", new Report(0));
        await().untilAsserted(
                        () -> assertThat(answer("GET /dispatch/api/delays")).contains("[].reason: string"));
    }

    @BeforeAll
    void sendMessages() {
        Workers<Wallet> wallets = workers(application, "wallets");
        wallets.call("Waiting", new Deposit("first", 1));
        wallets.send("Waiting", new Deposit("flaky", 2));
        wallets.send("Waiting", new Deposit("last", 3));
        wallets.send("Receiving", new Deposit("slow", 4));
        // The waiting message of a terminated worker becomes a dead letter
        wallets.enlist("Ended", Wallet.EMPTY);
        wallets.pause("Ended");
        wallets.send("Ended", new Deposit("late", 5));
        wallets.terminate("Ended");
        await().untilAsserted(() -> {
            assertThat(answer("GET /dispatch/api/kinds/wallets/messages?name=Waiting"))
                    .contains(".content[].reason: string");
            assertThat(answer("GET /dispatch/api/kinds/wallets/dead-letters")).contains(".content[]: object");
            assertThat(answer("GET /dispatch/api/workers/wallets/Ended?ended=true"))
                    .contains(".ended: object");
            assertThat(answer("GET /dispatch/api/workers/wallets/Receiving")).contains(".receiving: string");
            assertThat(answer("GET /dispatch/api/workers/recurring/audit")).contains(".lastFailure: object");
        });
    }

    @BeforeAll
    void failACall() {
        Workers<Wallet> wallets = workers(application, "wallets");
        wallets.enlist("Called", Wallet.EMPTY);
        assertThatThrownBy(() -> wallets.call("Called", new Deposit("flaky", 6)))
                .isInstanceOf(MessageFailedException.class);
        await().untilAsserted(() ->
                assertThat(answer("GET /dispatch/api/kinds/wallets")).contains(".failedCalls[]: object"));
    }

    /** The second instance only calls, so no worker moves. */
    @BeforeAll
    void letAnInstanceLeave() {
        DeviceApplication.in(dispatch)
                .run("--dispatch.caller-only=true", "--dispatch.store.type=sqlite", "--dispatch.store.file=" + store)
                .close();
        await().untilAsserted(
                        () -> assertThat(answer("GET /dispatch/api/instances")).contains(".departures[]: object"));
    }

    /** The row stays in the outbox, because no instance has its kind. */
    @BeforeAll
    void fillOutbox() {
        new JdbcTemplate(new DriverManagerDataSource("jdbc:sqlite:" + store)).update("""
                INSERT INTO dispatch_outbox (kind, roster, name, operation, created_at, next_turn_at, schedule)
                VALUES ('orders', 0, 'Ada', 'RUN', 0, 0, 0)
                """);
    }

    /**
     * Each paragraph of the file is a request, followed by what its answer must have. The order matters, because the
     * later requests change and terminate the workers.
     */
    @Test
    void releasedRoutesAndFieldsRemain() throws IOException {
        for (String paragraph : Baseline.read("api.txt").split("\n\n", -1)) {
            List<String> lines = paragraph.lines().map(String::strip).toList();
            assertThat(answer(lines.get(0))).as(lines.get(0)).containsAll(lines.subList(1, lines.size()));
        }
    }

    /** The file has the types, and each series without its value. */
    @Test
    void releasedMetricsRemain() throws IOException {
        Stream<String> metrics = application
                .getBean(PrometheusMeterRegistry.class)
                .scrape()
                .lines()
                .map(line -> line.startsWith("#") ? line : line.substring(0, line.lastIndexOf(' ')));

        assertThat(metrics).containsAll(Baseline.read("metrics.txt").lines().toList());
    }

    /**
     * Sends a method, an address and optionally JSON. Returns the status, the media type, and each field with its type.
     */
    private List<String> answer(String request) {
        String self = EngineInternals.instances(application).self().id().toString();
        String[] parts = request.replace("{self}", self).split(" ", 3);
        var call = mvc.method(HttpMethod.valueOf(parts[0])).uri(URI.create(parts[1]));
        if (parts.length == 3) {
            call.contentType(MediaType.APPLICATION_JSON).content(parts[2]);
        }
        MockHttpServletResponse response = call.exchange().getResponse();
        String head = response.getStatus() + " " + Objects.toString(response.getContentType(), "without a body");
        if (!head.contains("json")) {
            return List.of(head);
        }
        JsonNode body = JsonMapper.shared().readTree(response.getContentAsByteArray());
        return Stream.concat(Stream.of(head), fields("", body)).distinct().toList();
    }

    private static Stream<String> fields(String place, JsonNode node) {
        Stream<String> children = node.isArray()
                ? node.valueStream().flatMap(element -> fields(place + "[]", element))
                : node.propertyStream().flatMap(field -> fields(place + "." + field.getKey(), field.getValue()));
        String type = node.isIntegralNumber() ? "integer" : node.getNodeType().name();
        return place.isEmpty()
                ? children
                : Stream.concat(Stream.of(place + ": " + type.toLowerCase(Locale.ROOT)), children);
    }
}
