package dev.dispatch.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * A real Prometheus as a process on loopback. It scrapes and evaluates once a second. Tests are skipped if it is not
 * installed.
 */
public final class PrometheusServer implements AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final String address = "127.0.0.1:" + FreePorts.first();
    private final Process process;

    /**
     * Starts the server.
     *
     * @param job an entry of {@code scrape_configs}, without targets
     * @param ports the targets, on loopback
     */
    public PrometheusServer(Path folder, Path rules, Map<String, ?> job, List<Integer> ports) throws IOException {
        Suite.NIGHTLY.requireFor("Prometheus");
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(each -> Files.isExecutable(Path.of(each, "prometheus"))),
                "Needs prometheus on the PATH");
        List<String> targets = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        Map<String, Object> scrape = new HashMap<>(job);
        scrape.put("static_configs", List.of(Map.of("targets", targets)));
        Map<String, ?> configuration = Map.of(
                "global", Map.of("scrape_interval", "1s", "evaluation_interval", "1s"),
                "rule_files", List.of(rules.toAbsolutePath().toString()),
                "scrape_configs", List.of(scrape));
        JsonMapper.shared().writeValue(folder.resolve("prometheus.yml"), configuration);
        process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=data",
                        "--web.listen-address=" + address,
                        "--log.level=error")
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Waits until each query has returned a number. NaN does not count. */
    public void awaitData(List<String> queries) {
        assertThat(queries).isNotEmpty();
        queries.forEach(this::awaitData);
    }

    public void awaitData(String query) {
        await(query)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .failFast("Prometheus has exited", () -> !process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(get("query?query=" + URLEncoder.encode(query, UTF_8))
                                .each("data.result"))
                        .anyMatch(series -> !series.text("value.1").equals("NaN")));
    }

    /** Waits until this alert is pending or firing. */
    public void awaitAlert(String name) {
        awaitData("ALERTS{alertname='%s'}".formatted(name));
    }

    /** Waits until the last evaluation of each rule has succeeded. */
    public void awaitHealthyRules() {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(get("rules").each("data.groups"))
                        .flatMap(group -> group.each("rules"))
                        .isNotEmpty()
                        .allMatch(rule -> rule.text("health").equals("ok")));
    }

    private Manifest get(String path) throws IOException, InterruptedException {
        URI url = URI.create("http://%s/api/v1/%s".formatted(address, path));
        HttpResponse<String> response =
                HTTP.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new Manifest(JsonMapper.shared().readTree(response.body()));
    }

    @Override
    public void close() {
        Signals.kill(process);
    }
}
