package dev.dispatch.center.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dispatch.center.process.Answer;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.testing.Manifest;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PrometheusQueries;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The alerts and dashboards in {@code deploy/observability}. */
@CenterTest
@Slow
class ObservabilityTests {
    private static final Path FOLDER = Path.of("deploy", "observability");
    private static final Path RULES = FOLDER.resolve("prometheus/alerts.yml");
    private static final Pattern METRIC = Pattern.compile("\\b(?:dispatch|jvm|process|system)_[a-z_]+");

    private final Set<String> metrics;

    ObservabilityTests(Visitor center) {
        metrics = metricsIn(center.get("/actuator/prometheus").body());
    }

    /** An alert on an unknown metric would never fire. */
    @Test
    void alertsUseExistingMetrics() {
        assertThat(PrometheusQueries.ofCenterRules(RULES)).isNotEmpty().allSatisfy(this::knowsAllIn);
    }

    @Test
    void documentedMetricsExist() throws IOException {
        // The commands name tables, which look like metrics
        knowsAllIn(Files.readString(Path.of("docs/center/operations.md")).replaceAll("(?s)```.*?```", ""));
    }

    @Test
    void panelsUseExistingMetrics() {
        Manifest dashboard =
                Manifest.in(FOLDER.resolve("grafana/dashboards/dispatch.json")).get(0);

        assertThat(dashboard.each("panels").stream().flatMap(panel -> panel.each("targets").stream()))
                .isNotEmpty()
                .extracting(target -> target.text("expr"))
                .allSatisfy(expression -> {
                    assertThat(METRIC.matcher(expression).find()).isTrue();
                    knowsAllIn(expression);
                });
    }

    @ParameterizedTest
    @CsvSource({"check, config, prometheus.yml", "test, rules, alerts_test.yml"})
    @Nightly
    void promtoolAcceptsConfigurationAndAlertTestsPass(String verb, String subject, String file) {
        boolean isInstalled =
                Answer.of(Map.of(), "sh", "-c", "command -v promtool").status() == 0;
        assumeTrue(isInstalled, "Needs promtool on the PATH, which comes with Prometheus");

        Answer answer = Answer.of(Map.of(), "promtool", verb, subject, FOLDER + "/prometheus/" + file);

        assertThat(answer.status()).as(answer.output()).isZero();
    }

    @Test
    void everyAlertHasAUnitTestAndARemedy() throws IOException {
        String tests = Files.readString(FOLDER.resolve("prometheus/alerts_test.yml"));
        String remedies = Files.readString(Path.of("docs/alerts.md"));

        assertThat(rules().map(rule -> rule.text("alert")))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(tests).contains("alertname: " + name + "\n"))
                .allSatisfy(name -> assertThat(remedies).contains("`" + name + "`"));
    }

    private void knowsAllIn(String expression) {
        assertThat(metrics).containsAll(metricsIn(expression));
    }

    private static Set<String> metricsIn(String text) {
        return METRIC.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    private static Stream<Manifest> rules() {
        return Manifest.in(RULES).stream()
                .flatMap(file -> file.each("groups").stream())
                .flatMap(group -> group.each("rules").stream());
    }
}
