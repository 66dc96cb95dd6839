package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The database rejects workers after their changes have committed to the outbox. */
@Slow
class RejectedWorkerTests {
    private static final Device TAKEN = new Device("taken");

    record Device(String address) {}

    @EnableAutoConfiguration
    static class Application {}

    @Kind("devices")
    record Devices(ObjectProvider<Workers<Device>> devices) implements Worker<Device> {
        @Override
        public Device turn(Device device, Turn turn) {
            devices.getObject().afterTurn(turn).enlist("Followed", TAKEN);
            return device;
        }

        @Override
        public Schedule schedule(Device device) {
            return Schedule.never();
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final DataSource pool;
    private final JdbcTemplate sql;

    RejectedWorkerTests(@TempDir Path folder) {
        pool = dispatch.pool(TestDatabase.POSTGRESQL.create(folder));
        sql = new JdbcTemplate(pool);
    }

    @Test
    void changesOfRejectedWorkersOutlastARestartAndHoldUpNoOthers() {
        try (ConfigurableApplicationContext first = start()) {
            Workers<Device> devices = workers(first, "devices");
            sql.execute("CREATE UNIQUE INDEX addresses ON dispatch_workers ((state::jsonb ->> 'address'))");
            devices.enlist("Owner", TAKEN);
            List.of("Put", "Resumed", "Repaired").forEach(name -> devices.enlist(name, new Device(name)));
            devices.pause("Resumed");

            devices.run("Owner");
            commit(devices, later -> {
                List.of("Enlisted", "Paused", "Terminated").forEach(name -> later.enlist(name, TAKEN));
                List.of("Put", "Resumed", "Repaired").forEach(name -> later.put(name, TAKEN));
                later.pause("Paused");
                later.resume("Resumed");
                later.terminate("Terminated");
                // More rows than a page of the relay has, and all before those of the other workers
                IntStream.rangeClosed(0, OutboxRelay.PAGE).forEach(_ -> later.put("Backlog", TAKEN));
            });
            await().until(() -> devices.find("Followed").isPresent()
                    && devices.findEnded("Terminated").isPresent());
            commit(devices, later -> {
                later.put("Repaired", new Device("free"));
                later.enlist("Unrelated", new Device("other"));
            });

            await().untilAsserted(() -> assertThat(stored()).contains("Repaired free", "Unrelated other"));
        }
        assertThat(waiting())
                .containsExactlyInAnyOrder("Backlog", "Enlisted", "Followed", "Paused", "Put", "Resumed", "Terminated");

        sql.execute("DROP INDEX addresses");
        start();

        await().until(() -> waiting().isEmpty());
        assertThat(stored())
                .containsExactlyInAnyOrder(
                        "Backlog taken",
                        "Enlisted taken",
                        "Followed taken",
                        "Owner taken",
                        "Paused taken paused",
                        "Put taken",
                        "Repaired free",
                        "Resumed taken",
                        "Terminated taken ended",
                        "Unrelated other");
    }

    private ConfigurableApplicationContext start() {
        return dispatch.application(Application.class)
                .storingIn(pool)
                .beans(context -> context.registerBean("devices", Devices.class))
                .run();
    }

    private void commit(Workers<Device> devices, Consumer<OnCommit<Device>> changes) {
        new TransactionTemplate(new JdbcTransactionManager(pool))
                .executeWithoutResult(_ -> changes.accept(devices.onCommit()));
    }

    private List<String> waiting() {
        return sql.query("SELECT DISTINCT name FROM dispatch_outbox", (row, _) -> row.getString(1));
    }

    private List<String> stored() {
        return sql.query("""
                SELECT concat_ws(' ', name, state::jsonb ->> 'address', CASE WHEN paused <> 0 THEN 'paused' END,
                    CASE WHEN ended_at IS NOT NULL THEN 'ended' END)
                FROM dispatch_workers""", (row, _) -> row.getString(1));
    }
}
