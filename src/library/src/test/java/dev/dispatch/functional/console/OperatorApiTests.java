package dev.dispatch.functional.console;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.math.BigDecimal;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.web.context.WebApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The questions of an operator, asked by the API. Two instances share a store. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class OperatorApiTests {
    private static final String API = "/dispatch/api";
    private static final String MAILS = API + "/workers/mails";

    record Mail(String step, int copies, BigDecimal price) {
        Mail(String step) {
            this(step, 1, new BigDecimal("0.10"));
        }
    }

    @EnableAutoConfiguration
    static class Application {
        @Bean
        Worker<Mail> mails() {
            return new Worker<>() {
                @Override
                public Mail turn(Mail mail, Turn turn) throws InterruptedException {
                    switch (mail.step()) {
                        case "refused" ->
                            throw new IllegalStateException(
                                    "Could not send " + turn.name(), new ConnectException("refused"));
                        case "bounced" -> throw new IllegalArgumentException("No mailbox " + turn.name());
                        case "slow" -> new CountDownLatch(1).await();
                        case "due" -> turn.finish();
                        case "large" -> {
                            turn.finish();
                            return new Mail("x".repeat(100_000));
                        }
                        default -> {}
                    }
                    return new Mail("sent");
                }

                @Override
                public Schedule schedule(Mail mail) {
                    return mail.step().equals("draft") ? Schedule.never() : Schedule.every(Duration.ofHours(2));
                }
            };
        }

        @Bean
        Tracer tracer() {
            // Without a processor, spans get no ids
            SdkTracerProvider provider = SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
                    .build();
            return new OtelTracer(provider.get("mails"), new OtelCurrentTraceContext(), event -> {});
        }

        @Bean
        DefaultTracingObservationHandler tracing(Tracer tracer) {
            return new DefaultTracingObservationHandler(tracer);
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Path folder;

    OperatorApiTests(@TempDir Path folder) {
        this.folder = folder;
        start();
        start();
    }

    private void start() {
        dispatch.application(Application.class)
                .withWebServer()
                .properties(
                        "dispatch.store.type=sqlite",
                        "dispatch.store.file=" + folder.resolve("mails.db"),
                        "dispatch.web.role=*",
                        "logging.level.dev.dispatch.worker=info",
                        "dispatch.web.trace-url=https://traces.example.com/{traceId}",
                        "dispatch.workers.mails.retry-after=1h")
                .run();
    }

    @BeforeEach
    void terminateAll() {
        assertThat(post("terminate", Map.of("all", true))).hasStatusOk();
    }

    private Workers<Mail> mails() {
        return workers(dispatch.instance(0), "mails");
    }

    @Test
    void listShowsTheWorkersWithoutANextTurn() {
        mails().enlist(Map.of("Ada", new Mail("draft"), "Bob", new Mail("sent")));

        assertThat(get(MAILS + "?status=unscheduled").findValuesAsString("name"))
                .containsExactly("Ada");
    }

    @Test
    void endsAndAttemptsOutlastAStopOfAllInstances() {
        mails().enlist("reminder-1", new Mail("due"));
        mails().enlist("reminder-2", new Mail("draft"));
        mails().terminate("reminder-2");
        fail("refused", "reminder-3");
        await().until(() -> mails().find("reminder-1").isEmpty());
        JsonNode attempts = get(MAILS + "/reminder-3").get("attempts");
        assertThat(get(MAILS + "/reminder-1?ended=true").at("/ended/how").stringValue())
                .isEqualTo("finished");

        dispatch.closeInstances();
        start();
        start();

        assertThat(call(MAILS + "/reminder-1")).hasStatus(404);
        JsonNode sent = get(MAILS + "/reminder-1?ended=true");
        assertThat(sent.at("/ended/how").stringValue()).isEqualTo("finished");
        assertThat(sent.at("/state/step").stringValue()).isEqualTo("sent");
        assertThat(sent.at("/attempts/0/outcome").stringValue()).isEqualTo("finished");
        assertThat(get(MAILS + "?status=ended&search=REMINDER").findValuesAsString("how"))
                .containsExactlyInAnyOrder("finished", "terminated");
        assertThat(get(MAILS + "/reminder-3").get("attempts")).isEqualTo(attempts);
    }

    @Test
    void lossOfALastStateOutlastsAFailoverAndARestart() {
        List<String> names =
                IntStream.range(0, 10).mapToObj(number -> "export-" + number).toList();
        names.forEach(name -> mails().enlist(name, new Mail("large")));
        await().until(() -> names.stream().allMatch(name -> mails().find(name).isEmpty()));

        dispatch.instance(0).close();
        assertLastStatesAreLost(workers(dispatch.instance(1), "mails"), names);

        dispatch.closeInstances();
        start();
        start();
        assertLastStatesAreLost(mails(), names);
        assertThat(get(MAILS + "?status=ended&search=export").findValuesAsString("stateLoss"))
                .hasSameSizeAs(names)
                .allMatch(loss -> loss.contains("max-state"));
        assertThat(get(MAILS + "/export-0?ended=true").at("/ended/stateLoss").stringValue())
                .contains("max-state");
        assertThat(mails().eraseAll(WorkerQuery.all().where("step", "large"))).isEqualTo(names.size());
    }

    private static void assertLastStatesAreLost(Workers<Mail> mails, List<String> names) {
        for (String name : names) {
            assertThatExceptionOfType(UnreadableStateException.class)
                    .isThrownBy(() -> mails.findEnded(name))
                    .withMessageContainingAll(name, "The last state is not kept", "max-state");
        }
    }

    @Test
    void failingWorkerHasItsAttemptsStackTraceScheduleAndTrace() {
        fail("refused", "Ada");

        JsonNode ada = await().until(
                        () -> get(MAILS + "/Ada"),
                        worker -> worker.get("stackTrace").isString());

        assertThat(ada.get("schedule").stringValue()).isEqualTo("Every 2 hours");
        assertThat(ada.get("stackTrace").stringValue())
                .startsWith("java.lang.IllegalStateException\n\tat " + OperatorApiTests.class.getName())
                .contains("Caused by: java.net.ConnectException")
                .doesNotContain("Ada", "RunningTurn", "Thread.run");
        JsonNode attempt = ada.at("/attempts/0");
        assertThat(attempt.get("outcome").stringValue()).isEqualTo("failed");
        assertThat(attempt.get("message").stringValue()).contains("Could not send Ada", "refused");
        assertThat(get(API + "/instances").get("instances").findValuesAsString("host"))
                .contains(attempt.get("host").stringValue(), ada.get("host").stringValue());
        assertThat(attempt.get("traceUrl").stringValue()).matches("https://traces.example.com/[0-9a-f]{32}");
    }

    @Test
    void groupOfFailuresIsListedAndRetriedAlone(CapturedOutput output) {
        long failuresBefore = failuresInTheLastHour();
        fail("refused", "Ada", "Bob", "Cid");
        fail("bounced", "Dan");

        JsonNode causes = get(API + "/kinds/mails").get("causes");
        assertThat(causes.findValuesAsString("workers")).containsExactly("3", "1");
        String cause = causes.at("/0/cause").stringValue();
        assertThat(names("cause=" + cause)).containsExactly("Ada", "Bob", "Cid");
        assertThat(post("run", Map.of("cause", cause))).hasBodyTextEqualTo("{\"workers\":3}");

        await().untilAsserted(() ->
                assertThat(get(MAILS).findValuesAsString("failures")).containsExactly("2", "2", "2", "1"));
        assertThat(failuresInTheLastHour() - failuresBefore).isEqualTo(7);
        assertThat(output).contains("ada?admin (127.0.0.1) ran 3 of mails: all failing with the cause " + cause);
    }

    private long failuresInTheLastHour() {
        return get(API + "/kinds/mails")
                .get("minutes")
                .valueStream()
                .mapToLong(minute -> minute.get("failures").longValue())
                .sum();
    }

    @Test
    void statusFiltersListsAndActions() {
        fail("bounced", "Ada");
        mails().enlist(Map.of("Bob", new Mail("draft"), "Björn", new Mail("draft"), "Jörg", new Mail("draft")));
        mails().enlist("Cid", new Mail("slow"));
        mails().pause("Björn");

        await().untilAsserted(() -> assertThat(names("status=running")).containsExactly("Cid"));
        assertThat(names("status=failing")).containsExactly("Ada");
        assertThat(names("status=paused")).containsExactly("Björn");
        assertThat(names("status=overdue")).isEmpty();
        assertThat(get(API + "/workers").at("/0/running").intValue()).isOne();
        assertThat(post("terminate", Map.of("status", "paused", "search", "ö"))).hasBodyTextEqualTo("{\"workers\":1}");
        assertThat(names("")).containsExactly("Ada", "Bob", "Cid", "Jörg");
    }

    @Test
    void unclearSelectionChangesNothing() {
        mails().enlist("Ada", new Mail("draft"));

        assertThat(Stream.<Map<String, ?>>of(
                        Map.of("status", "ended"),
                        Map.of("status", ""),
                        Map.of("status", 1),
                        Map.of("cause", "0000000000000000"),
                        Map.of("search", "a", "staus", "failing"),
                        Map.of("search", "a", "status", true),
                        Map.of("all", true, "status", "failing"),
                        Map.of("names", List.of("Ada"), "status", "failing")))
                .allSatisfy(body -> assertThat(post("terminate", body)).hasStatus(400));
        assertThat(names("")).containsExactly("Ada");
    }

    @Test
    void editRepairsAFailingWorkerOnce(CapturedOutput output) {
        fail("bounced", "Ada");
        String revision = get(MAILS + "/Ada").get("revision").stringValue();
        String state = "{\"step\": \"draft\", \"copies\": 2, \"price\": 12345678901234567890.10}";

        assertThat(post("edit", Map.of("name", "Ada", "revision", revision, "state", state)))
                .hasStatusOk();

        assertThat(mails().find("Ada").orElseThrow().state())
                .isEqualTo(new Mail("draft", 2, new BigDecimal("12345678901234567890.10")));
        assertThat(output).contains("ada?admin (127.0.0.1) edited the state of 'Ada' of mails");
        assertThat(post("edit", Map.of("name", "Ada", "revision", revision, "state", state)))
                .hasStatus(409);
        assertThat(post("edit", Map.of("name", "Bob", "revision", revision, "state", state)))
                .hasStatus(404);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"step": "draft", "copies": 1                 | not valid JSON in line 1
            {"step": "draft", "copies": 1} {}             | not valid JSON
            {"step": "draft", "copies": 1, "copies": 2}   | not valid JSON
            null                                          | must not be empty or null
            {"step": "draft", "copies": "many"}           | copies
            {"step": "draft", "copies": 1.5}              | copies
            {"step": "draft", "copies": 1, "prise": 2}    | it has no field prise
            {"step": "draft", "copies": 1, "draft": 2}    | it has no field draft
            {"step": "draft"}                             | copies is missing, and would become 0
            {"step": null, "copies": 1}                   | The state has no schedule
            """)
    void editThatWouldLoseSomethingIsRefused(String state, String reason) {
        mails().enlist("Ada", new Mail("draft"));
        String revision = get(MAILS + "/Ada").get("revision").stringValue();

        assertThat(post("edit", Map.of("name", "Ada", "revision", revision, "state", state)))
                .hasStatus(400)
                .bodyText()
                .contains(reason);

        assertThat(mails().find("Ada").orElseThrow().state()).isEqualTo(new Mail("draft"));
    }

    @Test
    void runSaysHowManyOfTheSelectedWorkersArePaused() {
        fail("bounced", "Ada", "Bob");
        mails().enlist("Cid", new Mail("draft"));
        mails().pause("Ada");
        mails().pause("Cid");

        assertThat(post("run", Map.of("status", "failing")))
                .bodyJson()
                .isStrictlyEqualTo("{\"workers\": 1, \"skippedPaused\": 1}");
        assertThat(post("run", Map.of("names", List.of("Ada", "Cid", "Nobody"))))
                .bodyJson()
                .isStrictlyEqualTo("{\"workers\": 0, \"skippedPaused\": 2}");
    }

    @Test
    void listAndActionsSelectTheSameWorkersByState(CapturedOutput log) {
        Mail wanted = new Mail("draft", 4711, BigDecimal.ONE);
        mails().enlist(Map.of("Ada", wanted, "Zoë", wanted, "Zoë 2", new Mail("draft"), "4711", new Mail("draft")));
        mails().pause("4711");
        String text = "\"Copies\":4711";

        assertThat(names("state=%22Copies%22:4711")).containsExactly("Ada", "Zoë");
        assertThat(names("state=4711&sort=instance")).containsExactlyInAnyOrder("Ada", "Zoë");
        assertThat(names("state=4711&size=1&page=1")).containsExactly("Zoë");
        assertThat(post("pause", Map.of("state", text, "search", "ë"))).hasBodyTextEqualTo("{\"workers\":1}");
        assertThat(names("state=4711&status=paused")).containsExactly("Zoë");
        assertThat(post("run", Map.of("state", text, "status", "paused")))
                .hasBodyTextEqualTo("{\"workers\":0,\"skippedPaused\":1}");
        assertThat(post("run", Map.of("state", "nowhere"))).hasBodyTextEqualTo("{\"workers\":0}");
        assertThat(post("terminate?atMost=1", Map.of("state", text))).hasStatus(409);
        assertThat(mvc().delete().uri(MAILS + "?state=4711").principal(() -> "ada"))
                .hasBodyTextEqualTo("{\"terminated\":2}");

        assertThat(names("state=")).containsExactly("4711", "Zoë 2");
        assertThat(log.getAll())
                .contains("terminated 2 of mails: all with a given text in their state")
                .doesNotContain(text);
    }

    @Test
    void stateThatCannotNarrowASelectionIsRefused() {
        for (Object state : List.of("", " ", 7, "x".repeat(201))) {
            assertThat(post("terminate", Map.of("state", state))).hasStatus(400);
        }
        assertThat(post("terminate", Map.of("state", "x", "all", true))).hasStatus(400);
        assertThat(post("terminate", Map.of("state", "x", "names", List.of("Ada"))))
                .hasStatus(400);
        assertThat(mvc().delete().uri(MAILS + "?state=").principal(() -> "ada")).hasStatus(400);
        assertThat(post("terminate", Map.of("search", "", "status", "paused"))).hasStatus(400);
        assertThat(post("terminate", Map.of("status", "ended"))).hasStatus(400);
    }

    @Test
    void searchKeepsItsFinalSpace() {
        Stream.of("Customer 7 a", "Customer 7 b", "Customer 70", "Customer 71")
                .forEach(name -> mails().enlist(name, new Mail("draft")));

        assertThat(mvc().delete()
                        .uri(URI.create(MAILS + "?search=Customer%207%20"))
                        .principal(() -> "ada"))
                .hasStatusOk();

        assertThat(names("")).containsExactly("Customer 70", "Customer 71");
    }

    @Test
    void erasureSparesTheWorkersThatHaveEnlistedSinceAList() {
        mails().enlist(Map.of(
                "guarded 1", new Mail("draft"), "guarded 2", new Mail("draft"), "guarded 3", new Mail("draft")));
        mails().terminateAll(WorkerQuery.all());
        Instant until = Instant.parse(get(MAILS).get("until").stringValue());
        await().until(() -> System.currentTimeMillis() > until.toEpochMilli());
        mails().enlist(Map.of("guarded 1", new Mail("draft"), "guarded 2", new Mail("draft")));
        mails().terminate("guarded 2");

        assertThat(post("erase?until=" + until, Map.of("prefix", "guarded")))
                .bodyJson()
                .isEqualTo("{\"workers\": 1}");

        assertThat(names("prefix=guarded")).containsExactly("guarded 1");
        assertThat(names("prefix=guarded&status=ended&state=DRAFT")).containsExactly("guarded 2");
        assertThat(post("erase", Map.of("names", List.of("guarded 3"))))
                .bodyJson()
                .isEqualTo("{\"workers\": 0}");
    }

    private void fail(String step, String... names) {
        for (String name : names) {
            mails().enlist(name, new Mail(step));
            await().until(() -> mails().find(name).orElseThrow().lastFailure() != null);
        }
    }

    private List<String> names(String query) {
        return get(MAILS + "?" + query).get("content").findValuesAsString("name");
    }

    private MockMvcTester mvc() {
        return MockMvcTester.from((WebApplicationContext) dispatch.instance(1));
    }

    private MvcTestResult call(String address) {
        return mvc().get().uri(URI.create(address)).principal(() -> "ada").exchange();
    }

    private JsonNode get(String address) {
        MvcTestResult result = call(address);
        assertThat(result).hasStatusOk();
        return JsonMapper.shared().readTree(result.getResponse().getContentAsByteArray());
    }

    private MvcTestResult post(String action, Map<String, ?> body) {
        return mvc().post()
                .uri(MAILS + "/" + action)
                .principal(() -> "ada\nadmin")
                .contentType(MediaType.APPLICATION_JSON)
                .content(JsonMapper.shared().writeValueAsBytes(body))
                .exchange();
    }
}
