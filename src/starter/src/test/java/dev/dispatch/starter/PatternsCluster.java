package dev.dispatch.starter;

import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.springframework.http.HttpMethod;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Three instances of the patterns example, which share a SQLite file. Confined to one thread. */
final class PatternsCluster implements AutoCloseable {

    /** A request that a simulated system has logged. */
    record Served(String detail, Instant start, Instant end) {}

    private final int port = FreePorts.first();
    private final RestClient client = RestClient.create("http://127.0.0.1:" + port);
    private final Path folder;

    /** Includes the killed instances, because their logs still count. */
    private final List<Program> instances = new ArrayList<>();

    PatternsCluster(Path folder) {
        this.folder = folder;
    }

    /** Also retries failed requests, because a call can fail during a failover. */
    static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(5))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(RestClientException.class);
    }

    void start() throws IOException {
        for (int i = 0; i < 3; i++) {
            instances.add(Program.java(
                    folder,
                    List.of(
                            "-jar",
                            "patterns/target/patterns.jar",
                            "--server.port=" + (port + i),
                            "--patterns.latency=300ms",
                            "--far-reminders.horizon=3s",
                            "--far-reminders.every=1s",
                            "--dispatch.cluster.name=" + folder.getFileName(),
                            // So that a busy machine does not count as frozen
                            "--dispatch.cluster.failure-detection=20s")));
        }
        for (Program instance : instances) {
            instance.awaitOutput("Started PatternsApplication");
            instance.assertNoFindings();
        }
    }

    /** Spares the first instance, which gets the requests. */
    void killOne() {
        instances.getLast().close();
    }

    void killAll() {
        instances.forEach(instance -> instance.process().destroyForcibly());
        instances.forEach(Program::close);
    }

    JsonNode get(String path) {
        return request(HttpMethod.GET, path);
    }

    JsonNode post(String path) {
        return request(HttpMethod.POST, path);
    }

    /** Applies an action of the console to a worker. */
    void steer(String kind, String action, String name) {
        client.post()
                .uri("/dispatch/api/workers/{kind}/{action}", kind, action)
                .body(Map.of("names", List.of(name)))
                .retrieve()
                .toBodilessEntity();
    }

    private JsonNode request(HttpMethod method, String path) {
        String body = client.method(method).uri(path).retrieve().body(String.class);
        return JsonMapper.shared().readTree(body == null ? "{}" : body);
    }

    /** The requests whose action and subject match a regular expression, the earliest first. */
    List<Served> served(String actionAndSubject) throws IOException {
        Pattern line = Pattern.compile("Served " + actionAndSubject + ": (.+) from (\\S+) to (\\S+Z)");
        List<Served> served = new ArrayList<>();
        for (Program instance : instances) {
            line.matcher(instance.output())
                    .results()
                    .forEach(found -> served.add(
                            new Served(found.group(1), Instant.parse(found.group(2)), Instant.parse(found.group(3)))));
        }
        served.sort(Comparator.comparing(Served::start));
        return served;
    }

    @Override
    public void close() {
        killAll();
    }
}
