package dev.dispatch.engine.turn.deploy;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.schedule.DeadlineCheck;
import dev.dispatch.engine.shard.schedule.Timing;
import dev.dispatch.engine.shard.schedule.WallClock;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrects the deadlines of the waiting workers of one kind. Not thread-safe.
 *
 * <p>After a deploy, only the youngest instance reviews, because it has the version that is being deployed. The review
 * starts again when an instance leaves, because that instance may have set deadlines by the old version.
 *
 * <p>Any instance reviews when its clock is set back. It then makes only the {@link DeadlineCheck}, because it may have
 * the old version.
 */
public final class ScheduleReview<S> {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final WorkerKind<S> kind;
    private final ShardClient shards;
    private final WallClock clock;
    private final Set<Integer> reviewed = new HashSet<>();

    /** The shards that may have deadlines from before the clock was set back. */
    private final Set<Integer> unchecked = new HashSet<>();

    private List<UUID> processes = List.of();
    private int clockSteps;

    /** What one run has found. */
    private static final class Findings {
        int moved;
        int corrected;
        int kept;
        int failed;
        String firstFailure = "";
    }

    public ScheduleReview(WorkerKind<S> kind, ShardClient shards, WallClock clock) {
        this.kind = kind;
        this.shards = shards;
        this.clock = clock;
    }

    /**
     * Reviews the shards that need it. Must be called every few seconds.
     *
     * @param present the processes of the instances with this kind, the youngest last
     */
    public void run(Set<Integer> keys, UUID self, List<UUID> present) {
        boolean hasLeft = !present.containsAll(processes);
        processes = present;
        // After a loss, the turns of the failover come first
        boolean appliesDeploy =
                !hasLeft && !present.isEmpty() && present.getLast().equals(self);
        if (!appliesDeploy) {
            reviewed.clear();
        }
        Findings findings = new Findings();
        try {
            for (int key : keys) {
                boolean isDue = unchecked.contains(key) || (appliesDeploy && !reviewed.contains(key));
                if (isDue && review(key, appliesDeploy, findings)) {
                    unchecked.remove(key);
                    if (appliesDeploy) {
                        reviewed.add(key);
                    }
                }
            }
        } catch (WorkersUnavailableException e) {
            log.debug("Could not review the schedules of {}; retrying", kind.name(), e);
        }
        report(findings);
        // The check follows in the next run, when the results with the wrong time have reached their shards
        int steps = clock.stepsBack();
        if (steps != clockSteps) {
            clockSteps = steps;
            unchecked.addAll(keys);
        }
    }

    /** Returns false if a worker has changed meanwhile, and needs another review. */
    private boolean review(int key, boolean appliesDeploy, Findings findings) {
        return shards.pages(key)
                        .filter(page -> !review(key, page, appliesDeploy, findings))
                        .count()
                == 0;
    }

    private boolean review(int key, List<WorkerSnapshot> page, boolean appliesDeploy, Findings findings) {
        long now = clock.millis();
        List<CommandHandler.NewDeadline> changes = new ArrayList<>();
        boolean isComplete = true;
        for (WorkerSnapshot worker : page) {
            WorkerEntry entry = worker.entry();
            Deadline next = newDeadline(worker, appliesDeploy, now, findings);
            if (next != null && entry.isReceiving()) {
                isComplete = false; // the message applies the schedule only if it succeeds
            } else if (next != null) {
                changes.add(new CommandHandler.NewDeadline(worker.name(), entry.revision(), next));
            }
        }
        boolean areApplied = changes.isEmpty()
                || shards.change(Map.of(key, new WorkerCommand.RescheduleWorkers(changes))) == changes.size();
        return isComplete && areApplied;
    }

    /** Null if the deadline stays. */
    private @Nullable Deadline newDeadline(WorkerSnapshot worker, boolean appliesDeploy, long now, Findings findings) {
        WorkerEntry entry = worker.entry();
        int count = entry.isReceiving() ? 0 : 1; // a busy receiver counts when it is at rest
        if (entry.isFailing()) {
            Deadline retry = DeadlineCheck.ofRetry(worker, now);
            findings.corrected += retry == null ? 0 : count;
            return retry;
        }
        boolean isMissed = appliesDeploy && entry.attempt() == null && kind.isMissedRun(entry, worker.nextTurnAt());
        if ((!isMissed && WorkerKind.isTurnPending(entry, worker.nextTurnAt(), now))
                || kind.isUnknownJob(worker.name())) {
            return null;
        }
        try {
            Deadline before = entry.deadline(worker.nextTurnAt());
            Timing timing = kind.timing(kind.read(worker).state());
            Deadline deployed = before;
            if (isMissed) {
                deployed = timing.afterMissedRun(before, entry.lastDueAt(), now);
            } else if (appliesDeploy) {
                deployed = WorkerKind.afterDeploy(worker.name(), entry, worker.nextTurnAt(), timing, now);
            }
            Deadline next = DeadlineCheck.ofWaiting(worker, deployed, timing, now);
            findings.moved += deployed.at() == before.at() ? 0 : count;
            findings.corrected += next.equals(deployed) ? 0 : count;
            findings.kept += appliesDeploy && !timing.isScheduleOf(next) ? 1 : 0;
            return next.equals(before) ? null : next;
        } catch (RuntimeException e) {
            log.debug("Could not review the schedule of {} ({})", worker.name(), kind.name(), e);
            if (findings.failed++ == 0) {
                findings.firstFailure = e instanceof UnreadableStateException
                        ? String.valueOf(e.getMessage())
                        : worker.name() + ": " + e;
            }
            return null;
        }
    }

    private void report(Findings findings) {
        if (findings.moved > 0) {
            log.info("The schedule of {} has changed; workers with a new deadline: {}", kind.name(), findings.moved);
        }
        if (findings.corrected > 0) {
            log.info(
                    "A clock or a time zone has changed; workers of {} with a corrected deadline: {}",
                    kind.name(),
                    findings.corrected);
        }
        if (findings.kept > 0) {
            log.info(
                    "Schedule.at now gives another time for {} workers of {}; each keeps its deadline until it is updated",
                    findings.kept,
                    kind.name());
        }
        if (findings.failed > 0) {
            log.warn(
                    "Cannot get the state or the schedule of {} workers of {}, which keep their deadlines. First failure: {}",
                    findings.failed,
                    kind.name(),
                    findings.firstFailure);
        }
    }
}
