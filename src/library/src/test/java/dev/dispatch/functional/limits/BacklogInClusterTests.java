package dev.dispatch.functional.limits;

import static dev.dispatch.fixtures.BacklogApplication.DUE;
import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.cluster.shards.Delay;
import dev.dispatch.engine.cluster.shards.InstanceSurvey;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.BacklogApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;

@Slow
class BacklogInClusterTests {
    private static final String LIMIT = "--dispatch.workers.accounts.limit=2";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @Test
    void callsAndRecurringJobsPassTurnsThatHoldTheConnections() throws SQLException {
        String database = PostgresqlServer.shared().createDatabase();
        var application = start(database);
        try (Connection own = DriverManager.getConnection(database, PostgresqlServer.USER, PostgresqlServer.PASSWORD);
                Statement lock = own.createStatement()) {
            lock.execute("SELECT pg_advisory_lock(1)");
            Workers<String> accounts = workers(application, "accounts");
            accounts.enlist("Ada", "idle");
            BacklogApplication.enlist(accounts, 100, BacklogApplication.LOCKING);
            InstanceSurvey survey = EngineInternals.survey(application);
            await().untilAsserted(() -> assertThat(survey.delays())
                    .anyMatch(delay -> !delay.connections().isEmpty()));
            List<Long> ticks =
                    application.getBean(BacklogApplication.Ticker.class).ticks();
            int ticksBefore = ticks.size();
            accounts.enlist("Bob", BacklogApplication.LOCKING);
            var bob = CompletableFuture.supplyAsync(
                    () -> accounts.call("Bob", new BacklogApplication.Deposit()),
                    Thread.ofPlatform().daemon()::start);
            await().untilAsserted(() -> assertThat(survey.delays())
                    .flatMap(Delay::connections)
                    .anyMatch(wait -> wait.worker().equals("Bob")));

            assertThat(accounts.call("Ada", new BacklogApplication.Deposit())).isEqualTo("idle, paid");

            await().until(() -> ticks.size() > ticksBefore);
            lock.execute("SELECT pg_advisory_unlock(1)");
            assertThat(bob.join()).isEqualTo("locking, billed, paid");
        }
    }

    @Test
    void callsPassABacklogThatEachInstanceReports() {

        String database = PostgresqlServer.shared().createDatabase();
        var first = start(database, LIMIT);
        var second = start(database, LIMIT);
        Workers<String> accounts = workers(first, "accounts");
        BacklogApplication.enlist(accounts, 4_000, DUE);
        accounts.enlist("Ada", "idle");
        accounts.enlist("Bob", DUE);
        InstanceSurvey survey = EngineInternals.survey(second);
        await().untilAsserted(() -> assertThat(survey.delays())
                .hasSize(2)
                .allSatisfy(delay -> assertThat(delay.reason()).contains("dispatch.workers.accounts.limit")));

        assertThat(accounts.call("Ada", new BacklogApplication.Deposit())).isEqualTo("idle, paid");
        assertThat(accounts.call("Bob", new BacklogApplication.Deposit())).isEqualTo("due, billed, paid");

        assertThat(accounts.stream().filter(account -> account.state().equals(DUE)))
                .hasSizeGreaterThan(2_000);
    }

    private ConfigurableApplicationContext start(String database, String... settings) {
        return dispatch.application(BacklogApplication.class)
                .properties("database=" + database, "dispatch.store.type=application")
                .run(settings);
    }
}
