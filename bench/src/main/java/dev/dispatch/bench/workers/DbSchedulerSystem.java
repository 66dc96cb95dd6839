package dev.dispatch.bench.workers;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.SchedulableInstance;
import com.github.kagkarlsson.scheduler.task.helper.CustomTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import dev.dispatch.bench.workers.Workload.Calls;
import dev.dispatch.bench.workers.Workload.Pace;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** An instance of db-scheduler with its fastest way of polling, lock-and-fetch. */
public final class DbSchedulerSystem implements WorkerSystem {

    /** The table that db-scheduler needs. */
    public static final String SCHEMA = """
            CREATE TABLE scheduled_tasks (task_name TEXT NOT NULL, task_instance TEXT NOT NULL, task_data BYTEA, \
            execution_time TIMESTAMPTZ NOT NULL, picked BOOLEAN NOT NULL, picked_by TEXT, last_success TIMESTAMPTZ, \
            last_failure TIMESTAMPTZ, consecutive_failures INT, last_heartbeat TIMESTAMPTZ, version BIGINT NOT NULL, \
            priority SMALLINT, PRIMARY KEY (task_name, task_instance)); \
            CREATE INDEX ON scheduled_tasks (execution_time); CREATE INDEX ON scheduled_tasks (last_heartbeat)""";

    private final CustomTask<Device> task;
    private final Scheduler scheduler;
    private final TransactionTemplate transactions;

    DbSchedulerSystem(Application application, DataSource database) {
        task = Tasks.custom("devices", Device.class).execute((device, context) -> {
            Device next = application.turn(device.getData(), context.getExecution().executionTime);
            return application.workload().pace() == Pace.ONCE
                    ? (completed, operations) -> operations.remove()
                    : (completed, operations) -> operations.reschedule(completed, next.dueAt(), next);
        });
        transactions = new TransactionTemplate(new DataSourceTransactionManager(database));
        // The Spring Boot starter of db-scheduler joins transactions by the same proxy
        boolean joinsTransactions = application.workload().calls() == Calls.ENLIST_ON_COMMIT;
        scheduler = Scheduler.create(joinsTransactions ? new TransactionAwareDataSourceProxy(database) : database, task)
                .threads(WorkersPeer.THREADS)
                .pollingInterval(Duration.ofMillis(100))
                .pollUsingLockAndFetch(1, 4)
                .enableImmediateExecution()
                .build();
        scheduler.start();
    }

    @Override
    public void stopOnExit(Runnable afterwards) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            scheduler.stop();
            afterwards.run();
        }));
    }

    @Override
    public void enlist(String name, Device device) {
        scheduler.scheduleIfNotExists(scheduled(name, device));
    }

    @Override
    public void enlist(Map<String, Device> devices) {
        scheduler.scheduleBatch(devices.entrySet().stream()
                .<SchedulableInstance<?>>map(device -> scheduled(device.getKey(), device.getValue()))
                .toList());
    }

    @Override
    public void enlistInTransaction(String name, Device device) {
        transactions.executeWithoutResult(transaction -> enlist(name, device));
        // Immediate execution has looked for the task before the commit
        scheduler.triggerCheckForDueExecutions();
    }

    private SchedulableInstance<Device> scheduled(String name, Device device) {
        return SchedulableInstance.of(task.instance(name, device), device.dueAt());
    }
}
