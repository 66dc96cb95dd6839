package dev.dispatch.bench.workers;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.StartWorkflowOptions;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.workflow.Workflow;
import javax.sql.DataSource;

/**
 * An instance of DBOS, for workers with one turn. A worker is a workflow without steps that starts at the calling
 * instance. That takes the fewest writes: a queue would add one, and so would a step.
 */
final class DbosSystem implements WorkerSystem {

    private final DBOS dbos;
    private final Checks checks;

    DbosSystem(Application application, DataSource database, int instance) {
        dbos = new DBOS(DBOSConfig.defaults("bench").withDataSource(database).withExecutorId("instance-" + instance));
        checks = dbos.registerProxy(Checks.class, new CheckWorkflow(application));
        dbos.launch();
    }

    @Override
    public void enlist(String name, Device device) {
        dbos.startWorkflow(() -> checks.check(device), new StartWorkflowOptions(name));
    }

    /** DBOS needs an interface for its proxy. */
    public interface Checks {
        void check(Device device);
    }

    public record CheckWorkflow(Application application) implements Checks {

        @Override
        @Workflow
        public void check(Device device) {
            application.turn(device, device.dueAt());
        }
    }
}
