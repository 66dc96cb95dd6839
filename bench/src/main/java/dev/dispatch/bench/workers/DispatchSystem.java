package dev.dispatch.bench.workers;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.peer.PeerOptions;
import dev.dispatch.bench.workers.Workload.Pace;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A Spring Boot application with Dispatch. */
final class DispatchSystem implements WorkerSystem {

    private static final String KIND = "devices";
    private static final String SECOND_KIND = "jobs";

    private final Workload workload;
    private final ConfigurableApplicationContext spring;
    private final Workers<Device> devices;
    private final @Nullable TransactionTemplate transactions;

    /** Starts an instance. */
    static WorkerSystem of(Application application, PeerOptions options, @Nullable DataSource database) {
        Workload workload = application.workload();
        ConfigurableApplicationContext spring = DispatchInstance.run(options, database, context -> {
            if (workload.hasMessages()) {
                context.registerBean(KIND, DeviceReceiver.class, () -> new DeviceReceiver(application));
            } else {
                context.registerBean(KIND, DeviceWorker.class, () -> new DeviceWorker(application));
            }
            application
                    .secondKind()
                    .ifPresent(second ->
                            context.registerBean(SECOND_KIND, DeviceWorker.class, () -> new DeviceWorker(second)));
        });
        TransactionTemplate transactions =
                database == null ? null : new TransactionTemplate(new DataSourceTransactionManager(database));
        return new DispatchSystem(spring, KIND, workload, transactions);
    }

    @SuppressWarnings("unchecked") // each kind has this state
    private DispatchSystem(
            ConfigurableApplicationContext spring,
            String kind,
            Workload workload,
            @Nullable TransactionTemplate transactions) {
        this.workload = workload;
        this.spring = spring;
        this.devices = spring.getBean(kind + "Workers", Workers.class);
        this.transactions = transactions;
    }

    @Override
    public WorkerSystem secondKind() {
        return new DispatchSystem(spring, SECOND_KIND, workload.secondKind().orElseThrow(), transactions);
    }

    @Override
    public boolean isReady() {
        return DispatchInstance.isReady(workload.instances());
    }

    @Override
    public void stopOnExit(Runnable afterwards) {
        SpringApplication.getShutdownHandlers().add(afterwards);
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
    public void send(String name, Instant sentAt) {
        DeviceReceiver.send(workload, devices, name, sentAt);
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
