package dev.dispatch.functional.console;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DeviceApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.Wallets;
import dev.dispatch.fixtures.Wallets.Deposit;
import dev.dispatch.fixtures.Wallets.Wallet;
import dev.dispatch.testing.PrometheusQueries;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.web.context.WebApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.RawValue;

/** What an operator sees of messages and jobs in the API and the metrics, and does with them. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class MessagesApiTests {
    private static final String API = "/dispatch/api/";
    private static final String MAILBOX = "kinds/wallets/messages";
    private static final String DEAD = "kinds/wallets/dead-letters";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ConfigurableApplicationContext application;
    private final Workers<Wallet> wallets;
    private final Wallets bank;
    private final MockMvcTester mvc;
    private final PrometheusMeterRegistry meters;

    MessagesApiTests(@TempDir Path folder) {
        application = DeviceApplication.in(dispatch)
                .run(
                        Wallets.ARGUMENT,
                        "--dispatch.web.role=*",
                        "--logging.level.dev.dispatch.worker=info",
                        "--dispatch.store.type=sqlite",
                        "--dispatch.store.file=" + folder.resolve("wallets.db"));
        wallets = workers(application, "wallets");
        bank = application.getBean(Wallets.class);
        mvc = MockMvcTester.from((WebApplicationContext) application);
        meters = application.getBean(PrometheusMeterRegistry.class);
    }

    @BeforeEach
    void reset() {
        bank.isOpen = true;
        wallets.stream().toList().forEach(wallet -> wallets.terminate(wallet.name()));
        assertThat(post(DEAD + "/discard", Map.of("all", true))).hasStatusOk();
    }

    @Test
    void bodyHasRoomForTheLongestEscapedTexts() {
        String emoji = "\\ud83e\\uddb8";
        RawValue name = new RawValue('"' + emoji.repeat(255) + '"');
        RawValue part = new RawValue('"' + emoji.repeat(100) + '"');

        assertChanges(DEAD + "/discard", Map.of("name", name, "body", part), 0, 0);
    }

    @Test
    void mailboxSaysWhyMessagesWait() {
        send("Ada", "slow", "flaky", "last");
        awaitStatuses("Ada", "running", "queued", "queued");
        assertThat(call("workers/wallets?status=has-messages")).bodyJson().isLenientlyEqualTo("""
                {"content": [{"name": "Ada", "messages": 3, "receiving": "Deposit"}]}""");
        assertThat(values(MAILBOX + "?name=Ada&size=2&page=1", "status")).containsExactly("queued");
        List<String> ids = values(MAILBOX + "?name=Ada", "id");
        assertChanges(MAILBOX + "/discard", Map.of("name", "Ada", "id", ids.get(0)), 0, 1);
        assertChanges(DEAD + "/discard", Map.of("name", "Ada", "id", ids.get(2)), 0, 0);

        bank.slow.release();
        awaitStatuses("Ada", "retrying", "queued");
        assertThat(values(MAILBOX + "?name=Ada", "reason").get(0)).contains("The bank is busy");
        wallets.pause("Ada");
        awaitStatuses("Ada", "paused", "queued");
        assertThat(meters.scrape())
                .contains("dispatch_messages_waiting{kind=\"wallets\"} 2.0")
                .doesNotContain("dispatch_messages_oldest_seconds{kind=\"wallets\"} 0.0\n");

        wallets.resume("Ada");
        assertChanges(MAILBOX + "/retry", Map.of("name", "Ada", "id", ids.get(1)), 1, 0);
        awaitNotes("Ada", "slow", "last");
        assertThat(values(DEAD, "id")).containsExactly(ids.get(1));
    }

    @Test
    void brokenCallIsAFailureAndRejectedCallIsNone() {
        wallets.enlist("Eve", Wallet.EMPTY);
        long before = failures();

        assertThatThrownBy(() -> wallets.call("Eve", new Deposit("flaky", 1))).hasMessageContaining("is busy");
        bank.isOpen = false;
        assertThatThrownBy(() -> wallets.call("Eve", new Deposit("late", 1))).hasMessageContaining("Refused");

        assertThat(failures()).isEqualTo(before + 1);
        assertThat(meters.scrape()).contains("dispatch_messages_failed_calls_total{kind=\"wallets\"} 1.0");
        assertThat(call("kinds/wallets")).bodyJson().isLenientlyEqualTo("""
                {"failedCalls": [{"calls": 1, "worker": "Eve", "message": "IllegalStateException: The bank is busy"}]}""");
        assertThat(call("workers/wallets/Eve")).bodyJson().isLenientlyEqualTo("""
                {"failures": 0, "attempts": [
                  {"outcome": "failed", "rejected": true, "message": "Deposit: MessageRejectedException: Refused late"},
                  {"outcome": "failed", "rejected": false}]}""");
    }

    private long failures() {
        return get("kinds/wallets").get("minutes").findValues("failures").stream()
                .mapToLong(JsonNode::longValue)
                .sum();
    }

    @Test
    void retryKeepsTheOrderAndStopsAtAFullMailbox(CapturedOutput log) {
        reject("Bob", "a", "b", "c", "d", "e");
        assertThat(values(DEAD + "?size=2&page=1", "idempotencyKey")).containsExactly("c", "b");
        assertThat(meters.scrape()).contains("dispatch_messages_dead_letters{kind=\"wallets\"} 5.0");
        bank.isOpen = true;

        assertChanges(DEAD + "/retry", Map.of("all", true), 3, 2);
        awaitNotes("Bob", "a", "b", "c");
        assertChanges(DEAD + "/retry", Map.of("name", "Bob", "all", true), 2, 0);

        awaitNotes("Bob", "a", "b", "c", "d", "e");
        assertThat(log)
                .contains("ada (127.0.0.1) retried 2 of the dead letters of wallets: 'Bob'")
                .doesNotContain("\"cents\"");
    }

    @Test
    void searchOfTheJsonListsRetriesAndDiscardsOnlyItsMatches(CapturedOutput log) {
        reject("Ada", "S71-start", "S72-start");
        reject("Bob", "s71-end", "S73-end");
        bank.isOpen = true;

        assertThat(values(DEAD + "?body=S71", "idempotencyKey")).containsExactly("s71-end", "S71-start");
        assertThat(values(DEAD + "?body=S71&name=Ada", "idempotencyKey")).containsExactly("S71-start");
        assertThat(values(DEAD + "?body=S7_", "id")).isEmpty();
        assertChanges(DEAD + "/discard", Map.of("body", "S99"), 0, 0);
        assertThat(post(DEAD + "/discard", Map.of("body", ""))).hasStatus(400);
        assertThat(post(MAILBOX + "/discard", Map.of("name", "Ada", "body", "S71")))
                .hasStatus(400);

        assertChanges(DEAD + "/retry", Map.of("search", "Bo", "body", "S71"), 1, 0);
        assertChanges(DEAD + "/discard", Map.of("body", "\"note\":\"S71"), 1, 0);

        awaitNotes("Bob", "s71-end");
        assertThat(values(DEAD, "idempotencyKey")).containsExactly("S73-end", "S72-start");
        assertThat(log).contains("discarded 1 of the dead letters of wallets: all with a given text");
    }

    @Test
    void repeatedRequestSparesALetterThatHasDiedAgain() {
        reject("Cid", "a");
        String until = get(DEAD).get("until").stringValue();
        await().until(() -> System.currentTimeMillis() > Instant.parse(until).toEpochMilli());
        Map<String, ?> listed = Map.of("all", true, "until", until);

        assertChanges(DEAD + "/retry", listed, 1, 0);
        await().until(() -> values(DEAD, "id").size() == 1);

        assertChanges(DEAD + "/retry", listed, 0, 0);
        assertChanges(DEAD + "/discard", listed, 0, 0);
    }

    @Test
    void retryCreatesWorkersAndKeepsTheLettersOfOtherNames() {
        for (String name : List.of("Dan", "Unknown")) {
            wallets.enlist(name, Wallet.EMPTY);
            reject(name, "a");
            wallets.terminate(name);
        }
        bank.isOpen = true;

        assertChanges(DEAD + "/retry", Map.of("all", true), 1, 1);

        awaitNotes("Dan", "a");
        assertThat(values(DEAD + "?search=KNOW", "name")).containsExactly("Unknown");
        assertChanges(DEAD + "/discard", Map.of("search", "dan"), 0, 0);
        assertChanges(DEAD + "/discard", Map.of("search", "KNOW"), 1, 0);
    }

    @Test
    void eraseRemovesAWorkerAndLogsOnlyAHashOfItsName(CapturedOutput log) {
        send("Grace", "kept");
        awaitNotes("Grace", "kept");
        reject("Grace", "refused");
        int before = log.length();

        assertThat(post("workers/wallets/erase", Map.of("name", "Grace"))).hasStatus(204);

        assertThat(call("workers/wallets/Grace?ended=true")).hasStatus(404);
        assertThat(values(DEAD, "name")).isEmpty();
        assertThat(log.toString().substring(before).lines().filter(line -> line.contains("Console: ")))
                .singleElement()
                .asString()
                .endsWith(
                        "ada (127.0.0.1) erased 1 of wallets: 'f2465f78e06e9352f9f851e5268a84a24fcb51ffef792fca1196e5d9c2c9559b' (texts as SHA-256)");
        assertThat(post("workers/wallets/erase", Map.of("name", "Grace"))).hasStatus(204);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "[]",
                "{\"search\": \"\"}",
                "{\"name\": 7}",
                "{\"name\": \"Ada\", \"all\": true}",
                "{\"name\": \" Ada\"}"
            })
    void eraseRefusesAnUnclearBody(String body) {
        wallets.enlist("Ada", Wallet.EMPTY);

        assertThat(post("workers/wallets/erase", JsonMapper.shared().readTree(body)))
                .hasStatus(400);

        assertThat(wallets.find("Ada")).isPresent();
    }

    @Test
    void handledMessagesAreListedAndCounted() {
        send("Eve", "a", "a");

        await().untilAsserted(() -> {
            assertThat(values("workers/wallets/Eve", "outcome")).containsExactly("duplicate", "received");
            assertThat(meters.scrape())
                    .contains("dispatch_messages_attempts_seconds_count{kind=\"wallets\",outcome=\"duplicate\"} 1");
        });
    }

    @Test
    void retryOfWorkersThatGaveUpLeavesOtherPausedWorkersAlone() {
        bank.isOpen = false;
        wallets.enlist("Fay", Wallet.RENEWING);
        wallets.enlist("Gus", Wallet.EMPTY);
        wallets.pause("Gus");
        await().until(() -> values("workers/wallets?status=gave-up", "name"), List.of("Fay")::equals);
        assertThat(meters.scrape()).contains("dispatch_workers_gave_up{kind=\"wallets\"} 1.0");
        bank.isOpen = true;

        post("workers/wallets/resume", Map.of("status", "gave-up"));

        await().until(() ->
                get("workers/wallets/Fay").at("/lastOutcome/succeeded").booleanValue(false));
        assertThat(values("workers/wallets?status=paused", "name")).containsExactly("Gus");
    }

    @Test
    void workerWhoseMessageFailsIsFailingWithACause() {
        wallets.enlist("Ada", Wallet.EMPTY);
        wallets.enlist("Zed", Wallet.EMPTY);
        send("Yan", "flaky");
        send("Zed", "flaky");
        awaitStatuses("Yan", "retrying");
        awaitStatuses("Zed", "retrying");

        assertThat(call("kinds/wallets")).bodyJson().isLenientlyEqualTo("""
                {"causes": [{"workers": 2, "message": "Deposit: IllegalStateException: The bank is busy"}]}""");
        String cause = get("kinds/wallets").at("/causes/0/cause").stringValue();
        assertThat(call("workers/wallets/Zed")).bodyJson().isLenientlyEqualTo("""
                {"failures": 0, "lastFailure": null, "messageFailure": {"attempts": 1, "cause": "%s"}}""".formatted(cause));
        assertThat(values("workers/wallets?cause=" + cause, "name")).containsExactly("Yan", "Zed");
        assertThat(values("workers/wallets?sort=health", "name")).containsExactly("Yan", "Zed", "Ada");
        assertThat(get("workers/wallets?sort=health").findValues("lastFailure")).allMatch(JsonNode::isNull);
        assertThat(values("workers/wallets?sort=failures&size=2", "name")).containsExactly("Ada", "Yan");
        assertThat(wallets.count(WorkerQuery.all().status(WorkerQuery.Condition.FAILING)))
                .isEqualTo(2);
        await().until(() -> meters.scrape().contains("dispatch_workers_failing{kind=\"wallets\"} 2.0"));

        assertChanges(MAILBOX + "/discard", Map.of("name", "Zed", "all", true), 1, 0);
        assertThat(values("workers/wallets?status=failing", "name")).containsExactly("Yan");
        assertThat(get("workers/wallets/Zed").get("messageFailure").isNull()).isTrue();
    }

    @Test
    void retryRepeatsWhatHasFailedUnlessSomebodyHasPausedTheWorker() {
        wallets.enlist("Ada", Wallet.EMPTY);
        send("Ada", "flaky");
        send("Bob", "flaky");
        awaitStatuses("Ada", "retrying");
        awaitStatuses("Bob", "retrying");
        wallets.pause("Bob");
        bank.isOpen = false;
        wallets.enlist("Cid", Wallet.RENEWING);
        await().until(() -> wallets.find("Cid").orElseThrow().gaveUp());
        bank.isOpen = true;

        assertThat(post("workers/wallets/retry", Map.of("all", true))).hasStatus(400);
        assertThat(post("workers/wallets/retry", Map.of("status", "failing")))
                .hasBodyTextEqualTo("{\"workers\":2,\"skippedPaused\":1}");

        await().until(() -> values(DEAD, "name"), List.of("Ada")::equals);
        await().until(() -> get("workers/wallets/Cid").get("turns").intValue() == 1);
        assertThat(get("workers/wallets/Ada").get("turns").intValue()).isZero();
        assertThat(values("workers/wallets?status=failing", "name")).containsExactly("Bob");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "run?atMost=1"})
    void runOfFailingWorkersRetriesAFailedMessageAndCausesNoTurn(String action) {
        wallets.enlist("Ada", Wallet.EMPTY);
        send("Ada", "flaky");
        awaitStatuses("Ada", "retrying");

        assertThat(post("workers/wallets/" + action, Map.of("status", "failing")))
                .hasBodyTextEqualTo("{\"workers\":1}");

        await().until(() -> values(DEAD, "name"), List.of("Ada")::equals);
        assertThat(get("workers/wallets/Ada").get("turns").intValue()).isZero();
    }

    @Test
    void attemptsOfOneTurnHaveItsDueTime() {
        bank.isOpen = false;
        wallets.enlist("Ada", Wallet.RENEWING);
        await().until(() -> wallets.find("Ada").orElseThrow().gaveUp());
        bank.isOpen = true;
        wallets.resume("Ada");
        await().until(() -> values("workers/wallets/Ada", "outcome"), List.of("completed", "failed", "failed")::equals);
        wallets.call("Ada", new Deposit("due", 1));

        JsonNode worker = get("workers/wallets/Ada");

        String dueAt = worker.at("/attempts/3/dueAt").asString("missing");
        assertThat(worker.findValues("dueAt"))
                .map(each -> each.stringValue("none"))
                .containsExactly("none", dueAt, dueAt, dueAt);
    }

    @Test
    void jobThatGaveUpHasNotSucceeded() {
        await().untilAsserted(() -> {
            assertThat(call("workers/recurring/audit")).bodyJson().isLenientlyEqualTo("""
                    {"failures": 0, "lastOutcome": {"succeeded": false}, "job": {"timeoutMillis": 300000},
                     "attempts": [{"outcome": "failed", "skipped": true}]}""");
            assertThat(meters.scrape()).contains("dispatch_recurring_skipped_total{kind=\"recurring\"} 1.0");
        });
    }

    @Test
    void alertsUseMetricsThatExist() {
        List<String> selectors = PrometheusQueries.ofWorkerRules(Path.of("deploy/observability/prometheus/alerts.yml"));

        assertThat(meters.scrape())
                .contains(
                        selectors.stream().map(each -> each.split("\\{", 2)[0]).toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dead-letters/discard | {}                               | must be one of
            dead-letters/discard | {"all": false}                   | must be one of
            dead-letters/discard | {"search": ""}                   | is blank
            dead-letters/discard | {"name": "Ada"}                  | must be one of
            dead-letters/discard | {"nmae": "Ada", "all": true}     | must be one of
            dead-letters/discard | {"name": null, "all": true}      | must be one of
            dead-letters/retry   | {"name": "Ada", "id": "7"}       | id must be
            dead-letters/retry   | {"all": true, "until": "today"}  | until must be
            messages/discard     | {"all": true}                    | must have the name
            messages/retry       | {"name": "Ada", "all": true}     | set its id
            """)
    void unclearSelectionIsRefused(String action, String body, String reason) {
        assertThat(post("kinds/wallets/" + action, JsonMapper.shared().readTree(body)))
                .hasStatus(400)
                .bodyText()
                .contains(reason);
    }

    @Test
    void routesHaveTheGuardsOfTheConsole() {
        assertThat(mvc.get().uri(API + DEAD)).hasStatus(403);
        assertThat(mvc.get().uri(API + MAILBOX + "?name=Ada")).hasStatus(403);
        assertThat(mvc.post().uri(API + DEAD + "/discard")).hasStatus(403);
        assertThat(mvc.post()
                        .uri(API + DEAD + "/discard")
                        .principal(() -> "ada")
                        .contentType(MediaType.TEXT_PLAIN)
                        .content("{\"all\": true}"))
                .hasStatus(415);
        assertThat(call(DEAD + "?size=501")).hasStatus(400);
        assertThat(call(DEAD + "?size=500&page=20")).hasStatus(400);
        assertThat(post("kinds/devices/dead-letters/retry", Map.of("all", true)))
                .hasStatus(422);
    }

    private void send(String name, String... notes) {
        for (String note : notes) {
            wallets.send(name, new Deposit(note, 1));
        }
    }

    private void reject(String name, String... notes) {
        bank.isOpen = false;
        for (String note : notes) {
            send(name, note);
            await().until(() -> values(DEAD + "?name=" + name, "idempotencyKey").contains(note));
        }
    }

    private void awaitStatuses(String name, String... statuses) {
        await().until(() -> values(MAILBOX + "?name=" + name, "status"), List.of(statuses)::equals);
    }

    private void awaitNotes(String name, String... notes) {
        await().until(() -> wallets.find(name).orElseThrow().state().notes(), List.of(notes)::equals);
    }

    private void assertChanges(String path, Object body, int messages, int skipped) {
        assertThat(post(path, body))
                .hasBodyTextEqualTo("{\"messages\":%d,\"skipped\":%d}".formatted(messages, skipped));
    }

    private List<String> values(String path, String field) {
        return get(path).findValuesAsString(field);
    }

    private MvcTestResult call(String path) {
        return mvc.get().uri(URI.create(API + path)).principal(() -> "ada").exchange();
    }

    private JsonNode get(String path) {
        MvcTestResult result = call(path);
        assertThat(result).hasStatusOk();
        return JsonMapper.shared().readTree(result.getResponse().getContentAsByteArray());
    }

    private MvcTestResult post(String path, Object body) {
        return mvc.post()
                .uri(API + path)
                .principal(() -> "ada")
                .contentType(MediaType.APPLICATION_JSON)
                .content(JsonMapper.shared().writeValueAsBytes(body))
                .exchange();
    }
}
