package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;

/** Turns that misbehave, instances that differ, and a store that is away. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class BadDaysTests {
    private static final Semaphore RELEASE = new Semaphore(0);
    private static final Queue<String> BEGUN = new ConcurrentLinkedQueue<>();

    @ImportAutoConfiguration(WorkersAutoConfiguration.class)
    @Import(Client.class)
    static class Application {
        /** The state says what the turn does. */
        @Bean
        Worker<String> jobs() {
            return (state, turn) -> {
                BEGUN.add(turn.name());
                switch (state) {
                    case "throws" -> throw new IOException("no\0answer");
                    case "hangs" -> new Semaphore(0).acquire();
                    case "ignores interrupts" -> RELEASE.acquireUninterruptibly();
                    case "leaves things behind" -> {
                        MDC.put("customer", "Ada");
                        LocaleContextHolder.setLocale(Locale.JAPAN);
                        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("Ada", ""));
                    }
                    case "looks" -> {
                        return "%s %s %s"
                                .formatted(
                                        MDC.get("customer"),
                                        LocaleContextHolder.getLocaleContext(),
                                        SecurityContextHolder.getContext().getAuthentication());
                    }
                    default -> {}
                }
                return "done";
            };
        }

        @Bean
        @ConditionalOnProperty("mails")
        Worker<Integer> mails() {
            return (state, turn) -> state;
        }

        @Bean
        PrometheusMeterRegistry meters() {
            return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        }
    }

    record Client(Workers<String> jobs, PrometheusMeterRegistry meters) {}

    private final String cluster = UUID.randomUUID().toString();
    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

    private Client start(String... settings) {
        ConfigurableApplicationContext instance = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.application.name=" + cluster,
                        "spring.config.name=none",
                        "logging.level.dev.dispatch.worker=info",
                        "logging.level.dev.dispatch.engine=info",
                        "logging.level.dev.dispatch.grid=info",
                        "logging.level.com.hazelcast=error")
                .run(settings);
        instances.add(instance);
        return instance.getBean(Client.class);
    }

    @AfterEach
    void stop() {
        instances.forEach(ConfigurableApplicationContext::close);
        BEGUN.clear();
    }

    @Test
    void instanceIsDrainedOnlyWhenItsRunningTurnHasEnded() {
        Workers<String> jobs = start().jobs();
        jobs.enlist("slow", "ignores interrupts");
        await().until(() -> BEGUN.contains("slow"));
        start();
        Instances cluster = instances.get(0).getBean(WorkerEngine.class).instances();
        await().until(() -> cluster.all().size() == 2);

        cluster.control().setDrained(cluster.all().get(0), true);

        try {
            await().until(() -> IntStream.range(0, 100).allMatch(i -> {
                jobs.enlist("quick " + i, "works");
                return jobs.find("quick " + i)
                        .orElseThrow()
                        .instance()
                        .equals(cluster.all().get(1).name());
            }));
            await().during(Duration.ofSeconds(2)).until(() -> cluster.self().state() == Instance.State.DRAINING);
        } finally {
            RELEASE.release();
        }
        await().until(() -> cluster.self().state() == Instance.State.DRAINED);
        assertThat(jobs.find("slow").orElseThrow().state()).isEqualTo("done");
        assertThat(BEGUN).containsOnlyOnce("slow");
    }

    private static void awaitState(Workers<String> jobs, String name, String state) {
        await().until(() -> jobs.find(name).orElseThrow().state().equals(state));
    }

    @Test
    void badTurnsEndInOneLineAndDelayNoOthers(CapturedOutput log) throws IOException {
        Client client = start("--dispatch.workers.jobs.timeout=1s");
        Workers<String> jobs = client.jobs();
        jobs.enlist("Ada", "throws");
        jobs.enlist("Bob", "hangs");
        jobs.enlist("Cid", "ignores interrupts");
        await().untilAsserted(() -> assertThat(log)
                .contains(
                        "A turn of Ada (jobs) failed: IOException: no answer",
                        "s, the limit of dispatch.workers.jobs.timeout",
                        "A turn of Cid (jobs) is stuck"));
        jobs.enlist("Dan", "works");
        awaitState(jobs, "Dan", "done");
        assertThat(BEGUN).containsOnlyOnce("Cid");
        assertThat(log).doesNotContain("\tat dev.dispatch.worker");

        jobs.pause("Dan");
        String metrics = client.meters().scrape();
        assertThat(metrics)
                .contains(
                        "dispatch_workers_alive{kind=\"jobs\"} 4.0",
                        "dispatch_workers_failing{kind=\"jobs\"} 2.0",
                        "dispatch_workers_paused{kind=\"jobs\"} 1.0",
                        "dispatch_workers_turns_seconds_count{kind=\"jobs\",outcome=\"completed\"} 1");
        for (String file : List.of("deploy/observability/prometheus/worker-alerts.yml", "docs/library/reference.md")) {
            assertThat(Pattern.compile("dispatch_workers_\\w+")
                            .matcher(Files.readString(Path.of(file)))
                            .results()
                            .map(MatchResult::group))
                    .isNotEmpty()
                    .allMatch(metrics::contains);
        }

        jobs.terminate("Bob");
        RELEASE.release();
        awaitState(jobs, "Cid", "done");
        assertThat(log).containsPattern("Cid \\(jobs\\) took \\d+ ms, longer than dispatch.workers.jobs.timeout");
        assertThat(client.meters().get("dispatch.workers.timeouts").counter().count())
                .isGreaterThanOrEqualTo(2);
    }

    @Test
    void eachTurnBeginsWithACleanThread() {
        Workers<String> jobs = start("--dispatch.workers.jobs.limit=1").jobs();
        for (int round = 0; round < 5; round++) {
            jobs.put("Ada", "leaves things behind");
            awaitState(jobs, "Ada", "done");
            jobs.put("Bob", "looks");
            await().until(() -> !jobs.find("Bob").orElseThrow().state().equals("looks"));
            assertThat(jobs.find("Bob").orElseThrow().state()).isEqualTo("null null null");
        }
    }

    @Test
    void logNamesTheLimitThatMakesTurnsLate(CapturedOutput log) {
        Workers<String> jobs = start("--dispatch.workers.jobs.limit=1").jobs();
        jobs.enlist("Ada", "ignores interrupts");
        await().until(() -> BEGUN.contains("Ada"));
        jobs.enlist("Bob", "works");
        await().untilAsserted(() -> assertThat(log).contains("dispatch.workers.jobs.limit can allow more"));
        assertThat(BEGUN).containsExactly("Ada");
        RELEASE.release();
        awaitState(jobs, "Bob", "done");
    }

    @Test
    void instanceWithoutAKindIsNamedAndOneWithAnotherStoreRefused(CapturedOutput log, @TempDir Path folder) {
        start("--mails=true");
        start();
        await().untilAsserted(() -> assertThat(log).containsOnlyOnce("has no Worker bean mails"));
        assertThatThrownBy(() -> start("--dispatch.store.type=sqlite", "--dispatch.store.file=" + folder + "/a.db"))
                .hasRootCauseInstanceOf(StartRefusedException.class);
        assertThatThrownBy(() -> start("--dispatch.workers.jobs.await-store=true"))
                .hasRootCauseMessage("dispatch.workers.jobs.await-store=true: needs a store; set dispatch.store.type");
    }

    @Test
    void wrongSettingsOfAKindAreRefused() {
        assertThatThrownBy(() -> start("--dispatch.workers.jobs.limit=-1"))
                .hasRootCauseMessage("dispatch.workers.jobs.limit=-1: must be positive");
        assertThatThrownBy(() -> start("--dispatch.workers.jobs.timout=5s"))
                .rootCause()
                .hasMessageContaining("dispatch.workers.jobs.timout");
    }

    @Test
    void turnWaitsForTheStoreIfItsKindAsks(CapturedOutput log, @TempDir Path folder) throws SQLException {
        Path file = folder.resolve("workers.db");
        String[] store = {
            "--dispatch.store.type=sqlite", "--dispatch.store.file=" + file, "--dispatch.workers.jobs.await-store=true"
        };
        Client client = start(store);
        Workers<String> jobs = client.jobs();
        assertThat(jobs.stream()).isEmpty(); // all rosters are loaded
        try (Connection other = DriverManager.getConnection("jdbc:sqlite:" + file + "?busy_timeout=30000");
                Statement lock = other.createStatement()) {
            lock.execute("BEGIN IMMEDIATE");
            jobs.enlist("Ada", "works");
            await().until(() -> client.meters()
                            .get("dispatch.workers.lateness.max.seconds")
                            .gauge()
                            .value()
                    > 3);
            assertThat(BEGUN).isEmpty();
            lock.execute("COMMIT");
        }
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource("jdbc:sqlite:" + file));
        await().until(() -> sql.queryForList("SELECT state ->> '$' FROM dispatch_workers", String.class)
                .equals(List.of("done")));

        instances.remove(0).close();
        sql.update("UPDATE dispatch_workers SET kind = 'renamed'");
        start(store);
        await().untilAsserted(
                        () -> assertThat(log).contains("has workers of renamed, but this application has no such"));
    }

    @Test
    void workersGoOnWhileSpringPausesTheContextOfATest() {
        Workers<String> jobs = start().jobs();
        instances.get(0).pause();
        instances.get(0).restart();
        jobs.enlist("Ada", "works");
        awaitState(jobs, "Ada", "done");
    }
}
