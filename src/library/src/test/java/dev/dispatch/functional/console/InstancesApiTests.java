package dev.dispatch.functional.console;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.test.Accessors;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.member.HostName;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DeviceApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.context.WebApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The API of two instances with a store, asked at the first. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InstancesApiTests {
    private static final String INSTANCES = "/dispatch/api/instances";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Instant start = Instant.now().minusMillis(1);
    private final Path file;
    private final ConfigurableApplicationContext first;
    private final ConfigurableApplicationContext second;
    private final Instances other;
    private final MockMvcTester mvc;

    InstancesApiTests(@TempDir Path folder) throws IOException {
        file = folder.resolve("workers.db");
        Path build = Files.writeString(folder.resolve("build-info.properties"), "build.version=2.0");
        first = start(
                "--dispatch.web.local=true",
                "--dispatch.instance-name=Gotham",
                "--spring.application.version=1.0",
                "--spring.info.build.location=" + build.toUri());
        second = start(
                "--spring.application.version=", // else that of the test runner
                "--spring.info.build.location=" + build.toUri());
        other = EngineInternals.instances(second);
        mvc = MockMvcTester.create(MockMvcBuilders.webAppContextSetup((WebApplicationContext) first)
                .build());
    }

    private ConfigurableApplicationContext start(String... settings) {
        return DeviceApplication.in(dispatch)
                .properties(
                        "logging.level.dev.dispatch.worker=info",
                        "dispatch.store.type=sqlite",
                        "dispatch.store.file=" + file)
                .run(settings);
    }

    @Test
    void eachInstanceHasItsHostVersionShareAndStore() {
        String port = String.valueOf(dispatch.port() + 1);
        String host = HostName.local() + ":" + port;

        await().untilAsserted(() ->
                assertThat(mvc.get().uri(INSTANCES)).bodyJson().isLenientlyEqualTo("""
                {"instances": [
                  {"name": "Gotham", "self": true, "version": "1.0", "answers": true, "mayAct": true},
                  {"name": "%1$s", "self": false, "state": "ACTIVE", "version": "2.0", "host": "%s", "address": "127.0.0.1:%s",
                   "answers": true, "mayAct": true, "trouble": null,
                   "store": {"safe": true, "unsaved": 0, "lagMillis": 0, "rejected": 0, "failure": null, "outage": null}}],
                 "warning": null, "others": []}""".formatted(host, port)));
        await().untilAsserted(() -> assertThat(get().findValues("share"))
                .map(JsonNode::doubleValue)
                .containsExactlyInAnyOrder(26.0 / 53, 27.0 / 53));
        assertThat(get().get("store").stringValue()).isEqualTo(file.toString());
        assertThat(Instant.parse(get().at("/instances/1/startedAt").stringValue()))
                .isBetween(start, Instant.now());
        Instances own = EngineInternals.instances(first);
        assertThat(own.hostOf(other.self().name())).isEqualTo(host);
        assertThat(own.hostOf("Atlantis")).isEqualTo("Atlantis");
    }

    @Test
    void instanceThatDoesNotAnswerIsStillListed() {
        await().until(() -> get().at("/instances/1/answers").asBoolean(false));
        NodeEngine member = Hazelcast.getAllHazelcastInstances().stream()
                .map(Accessors::getNodeEngineImpl)
                .filter(each ->
                        each.getLocalMember().getUuid().equals(other.self().id()))
                .findAny()
                .orElseThrow();
        Semaphore thaw = new Semaphore(0);
        member.getExecutionService().execute("question-DescribeInstance", thaw::acquireUninterruptibly);

        try {
            assertThat(mvc.get().uri(INSTANCES)).bodyJson().isLenientlyEqualTo("""
                    {"instances": [{"name": "Gotham", "answers": true},
                                 {"version": "2.0", "answers": false, "mayAct": null, "store": null}]}""");
        } finally {
            thaw.release();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void drainAndResumeAreLoggedWithTheUser(CapturedOutput output) {
        await().until(() -> "ACTIVE".equals(get().at("/instances/1/state").asString("")));
        String instance = INSTANCES + "/" + other.self().id();

        assertThat(mvc.post().uri(instance + "/drain").principal(() -> "ada")).hasStatus(202);
        await().untilAsserted(
                        () -> assertThat(mvc.get().uri(INSTANCES)).bodyJson().isLenientlyEqualTo("""
        {"instances": [{"share": 1.0}, {"state": "DRAINED", "share": 0.0, "answers": true}]}"""));
        assertThat(mvc.post().uri(instance + "/resume").principal(() -> "bob")).hasStatus(202);

        assertThat(output)
                .contains(
                        "ada (127.0.0.1) drained " + other.self().name(),
                        "bob (127.0.0.1) resumed " + other.self().name());
    }

    @Test
    void attemptNamesItsInstanceAsTheListsDo() {
        Workers<DeviceApplication.Device> devices = workers(first, "devices");
        devices.enlist("Ada", new DeviceApplication.Device("10.0.0.1", 0));
        try {
            await().untilAsserted(() -> {
                devices.run("Ada"); // the worker may have moved since its last turn
                JsonNode worker = get("/dispatch/api/workers/devices/Ada");
                assertThat(worker.at("/attempts/0/instance")).isEqualTo(worker.get("instance"));
                assertThat(worker.at("/attempts/0/host")).isEqualTo(worker.get("host"));
            });
        } finally {
            devices.terminate("Ada");
        }
    }

    @Test
    void workersAreSortedByInstance() {
        Workers<DeviceApplication.Device> devices = workers(first, "devices");
        IntStream.range(0, 20)
                .forEach(number -> devices.enlist("D" + number, new DeviceApplication.Device("10.0.0.1", 0)));

        await().untilAsserted(() -> assertThat(
                        get("/dispatch/api/workers/devices?sort=instance").findValuesAsString("instance"))
                .hasSize(20)
                .containsOnly("Gotham", other.self().name())
                .isSorted());
    }

    private JsonNode get() {
        return get(INSTANCES);
    }

    private JsonNode get(String path) {
        return JsonMapper.shared()
                .readTree(mvc.get().uri(path).exchange().getResponse().getContentAsByteArray());
    }
}
