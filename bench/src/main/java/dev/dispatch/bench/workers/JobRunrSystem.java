package dev.dispatch.bench.workers;

import javax.sql.DataSource;
import org.jobrunr.configuration.JobRunr;
import org.jobrunr.jobs.lambdas.JobRequest;
import org.jobrunr.jobs.lambdas.JobRequestHandler;
import org.jobrunr.scheduling.JobRequestScheduler;
import org.jobrunr.server.BackgroundJobServerConfiguration;
import org.jobrunr.server.JobActivator;
import org.jobrunr.storage.sql.postgres.PostgresStorageProvider;

/** An instance of JobRunr's open-source edition, for workers with one turn. */
public final class JobRunrSystem implements WorkerSystem {

    /** The least that JobRunr allows. */
    private static final int POLL_SECONDS = 5;

    private final JobRequestScheduler scheduler;

    JobRunrSystem(Application application, DataSource database) {
        Handler handler = new Handler(application);
        scheduler = JobRunr.configure()
                .useJobActivator(new JobActivator() {
                    @Override
                    public <T> T activateJob(Class<T> type) {
                        return type.cast(handler);
                    }
                })
                .useStorageProvider(new PostgresStorageProvider(database))
                .useBackgroundJobServer(BackgroundJobServerConfiguration.usingStandardBackgroundJobServerConfiguration()
                        .andWorkerCount(WorkersPeer.THREADS)
                        .andPollIntervalInSeconds(POLL_SECONDS))
                .initialize()
                .getJobRequestScheduler();
    }

    @Override
    public void enlist(String name, Device device) {
        scheduler.enqueue(new Check(device));
    }

    public record Check(Device device) implements JobRequest {

        @Override
        public Class<Handler> getJobRequestHandler() {
            return Handler.class;
        }
    }

    public record Handler(Application application) implements JobRequestHandler<Check> {

        @Override
        public void run(Check check) {
            application.turn(check.device(), check.device().dueAt());
        }
    }
}
