package dev.dispatch.engine.turn.deploy;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.CommandHandler;
import dev.dispatch.engine.model.schedule.Timing;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerEntry.Deadline;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies schedules that a deploy has changed to the waiting workers of one kind. Only the youngest instance reviews,
 * because it has the version that is being deployed. The review starts again when an instance leaves, because that
 * instance may have set deadlines by the old version. Not thread-safe.
 */
public final class ScheduleReview<S> {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final WorkerKind<S> kind;
    private final RosterClient rosters;
    private final InstantSource clock;
    private final Set<Integer> reviewed = new HashSet<>();
    private List<UUID> processes = List.of();

    /** What one run has found. */
    private static final class Findings {
        int moved;
        int kept;
        int failed;
        String firstFailure = "";
    }

    public ScheduleReview(WorkerKind<S> kind, RosterClient rosters, InstantSource clock) {
        this.kind = kind;
        this.rosters = rosters;
        this.clock = clock;
    }

    /**
     * Reviews the rosters that need it. Must be called every few seconds.
     *
     * @param present the processes of the instances with this kind, the youngest last
     */
    public void run(Set<Integer> keys, UUID self, List<UUID> present) {
        boolean hasLeft = !present.containsAll(processes);
        processes = present;
        // After a loss, the turns of the failover come first
        if (hasLeft || present.isEmpty() || !present.get(present.size() - 1).equals(self)) {
            reviewed.clear();
            return;
        }
        Findings findings = new Findings();
        try {
            for (int key : keys) {
                if (!reviewed.contains(key)
                        && rosters.pages(key)
                                        .filter(page -> !review(key, page, findings))
                                        .count()
                                == 0) {
                    reviewed.add(key);
                }
            }
        } catch (WorkersUnavailableException e) {
            log.debug("Could not review the schedules of {}; retrying", kind.name(), e);
        }
        report(findings);
    }

    /** Returns false if a worker has changed meanwhile, and needs another review. */
    private boolean review(int key, List<WorkerSnapshot> page, Findings findings) {
        long now = clock.millis();
        List<CommandHandler.NewDeadline> changes = new ArrayList<>();
        boolean isComplete = true;
        for (WorkerSnapshot worker : page) {
            WorkerEntry entry = WorkerEntry.of(worker);
            boolean isMissed = entry.attempt() == null && kind.isMissedRun(entry, worker.nextTurnAt());
            if ((!isMissed && WorkerKind.isTurnPending(entry, worker.nextTurnAt(), now))
                    || kind.isUnknownJob(worker.name())) {
                continue;
            }
            try {
                Deadline before = entry.deadline(worker.nextTurnAt());
                Timing timing = kind.timing(kind.read(worker).state());
                Deadline next = isMissed
                        ? timing.afterMissedRun(before, entry.lastDueAt(), now)
                        : WorkerKind.afterDeploy(worker.name(), entry, worker.nextTurnAt(), timing, now);
                if (entry.isReceiving() && !next.equals(before)) {
                    isComplete = false; // the message applies the schedule only if it succeeds
                    continue;
                }
                if (!next.equals(before)) {
                    changes.add(new CommandHandler.NewDeadline(worker.name(), entry.revision(), next));
                }
                findings.moved += next.at() == before.at() ? 0 : 1;
                findings.kept += timing.isScheduleOf(next) ? 0 : 1;
            } catch (RuntimeException e) {
                log.debug("Could not review the schedule of {} ({})", worker.name(), kind.name(), e);
                if (findings.failed++ == 0) {
                    findings.firstFailure = e instanceof UnreadableStateException
                            ? String.valueOf(e.getMessage())
                            : worker.name() + ": " + e;
                }
            }
        }
        boolean areApplied = changes.isEmpty()
                || rosters.change(Map.of(key, new WorkerCommand.RescheduleWorkers(changes))) == changes.size();
        return isComplete && areApplied;
    }

    private void report(Findings findings) {
        if (findings.moved > 0) {
            log.info("The schedule of {} has changed; workers with a new deadline: {}", kind.name(), findings.moved);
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
