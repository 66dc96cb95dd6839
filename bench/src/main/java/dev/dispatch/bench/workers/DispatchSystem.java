package dev.dispatch.bench.workers;

import com.hazelcast.core.Hazelcast;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.workers.Workload.Calls;
import dev.dispatch.bench.workers.Workload.Pace;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** A Spring Boot application with Dispatch. Except for messages and transactions, it calls only what the first release has, so it runs with any build. */
final class DispatchSystem implements WorkerSystem {

    /** A gauge that fails is NaN, which must not pass for a fast scrape. */
    private static final Pattern COUNTED_WORKERS = Pattern.compile("dispatch_workers_alive\\{.*} \\d");

    private final Workload workload;
    private final Workers<Device> devices;
    private final @Nullable TransactionTemplate transactions;
    private final @Nullable PrometheusMeterRegistry meters;

    /**
     * Starts an instance. Its kind is named {@code devices}.
     *
     * @param serverPort of the {@link SlowServer}, if turns call it
     */
    static WorkerSystem of(
            Application application, int firstPort, @Nullable Integer serverPort, @Nullable DataSource database) {
        Workload workload = application.workload();
        if (workload.hasMessages()) {
            return new DispatchSystem(
                    DeviceReceiver.class, new DeviceReceiver(application), workload, firstPort, database);
        }
        return serverPort == null
                ? new DispatchSystem(DeviceWorker.class, new DeviceWorker(application), workload, firstPort, database)
                : new DispatchSystem(CallingWorker.class, new CallingWorker(serverPort), workload, firstPort, database);
    }

    private <W extends Worker<Device>> DispatchSystem(
            Class<W> type, W worker, Workload workload, int firstPort, @Nullable DataSource database) {
        this.workload = workload;
        transactions = database == null ? null : new TransactionTemplate(new DataSourceTransactionManager(database));
        meters = workload.calls() == Calls.SCRAPE ? new PrometheusMeterRegistry(PrometheusConfig.DEFAULT) : null;
        ConfigurableApplicationContext application = new SpringApplicationBuilder(autoConfiguration())
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean("devices", type, () -> worker);
                    if (database != null) {
                        context.registerBean(DataSource.class, () -> database);
                    }
                    if (meters != null) {
                        context.getBeanFactory().registerSingleton("meters", meters);
                    }
                })
                .properties(
                        "spring.config.name=none",
                        "spring.application.name=bench",
                        "dispatch.cluster.port=" + firstPort,
                        "dispatch.store.type=" + (database == null ? "none" : "application"))
                .run();
        devices = workers(application);
    }

    /** Only that of Dispatch, because the class path has the libraries of a center. */
    private static Class<?> autoConfiguration() {

        return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.endsWith(".WorkersAutoConfiguration"))
                .findFirst()
                .map(name -> ClassUtils.resolveClassName(name, null))
                .orElseThrow(() -> new IllegalStateException("The class path lacks the resources of Dispatch"));
    }

    @SuppressWarnings("unchecked") // the only kind has this state
    private static Workers<Device> workers(ConfigurableApplicationContext application) {
        return application.getBean(Workers.class);
    }

    /** Also waits for migrations and backups, which the API of Dispatch does not show. */
    @Override
    public boolean isReady() {
        return Hazelcast.getAllHazelcastInstances().stream()
                .anyMatch(member -> member.getCluster().getMembers().size() == Cluster.NODES
                        && member.getPartitionService().isClusterSafe());
    }

    @Override
    public void enlist(String name, Device device) {
        devices.enlist(name, device);
    }

    @Override
    public void enlist(Map<String, Device> states) {
        devices.enlist(states);
    }

    @Override
    public void enlistInTransaction(String name, Device device) {
        Objects.requireNonNull(transactions)
                .executeWithoutResult(transaction -> devices.onCommit().enlist(name, device));
    }

    @Override
    public void scrape() {
        if (!COUNTED_WORKERS.matcher(Objects.requireNonNull(meters).scrape()).find()) {
            throw new IllegalStateException("The scrape has not counted the workers");
        }
    }

    @Override
    public void send(String name) {
        DeviceReceiver.send(workload, devices, name);
    }

    private record DeviceWorker(Application application) implements Worker<Device> {

        @Override
        public Device turn(Device device, Turn turn) {
            Device next = application.turn(device, turn.dueAt());
            Pace pace = application.workload().pace();
            if (pace == Pace.ONCE) {
                turn.finish();
            } else if (pace != Pace.EVERY) {
                turn.next(next.untilDue());
            }
            return next;
        }

        @Override
        public Schedule schedule(Device device) {
            return switch (application.workload().pace()) {
                case EVERY -> Schedule.every(Cluster.TURN_INTERVAL);
                case ASLEEP -> Schedule.at(device.dueAt());
                case OWN_PAUSE, ONCE -> Schedule.once();
            };
        }
    }
}
