package dev.dispatch.functional.observability;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DeviceApplication;
import dev.dispatch.fixtures.DeviceApplication.Device;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.Wallets;
import dev.dispatch.fixtures.Wallets.Deposit;
import dev.dispatch.fixtures.Wallets.Wallet;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.PrometheusQueries;
import dev.dispatch.testing.PrometheusServer;
import dev.dispatch.worker.Workers;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** The dashboard and the alert rules of the library, in a real Prometheus that scrapes two instances. */
@Nightly
class MonitoringTests {
    private static final Path RULES = Path.of("deploy/observability/prometheus/alerts.yml");
    private static final Path DASHBOARD = Path.of("deploy/observability/grafana/dashboards/workers.json");
    private static final Map<String, String> VARIABLES = Map.of("job", "shop", "kind", ".+", "__rate_interval", "5m");
    private static final Map<String, ?> JOB = Map.of(
            "job_name", "shop",
            "metrics_path", "/shop/mvc/actuator/prometheus",
            "basic_auth", Map.of("username", "user", "password", "secret"));

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final PostgresqlServer database = PostgresqlServer.separate();

    MonitoringTests() throws IOException {
        dispatch.closeLater(database::delete);
    }

    @Test
    void everyQueryReturnsDataAndFaultsRaiseTheirAlerts(@TempDir Path folder) throws IOException {
        MeterRegistry meters = start().getBean(MeterRegistry.class);
        // The job gives up before the first scrape, so Prometheus never sees its counter rise
        await().until(() -> meters.get("dispatch.recurring.skipped").counter().count() > 0);
        start();
        List<Integer> ports =
                dispatch.instances().stream().map(DeviceApplication::port).toList();

        try (PrometheusServer prometheus = new PrometheusServer(folder, RULES, JOB, ports)) {
            prometheus.awaitData("sum(up) == 2");
            prometheus.awaitAlert("RecurringJobGaveUp");

            failTurnsAndMessages(prometheus);
            prometheus.awaitData(PrometheusQueries.ofDashboard(DASHBOARD, VARIABLES));
            prometheus.awaitData(PrometheusQueries.ofWorkerRules(RULES));
            prometheus.awaitHealthyRules();

            interruptTheStore(prometheus);
        }
    }

    private void failTurnsAndMessages(PrometheusServer prometheus) {
        Workers<Device> devices = workers(dispatch.instance(0), "devices");
        // One by one, because a batch would spread the first turns over ten minutes
        devices.enlist("Printer", new Device("printer", 0));
        devices.enlist("Scanner", new Device("", 0));
        prometheus.awaitData("ALERTS{alertname='WorkersFailing', kind='devices'}");

        Workers<Wallet> wallets = workers(dispatch.instance(1), "wallets");
        wallets.call("Ada", new Deposit("good", 1));
        wallets.send("Ada", new Deposit("flaky", 1));
        prometheus.awaitAlert("MessagesFailing");
        prometheus.awaitData("dispatch_messages_oldest_seconds > 0");

        assertThatThrownBy(() -> wallets.call("Eve", new Deposit("flaky", 1))).hasMessageContaining("is busy");
        prometheus.awaitAlert("CallsFailing");

        dispatch.instances().forEach(instance -> instance.getBean(Wallets.class).isOpen = false);
        wallets.send("Bob", new Deposit("rejected", 1));
        wallets.enlist("Cid", Wallet.RENEWING);
        prometheus.awaitAlert("DeadLetters");
        prometheus.awaitAlert("WorkersGaveUp");
    }

    private void interruptTheStore(PrometheusServer prometheus) {
        String durable = "sum(dispatch_store_durable) == 2 unless on () ALERTS{alertname='CallsNotDurable'}";
        prometheus.awaitData(durable);
        database.stop();
        try {
            prometheus.awaitAlert("CallsNotDurable");
        } finally {
            database.start();
        }
        prometheus.awaitData(durable);
    }

    private ConfigurableApplicationContext start() {
        return DeviceApplication.in(dispatch)
                .run(
                        Wallets.ARGUMENT,
                        "--management.endpoints.web.exposure.include=prometheus",
                        "--dispatch.store.url=" + database.url("postgres"),
                        "--dispatch.store.username=" + PostgresqlServer.USER,
                        "--dispatch.store.password=" + PostgresqlServer.PASSWORD);
    }
}
