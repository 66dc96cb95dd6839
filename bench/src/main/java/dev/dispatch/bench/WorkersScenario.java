package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.HeroCreation;
import dev.dispatch.bench.cluster.JvmOptions;
import dev.dispatch.bench.cluster.PeerSystem;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.cluster.Window;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;

/** Measures an application's own workers, on Dispatch and on db-scheduler with PostgreSQL. */
final class WorkersScenario extends Scenario {
    private static final Duration WARM_UP = Duration.ofMinutes(2);
    private static final JvmOptions JVM = JvmOptions.of("-XX:+UseSerialGC -Xmx1g");
    private static final JvmOptions WITH_TLS =
            JvmOptions.of(JVM + " -Ddispatch.cluster.tls=true -Ddispatch.password=only-for-the-benchmark");
    private static final String TABLE = """
            CREATE TABLE scheduled_tasks (task_name TEXT NOT NULL, task_instance TEXT NOT NULL, task_data BYTEA, \
            execution_time TIMESTAMPTZ NOT NULL, picked BOOLEAN NOT NULL, picked_by TEXT, last_success TIMESTAMPTZ, \
            last_failure TIMESTAMPTZ, consecutive_failures INT, last_heartbeat TIMESTAMPTZ, version BIGINT NOT NULL, \
            priority SMALLINT, PRIMARY KEY (task_name, task_instance)); \
            CREATE INDEX ON scheduled_tasks (execution_time); CREATE INDEX ON scheduled_tasks (last_heartbeat)""";

    WorkersScenario() {
        super(
                "workers",
                "Three instances of an application, a turn every 4 s that does nothing, a state of three fields.",
                List.of(
                        new Column("turns", "turns/s", 0),
                        new Column("share", "share of those due", 3),
                        new Column("cores", "cores", 2),
                        new Column("database", "of them the database", 2),
                        new Column("cpu", "CPU µs per turn", 1),
                        new Column("p50", "late p50 ms", 0),
                        new Column("p99", "late p99 ms", 0),
                        new Column("latest", "latest ms", 0)),
                "Measured after a warm-up as long as four windows.",
                "Dispatch keeps one backup of each state in memory. db-scheduler polls PostgreSQL with lock-and-fetch, 20 threads an"
                        + " instance.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Row> rows = new ArrayList<>();
        for (Size size : context.sizes(List.of(Size.TWENTY_THOUSAND, Size.TWO_HUNDRED_THOUSAND))) {
            Map<String, String> labels = Row.labels("workers", size, "contestant", "dispatch");
            PeerSystem dispatch = PeerSystem.of("workers", JVM);
            rows.add(context.attempt(labels, () -> row(context, dispatch, size, labels, () -> 0)));
            if (size.equals(Size.TWO_HUNDRED_THOUSAND)) {
                Map<String, String> secure = Row.labels("workers", size, "contestant", "dispatch with TLS");
                rows.add(context.attempt(
                        secure, () -> row(context, PeerSystem.of("workers", WITH_TLS), size, secure, () -> 0)));
            }
            if (size.equals(Size.TWENTY_THOUSAND) && !context.peers().isEmpty()) {
                rows.add(onDatabase(context, size, Row.labels("workers", size, "contestant", "db-scheduler")));
            }
        }
        return rows;
    }

    private static Row onDatabase(BenchContext context, Size size, Map<String, String> labels) {
        return context.attempt(labels, () -> {
            try (PostgresqlStore database = new PostgresqlStore(context.logs())) {
                Map<String, String> settings = database.empty();
                database.execute(TABLE);
                PeerSystem system = PeerSystem.of("db-scheduler", JVM)
                        .with(
                                "--database",
                                settings.getOrDefault("DISPATCH_STORE_URL", ""),
                                "--user",
                                settings.getOrDefault("DISPATCH_STORE_USERNAME", ""));
                return row(context, system, size, labels, database::cpuSeconds);
            }
        });
    }

    private static Row row(
            BenchContext context, PeerSystem system, Size size, Map<String, String> labels, DoubleSupplier database) {
        try (Cluster cluster = context.start(system)) {
            HeroCreation.run(cluster, size.heroes()).requireComplete();
            Wait.sleep(context.scaled(WARM_UP));
            return context.repeat(labels, () -> {
                double before = database.getAsDouble();
                Window window = cluster.measure(context.window());
                double cores = (database.getAsDouble() - before) / window.seconds();
                return SteadyScenario.measurements(window, size)
                        .with("database", cores)
                        .with("cores", window.cores() + cores)
                        .with("cpu", (window.cores() + cores) / window.turnsPerSecond() * 1e6);
            });
        }
    }
}
