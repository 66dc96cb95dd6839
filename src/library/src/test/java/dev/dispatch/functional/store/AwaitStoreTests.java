package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.ScriptedJobs.jobsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A kind with the setting {@code await-store}. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class AwaitStoreTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ScriptedJobs script = new ScriptedJobs();

    @Test
    void turnWaitsForTheStoreIfItsKindAsks(CapturedOutput log, @TempDir Path folder) throws SQLException {
        Path file = folder.resolve("workers.db");
        String[] store = {
            "--dispatch.store.type=sqlite", "--dispatch.store.file=" + file, "--dispatch.workers.jobs.await-store=true"
        };
        var instance = script.in(dispatch).run(store);
        PrometheusMeterRegistry meters = instance.getBean(PrometheusMeterRegistry.class);
        Workers<String> jobs = jobsOf(instance);
        assertThat(jobs.stream()).isEmpty(); // all rosters are loaded
        try (Connection other = DriverManager.getConnection("jdbc:sqlite:" + file + "?busy_timeout=30000");
                Statement lock = other.createStatement()) {
            lock.execute("BEGIN IMMEDIATE");
            jobs.enlist("Ada", "works");
            await().until(() ->
                    meters.get("dispatch.workers.lateness.max.seconds").gauge().value() > 3);
            assertThat(script.begun).isEmpty();
            lock.execute("COMMIT");
        }
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource("jdbc:sqlite:" + file));
        await().until(() -> sql.queryForList("SELECT state ->> '$' FROM dispatch_workers", String.class)
                .equals(List.of("done")));

        instance.close();
        sql.update("UPDATE dispatch_workers SET kind = 'renamed'");
        script.in(dispatch).run(store);
        await().untilAsserted(
                        () -> assertThat(log).contains("has workers of renamed, but this application has no such"));
    }
}
