package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Worker;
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
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** An application with a pool of ten connections and three kinds, each with more due turns than it may take. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class LimitsTests {
    @ImportAutoConfiguration(WorkersAutoConfiguration.class)
    static class Application {
        final CompletableFuture<Boolean> end = new CompletableFuture<>();
        final AtomicInteger calls = new AtomicInteger();
        final AtomicInteger mails = new AtomicInteger();

        @Bean
        HikariDataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:");
            return pool;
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

    @Test
    void eachKindStopsAtItsOwnLimitWhichTheLogNames(CapturedOutput output) {
        int port = FreePorts.first();
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.config.name=none",
                        "logging.level.dev.dispatch.worker=warn",
                        "dispatch.cluster.name=limits-" + port,
                        "dispatch.cluster.port=" + port,
                        "dispatch.cluster.members=127.0.0.1:" + port,
                        "dispatch.workers.mails.rate=0.001")
                .run()) {
            Application application = context.getBean(Application.class);
            JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            jdbc.execute("SELECT 1");
            Map<String, String> workers = IntStream.range(0, 300)
                    .boxed()
                    .collect(Collectors.toMap(number -> "Visit " + number, number -> ""));
            Stream.of("queries", "calls", "mails")
                    .forEach(kind ->
                            DeviceApplication.<String>workers(context, kind).enlist(workers));

            await().untilAsserted(() -> assertThat(output.getAll())
                    .containsPattern("queries are .* late: they share the 10 connections of the pool 'dataSource'")
                    .containsPattern("calls are .* late: 256 run at once")
                    .containsPattern("mails are .* late: .* dispatch.workers.mails.rate"));

            assertThat(jdbc.queryForObject("SELECT 1", Integer.class)).isOne();
            await().until(() -> application.calls.get() == 256 && application.mails.get() == 1);
            application.end.complete(true);
        }
    }
}
