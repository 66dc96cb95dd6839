package dev.dispatch.engine.turn.recurring;

import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Takes the turns of all jobs, by calling the {@link Recurring} method that has the name of the worker. Thread-safe.
 */
final class JobWorker implements Worker<Job> {
    record Definition(Schedule schedule, JobInvoker invoker) {}

    private final Map<String, Definition> jobs;

    JobWorker(Map<String, Definition> jobs) {
        this.jobs = Map.copyOf(jobs);
    }

    @Override
    public Job turn(Job job, Turn turn) throws Exception {
        definitionOf(turn.name()).invoker().invoke(turn);
        return new Job(turn.name());
    }

    @Override
    public Schedule schedule(Job job) {
        return definitionOf(job.name()).schedule();
    }

    private Definition definitionOf(@Nullable String name) {
        Definition job = name == null ? null : jobs.get(name);
        if (job == null) {
            throw new IllegalArgumentException("This instance has no @Recurring method with the name " + name);
        }
        return job;
    }
}
