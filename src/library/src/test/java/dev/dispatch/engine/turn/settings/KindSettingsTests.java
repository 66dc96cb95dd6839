package dev.dispatch.engine.turn.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.engine.turn.settings.KindSettings.Target;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

/** Each setting reaches just its kind or job. */
class KindSettingsTests {

    private static final List<String> JOBS =
            List.of("опрос", "архив", "größe", "grüße", "nightly report", "sync", "sync.all", "syncAll", "c", "c++");

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final MockEnvironment environment = new MockEnvironment();

    @ParameterizedTest
    @CsvSource({
        "dispatch.recurring.опрос.timeout, опрос",
        "dispatch.recurring[опрос].timeout, опрос",
        "dispatch.recurring.[Архив].timeout, архив",
        "dispatch.recurring.größe.timeout, größe",
        "dispatch.recurring.nightly-report.timeout, nightly report",
        "dispatch.recurring.sync.timeout, sync",
        "dispatch.recurring.sync.all.timeout, sync.all",
        "dispatch.recurring.syncAll.timeout, syncAll",
        "dispatch.recurring.c++.timeout, c++",
        "DISPATCH_RECURRING_ОПРОС_TIMEOUT, опрос",
        "DISPATCH_RECURRING_GRÜSSE_TIMEOUT, grüße",
        "DISPATCH_RECURRING_NIGHTLY_REPORT_TIMEOUT, nightly report",
        "DISPATCH_RECURRING_SYNC_ALL_TIMEOUT, sync.all",
        "DISPATCH_RECURRING_SYNCALL_TIMEOUT, syncAll"
    })
    void keyReachesOnlyItsJob(String key, String job) {
        set(key, "7s");

        assertThat(jobsWithShortTimeout()).containsExactly(job);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fileInUtf8ReachesOnlyItsJob(boolean isYaml) throws IOException {
        PropertySourceLoader loader = isYaml ? new YamlPropertySourceLoader() : new PropertiesPropertySourceLoader();
        byte[] file = "dispatch.recurring.опрос.timeout: 7s".getBytes(UTF_8);
        loader.load("file", new ByteArrayResource(file)).forEach(environment.getPropertySources()::addLast);

        assertThat(jobsWithShortTimeout()).containsExactly("опрос");
    }

    @Test
    void sourceThatListsNoKeysIsAsked() {
        environment.getPropertySources().addLast(new PropertySource<>("vault", "secrets") {
            @Override
            public @Nullable Object getProperty(String name) {
                return name.equals("dispatch.recurring.sync.timeout") ? "${short:7s}" : null;
            }
        });

        assertThat(jobsWithShortTimeout()).containsExactly("sync");
    }

    @Test
    void keyThatFitsTwoJobsIsRefused() {
        set("dispatch.recurring.sync-all.timeout", "7s");

        assertThatThrownBy(this::checkedSettings)
                .hasMessage("dispatch.recurring.sync-all.timeout: is ambiguous; set the property"
                        + " dispatch.recurring.sync.all.timeout or dispatch.recurring.syncAll.timeout");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dispatch.recurring.опрс.timeout | rename it to dispatch.recurring.опрос.timeout.
            dispatch.workers.архив.timeout  | rename it to dispatch.recurring.архив.timeout.
            dispatch.recurring.sync.timout  | rename it to dispatch.recurring.sync.timeout.
            dispatch.workers.recurring.timeout.seconds | is unknown; a kind has limit
            DISPATCH_RECURRING_\uFFFD_TIMEOUT | set LC_ALL=C.UTF-8
            """)
    void nearMissIsRefused(String key, String advice) {
        set(key, "7s");

        assertThatThrownBy(this::checkedSettings).hasMessageContaining(advice);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dispatch.recurring.sync.cron",
                "dispatch.recurring.sync.rate",
                "dispatch.recurring.sync.none.timeout",
                "dispatch.recurring.synd.timeout",
                "dispatch.workers.syncs.timeout"
            })
    void keyThatMayBeMeantForSomethingElseStopsNoStart(String key) {
        set(key, "7s");

        assertThat(jobsWithShortTimeout()).isEmpty();
    }

    @Test
    void keyThatAPlaceholderUsesIsNoTypo() {
        set("DISPATCH_RECURRING_TIMEOUT", "7s");
        set("dispatch.recurring.sync.timeout", "${patience}");
        set("patience", "${DISPATCH_RECURRING_TIMEOUT}");

        assertThat(jobsWithShortTimeout()).containsExactly("sync");
    }

    @Test
    void keyBesideThatOfASimilarJobIsNoTypo() {
        set("dispatch.recurring.sync.timeout", "7s");
        set("dispatch.recurring.syncB.timeout", "8s");

        assertThat(jobsWithShortTimeout()).containsExactly("sync");
    }

    @Test
    void timeoutIsAnHourUnlessTheKindOrTheJobSetsIt() {
        set("dispatch.recurring.sync.timeout", "5h");
        assertThat(checkedSettings().ofJob("recurring", "c").timeout()).hasHours(1);

        set("dispatch.workers.recurring.timeout", "60s");
        set("DISPATCH_WORKERS_RECURRING_TIMEOUT", "90s");
        assertThat(checkedSettings().ofJob("recurring", "c").timeout()).hasSeconds(90);
        assertThat(checkedSettings().ofJob("recurring", "sync").timeout()).hasHours(5);
    }

    private void set(String key, String value) {
        if (key.startsWith("DISPATCH")) {
            environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource(key, Map.of(key, value)));
        } else {
            environment.setProperty(key, value);
        }
    }

    private KindSettings checkedSettings() {
        KindSettings settings = new KindSettings(
                environment,
                Stream.concat(
                                Stream.of(new Target("recurring", false, List.of())),
                                JOBS.stream().map(job -> new Target(job, true, List.of())))
                        .toList());
        settings.checkKeys();
        return settings;
    }

    private List<String> jobsWithShortTimeout() {
        KindSettings settings = checkedSettings();
        return JOBS.stream()
                .filter(job -> !settings.ofJob("recurring", job).timeout().equals(Duration.ofHours(1)))
                .toList();
    }
}
