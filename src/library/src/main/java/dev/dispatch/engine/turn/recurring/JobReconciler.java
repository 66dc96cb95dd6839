package dev.dispatch.engine.turn.recurring;

import dev.dispatch.worker.Status;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one worker for each job that an instance has. It enlists the missing jobs of this instance, and terminates the
 * jobs that no instance has. It never changes a living job, so a pause survives a deploy. Each instance runs a
 * reconciler, because both changes are idempotent. Thread-safe.
 */
public final class JobReconciler implements Runnable {
    /** How often {@link #run} must be called. */
    public static final Duration TICK = Duration.ofSeconds(1);

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /**
     * How long a job outlives its last instance, so that a restart of that instance keeps the pause and the deadline.
     */
    private static final Duration GRACE_PERIOD = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Workers<Job> workers;
    private final Set<String> own;
    private final Supplier<Map<UUID, List<String>>> jobsByInstance;
    private final InstantSource clock;
    private final Map<String, Instant> orphanedSince = new HashMap<>();

    private Set<UUID> reconciledInstances = Set.of();
    private @Nullable Instant reconciledAt;

    /** {@code jobsByInstance} must be cheap, because each tick asks it. */
    @SuppressWarnings("unchecked") // only the workers of a recurring kind come here
    public JobReconciler(
            Workers<?> workers,
            Set<String> own,
            Supplier<Map<UUID, List<String>>> jobsByInstance,
            InstantSource clock) {
        this.workers = (Workers<Job>) workers;
        this.own = new TreeSet<>(own);
        this.jobsByInstance = jobsByInstance;
        this.clock = clock;
    }

    /**
     * Reconciles if an instance has come or gone, or the interval has passed. If the workers are unavailable, the next
     * call retries.
     */
    @Override
    public synchronized void run() {
        Instant now = clock.instant();
        Set<UUID> instances = Set.copyOf(jobsByInstance.get().keySet());
        if (reconciledAt != null
                && instances.equals(reconciledInstances)
                && Duration.between(reconciledAt, now).abs().compareTo(INTERVAL) < 0) {
            return;
        }
        try {
            Set<String> living = livingJobs();
            own.stream().filter(name -> !living.contains(name)).forEach(this::enlist);
            terminateOrphans(living, now);
            reconciledInstances = instances;
            reconciledAt = now;
        } catch (WorkersUnavailableException e) {
            orphanedSince.clear(); // this instance may have been cut off from those that have the jobs
            log.debug("Could not reconcile the jobs; retrying", e);
        }
    }

    /** Repairs each state that cannot be read. That loses nothing, because the state of a job is only its name. */
    private Set<String> livingJobs() {
        Set<String> repaired = new HashSet<>();
        while (true) {
            try {
                return workers.stream().map(Status::name).collect(Collectors.toSet());
            } catch (UnreadableStateException e) {
                if (!repaired.add(e.name())) {
                    throw e;
                }
                workers.put(e.name(), new Job(e.name()));
            }
        }
    }

    /** Enlists one job at a time, because a batch would spread the first runs over their intervals. */
    private void enlist(String name) {
        if (workers.enlist(name, new Job(name)) && reconciledAt != null) {
            log.info(
                    "The job {} has ended, but its @Recurring method exists, so it is enlisted again; pause a job to stop it",
                    name);
        }
    }

    private void terminateOrphans(Set<String> living, Instant now) {
        Set<String> orphans = new TreeSet<>(living);
        orphans.removeAll(own);
        jobsByInstance.get().values().forEach(jobs -> jobs.forEach(orphans::remove));
        orphanedSince.keySet().retainAll(orphans);
        for (String name : orphans) {
            Instant since = orphanedSince.computeIfAbsent(name, _ -> now);
            if (!now.isBefore(since.plus(GRACE_PERIOD)) && workers.terminate(name)) {
                log.info("The job {} is terminated, because no instance has its @Recurring method any more", name);
            }
        }
    }
}
