package dev.dispatch.center.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dispatch.center.process.Answer;
import dev.dispatch.testing.Manifest;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stat panels of both dashboards, which must not look healthy in an outage. */
class DashboardTests {
    private final List<Manifest> stats = Stream.of("dispatch.json", "workers.json")
            .flatMap(name -> Manifest.in(Path.of("deploy/observability/grafana/dashboards", name)).stream())
            .flatMap(dashboard -> dashboard.each("panels").stream())
            .filter(panel -> panel.text("type").equals("stat"))
            .toList();

    /** With a range query, Grafana shows the last value of the range, however old it is. */
    @Test
    void statsUseInstantQueries() {
        assertThat(stats)
                .isNotEmpty()
                .allMatch(stat -> stat.at("targets.0.instant").asBoolean(false));
    }

    /** Grafana gives "No data" the color of the first threshold, which is green by default. */
    @Test
    void statsWithoutDataAreNotGreen() {
        assertThat(stats)
                .extracting(stat -> stat.text("fieldConfig.defaults.thresholds.steps.0.color"))
                .containsOnly("red", "text");
    }

    @Test
    @Nightly
    void statsShowAnOutageAfterOneScrape(@TempDir Path folder) throws IOException {
        assumeTrue(
                Answer.of(Map.of(), "sh", "-c", "command -v promtool").status() == 0,
                "Needs promtool on the PATH, which comes with Prometheus");
        String cases = Files.readString(Path.of("src/center/src/test/resources/dashboards.test.yml"));
        for (Manifest stat : stats) {
            cases = cases.replace("<" + stat.text("title") + ">", stat.text("targets.0.expr"));
        }
        Path file = Files.writeString(folder.resolve("cases.yml"), cases);

        Answer answer = Answer.of(Map.of(), "promtool", "test", "rules", file.toString());

        assertThat(answer.status()).as(answer.output()).isZero();
    }
}
