package dev.dispatch.functional.console;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DeviceApplication;
import dev.dispatch.fixtures.DeviceApplication.Device;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import java.net.URI;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.util.UriUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The API of an application's workers. Its calls skip the application's security filters. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WorkersWebTests {
    private static final String API = "/dispatch/api/workers";
    private static final String DEVICES = API + "/devices";
    private static final Device HEALTHY = new Device("10.0.0.1", 0);
    private static final Device BROKEN = new Device("10.9.<b>7</b>", 0);

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ConfigurableApplicationContext application =
            DeviceApplication.in(dispatch).run("--dispatch.web.local=true");
    private final Workers<Device> devices = workers(application, "devices");
    private final MockMvcTester mvc =
            MockMvcTester.create(MockMvcBuilders.webAppContextSetup((WebApplicationContext) application)
                    .build());

    @BeforeEach
    void terminateAll() {
        DeviceApplication.terminateAll(application);
    }

    @AfterAll
    void endTurns() {
        application.getBean(DeviceApplication.class).printed.complete(true);
    }

    @Test
    void listIsSearchedSortedAndPaged() {
        enlist("Ada", "Adam", "Bob", "Nadia");

        JsonNode page = get(DEVICES + "?search=AD&sort=name,desc&size=2&page=1");

        assertThat(page.get("content").findValuesAsString("name")).containsExactly("Ada");
        assertThat(page.get("page")).hasToString("{\"size\":2,\"number\":1,\"totalElements\":3,\"totalPages\":2}");
        assertThat(get(DEVICES + "?page=9").get("content")).isEmpty();
    }

    @Test
    void kindsHaveTheirCounts() {
        enlist("Ada", "Bob");
        devices.enlist("Cid", BROKEN);
        devices.pause("Bob");

        await().untilAsserted(() ->
                assertThat(kindsWithoutActivity()).isEqualTo(JsonMapper.shared().readTree("""
                [{"name": "devices", "workers": 3, "failing": 1, "paused": 1, "timeoutMillis": 60000,
                  "running": 0, "overdue": 0, "keepEndedMillis": 604800000, "missingAt": [], "stranded": 0,
                  "gaveUp": 0, "messages": 0, "oldestMessageAt": null, "deadLetters": 0, "receives": false, "recurring": false},
                 {"name": "reports", "workers": 0, "failing": 0, "paused": 0, "timeoutMillis": 100,
                  "running": 0, "overdue": 0, "keepEndedMillis": 604800000, "missingAt": [], "stranded": 0,
                  "gaveUp": 0, "messages": 0, "oldestMessageAt": null, "deadLetters": 0, "receives": false, "recurring": false}]""")));
        for (String counts : List.of("turns", "failures")) {
            await().untilAsserted(
                            () -> assertThat(get(API).at("/0/recent/" + counts).values())
                                    .hasSize(15)
                                    .anyMatch(minute -> minute.longValue() > 0));
        }
        assertThat(get(DEVICES + "?sort=failures,desc").at("/content/0/name").stringValue())
                .isEqualTo("Cid");
    }

    private JsonNode kindsWithoutActivity() {
        JsonNode kinds = get(API);
        kinds.forEach(kind -> ((ObjectNode) kind).remove("recent"));
        return kinds;
    }

    @Test
    void onlyTheStateFollowsTheJsonSettingsOfTheApplication() {
        enlist("Ada");

        JsonNode ada = get(DEVICES + "/Ada");

        assertThat(ada.propertyNames())
                .containsExactlyInAnyOrder(
                        "name",
                        "state",
                        "instance",
                        "enlistedAt",
                        "nextTurnAt",
                        "runningSince",
                        "paused",
                        "failures",
                        "lastOutcome",
                        "lastFailure",
                        "messageFailure",
                        "host",
                        "turns",
                        "ended",
                        "gaveUp",
                        "delayed",
                        "messages",
                        "receiving",
                        "job",
                        "schedule",
                        "whyIdle",
                        "unreadable",
                        "stateText",
                        "revision",
                        "stackTrace",
                        "attempts");
        assertThat(Instant.parse(ada.get("enlistedAt").stringValue())).isBeforeOrEqualTo(Instant.now());
        assertThat(ada.get("state").propertyNames()).contains("poll_count");
    }

    @Test
    void lastFailureOutlastsASuccess() {
        devices.enlist("Ada", BROKEN);
        await().until(() -> get(DEVICES + "/Ada").get("failures").intValue() > 0);
        assertThat(get(DEVICES + "/Ada").at("/lastOutcome/succeeded").booleanValue())
                .isFalse();

        devices.update("Ada", device -> HEALTHY);
        post("run", "{\"names\": [\"Ada\"]}");

        await().until(() -> get(DEVICES + "/Ada").at("/lastOutcome/succeeded").booleanValue(false));
        JsonNode ada = get(DEVICES + "/Ada");
        assertThat(ada.get("failures").intValue()).isZero();
        assertThat(ada.at("/lastFailure/message").stringValue()).contains("No route");
    }

    @Test
    void actionsApplyToNamedMatchingOrAllWorkers() {
        enlist("Ada", "Adam", "Bob", "Cid", "Dan", "Eve");

        assertThat(post("pause", "{\"names\": [\"Ada\", \"Nobody\"]}")).hasBodyTextEqualTo("{\"workers\":1}");
        assertThat(devices.stream().filter(Status::paused).map(Status::name)).containsExactly("Ada");
        assertThat(post("run", "{\"all\": true}")).hasBodyTextEqualTo("{\"workers\":5,\"skippedPaused\":1}");
        assertThat(post("resume", "{\"search\": \"ad\"}")).hasBodyTextEqualTo("{\"workers\":2}");
        assertThat(devices.stream()).noneMatch(Status::paused);
        assertThat(post("terminate", "{\"names\": []}")).hasBodyTextEqualTo("{\"workers\":0}");
        assertThat(post("terminate", "{\"names\": [\"Bob\"]}")).hasBodyTextEqualTo("{\"workers\":1}");
        assertThat(call("DELETE", DEVICES + "?search=ad")).hasBodyTextEqualTo("{\"terminated\":2}");
        assertThat(call("DELETE", DEVICES + "?all=true")).hasBodyTextEqualTo("{\"terminated\":3}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/b", "..", "100%", "a;b", "a+b &c=d?#", "example.json", "pause", "🦸 Ada"})
    void anyNameIsFoundAndTerminated(String name) {
        String encoded = UriUtils.encode(name, UTF_8);
        for (String address : List.of(DEVICES + "/?name=" + encoded, DEVICES + "/" + encoded)) {
            enlist(name);
            assertThat(get(address).get("name").stringValue()).isEqualTo(name);
            assertThat(call("DELETE", address)).hasStatus(204);
            assertProblem(call("GET", address), 404, "There is no worker '" + name + "'");
            assertProblem(call("DELETE", address), 404, "There is no worker '" + name + "'");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            GET    | /devices?page=x             | 400 | page must be a whole number, not 'x'
            GET    | /devices?page=-1            | 400 | page must be 0 to 42949671, not -1
            GET    | /devices?size=501           | 400 | size must be 1 to 500, not 501
            GET    | /devices?sort=name,up       | 400 | sort must be a field, optionally with asc or desc
            GET    | /devices?sort=colour        | 400 | Workers are sorted by one of [failures, health
            GET    | /devices?serach=a           | 400 | Unknown parameter 'serach'; allowed: page, search, prefix, size, sort
            GET    | /devices?size=1&size=2      | 400 | Parameter 'size' must be given only once
            GET    | /devices/                   | 400 | Required parameter 'name' is not present
            GET    | /nobody                     | 404 | There are no workers of the kind 'nobody'
            POST   | /devices/explode            | 404 | There is no POST at this address
            DELETE | /devices                    | 400 | Set either search=… or all=true
            DELETE | /devices?search=%20         | 400 | Set either search=… or all=true
            DELETE | /devices?search=a&all=true  | 400 | Set either search=… or all=true
            DELETE | /devices/Ada;b              | 400 | Pass a name with a semicolon as ?name=
            DELETE | /devices/Ada?name=Bob       | 400 | Unknown parameter 'name'; none are allowed here
            POST   | /devices/terminate          | 415 | Set the Content-Type to application/json
            """)
    void wrongRequestGetsAProblemDetail(String method, String address, int status, String detail) {
        enlist("Ada");

        assertProblem(call(method, API + address), status, detail);
        assertThat(devices.find("Ada")).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                               | The body must be one of
            null                             | The body must be one of
            ["Ada"]                          | The body must be one of
            {}                               | The body must be one of
            {"search": " "}                  | is blank
            {"search": null}                 | The body must be one of
            {"search": 1}                    | The body must be one of
            {"all": false}                   | The body must be one of
            {"names": "Ada"}                 | The body must be one of
            {"all": true, "name": "Bob"}     | The body must be one of
            {"names": ["Ada", null]}         | must be at most 500 strings
            {"names": ["Ada"                 | The body is not valid JSON
            {"all": true} x                  | The body is not valid JSON
            {"search": "B", "search": "A"}   | repeats a field
            """)
    void wrongBodyGetsAProblemDetail(String body, String detail) {
        enlist("Ada");

        assertProblem(post("terminate", body), 400, detail);
        assertThat(devices.find("Ada")).isPresent();
    }

    @Test
    void lastActiveOrUnknownInstanceIsNotDrained() {
        String self = "/dispatch/api/instances/"
                + EngineInternals.instances(application).self().id();

        assertProblem(call("POST", self + "/drain"), 409, "it is the last active instance");
        assertProblem(
                call("POST", "/dispatch/api/instances/" + new UUID(0, 0) + "/drain"), 404, "There is no instance");
    }

    @Test
    void requestsHaveLimits() {
        String names = String.join(",", Collections.nCopies(501, "\"Ada\""));
        String longest = String.join(",", Collections.nCopies(500, '"' + "\\ud83e\\uddb8".repeat(255) + '"'));

        assertProblem(
                call("GET", DEVICES + "?search=" + "a".repeat(256)), 400, "search must have at most 255 characters");
        assertProblem(post("pause", "{\"names\": [" + names + "]}"), 400, "at most 500");
        assertThat(post("pause", "{\"names\": [" + longest + "]}")).hasStatusOk();
        assertProblem(post("pause", " ".repeat(3_000_000)), 413, "The body is too large");
    }

    @Test
    void settingRemovesConsoleAndApi() {
        WebApplicationContextRunner runner = EngineInternals.consoleRunner(application);

        runner.run(context -> assertThat(context).hasSingleBean(RouterFunction.class));
        runner.withPropertyValues("dispatch.web.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(RouterFunction.class));
    }

    private void enlist(String... names) {
        for (String name : names) {
            devices.enlist(name, HEALTHY);
        }
    }

    private MvcTestResult call(String method, String address) {
        return mvc.method(HttpMethod.valueOf(method)).uri(URI.create(address)).exchange();
    }

    private JsonNode get(String address) {
        MvcTestResult result = call("GET", address);
        assertThat(result).hasStatusOk().hasContentType(MediaType.APPLICATION_JSON);
        return json(result);
    }

    private MvcTestResult post(String action, String body) {
        return mvc.post()
                .uri(DEVICES + "/" + action)
                .contentType(MediaType.APPLICATION_JSON)
                .content(body)
                .exchange();
    }

    private static JsonNode json(MvcTestResult result) {
        return JsonMapper.shared().readTree(result.getResponse().getContentAsByteArray());
    }

    private static void assertProblem(MvcTestResult result, int status, String detail) {
        assertThat(result).hasStatus(status).hasContentType(MediaType.APPLICATION_PROBLEM_JSON);
        assertThat(json(result).propertyNames()).containsExactlyInAnyOrder("title", "status", "detail", "instance");
        assertThat(json(result).get("detail").stringValue()).contains(detail);
    }
}
