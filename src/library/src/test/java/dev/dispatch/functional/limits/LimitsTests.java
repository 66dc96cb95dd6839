package dev.dispatch.functional.limits;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static dev.dispatch.fixtures.ScriptedJobs.awaitState;
import static dev.dispatch.fixtures.ScriptedJobs.jobsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.sql.Connection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

/** Kinds that have more due turns than they may take. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class LimitsTests {
    /** Has a pool of ten connections, and three kinds. */
    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        final CompletableFuture<Boolean> end = new CompletableFuture<>();
        final AtomicInteger calls = new AtomicInteger();
        final AtomicInteger mails = new AtomicInteger();

        @Bean
        HikariDataSource dataSource() {
            return TestDatabase.newPool("jdbc:h2:mem:");
        }

        @Bean
        Worker<String> queries(DataSource pool) {
            return (state, turn) -> state + new JdbcTemplate(pool).execute((Connection connection) -> end.join());
        }

        @Bean
        Worker<String> calls() {
            return (state, turn) -> state + calls.incrementAndGet() + end.join();
        }

        @Bean
        Worker<String> mails() {
            return (state, turn) -> state + mails.incrementAndGet();
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @Test
    void eachKindStopsAtItsOwnLimitWhichTheLogNames(CapturedOutput output) {

        ConfigurableApplicationContext context = dispatch.application(Application.class)
                .run("--logging.level.dev.dispatch.worker=warn", "--dispatch.workers.mails.rate=0.001");
        Application application = context.getBean(Application.class);
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        jdbc.execute("SELECT 1");
        Map<String, String> workers =
                IntStream.range(0, 300).boxed().collect(Collectors.toMap(number -> "Visit " + number, number -> ""));
        Stream.of("queries", "calls", "mails")
                .forEach(
                        kind -> DispatchExtension.<String>workers(context, kind).enlist(workers));

        await().untilAsserted(() -> assertThat(output.getAll())
                .containsPattern("queries are .* late: they share the 10 connections of the pool 'dataSource'")
                .containsPattern("calls are .* late: 256 run at once")
                .containsPattern("mails are .* late: .* dispatch.workers.mails.rate"));

        assertThat(jdbc.queryForObject("SELECT 1", Integer.class)).isOne();
        await().until(() -> application.calls.get() == 256 && application.mails.get() == 1);
        application.end.complete(true);
    }

    @Test
    void logNamesTheLimitThatMakesTurnsLate(CapturedOutput log) {
        ScriptedJobs script = new ScriptedJobs();
        Workers<String> jobs = jobsOf(script.in(dispatch).run("--dispatch.workers.jobs.limit=1"));
        jobs.enlist("Ada", "ignores interrupts");
        await().until(() -> script.begun.contains("Ada"));
        jobs.enlist("Bob", "works");
        await().untilAsserted(() -> assertThat(log).contains("dispatch.workers.jobs.limit can allow more"));
        assertThat(script.begun).containsExactly("Ada");
        script.release.release();
        awaitState(jobs, "Bob", "done");
    }
}
