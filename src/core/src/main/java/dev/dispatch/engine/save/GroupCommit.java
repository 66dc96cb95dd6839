package dev.dispatch.engine.save;

import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.registry.protocol.Acknowledgments;
import dev.dispatch.engine.registry.protocol.SaveCommand;
import dev.dispatch.engine.roster.Checkpoint;
import dev.dispatch.engine.roster.Rejection;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.SaveLog;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Saves several rosters in one transaction, and acknowledges their calls. Not thread-safe. */
final class GroupCommit {

    private static final long MIN_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_LOGGED = 100_000;

    private record Name(RosterId roster, String worker) {}

    private final StoreLoop loop;
    private final FencedTable table;
    private final RosterRequests requests;
    private final Instances instances;
    private final Acknowledgments acknowledgments;

    /** The rejected workers that the log has named. */
    private final Set<Name> logged = new HashSet<>();

    private boolean hasFailed;
    private int rejectedBefore;
    private long retryPause = MIN_RETRY_NANOS;
    private long retriedAt;

    GroupCommit(
            StoreLoop loop,
            FencedTable table,
            RosterRequests requests,
            Instances instances,
            Acknowledgments acknowledgments) {
        this.loop = loop;
        this.table = table;
        this.requests = requests;
        this.instances = instances;
        this.acknowledgments = acknowledgments;
    }

    /** Saves the rosters that answer. Returns false if the gate or the store has refused the save; the rosters must be compared then. */
    boolean save(Collection<RosterId> ids, Permit permit) {
        Map<RosterId, Checkpoint> checkpoints = takeCheckpoints(ids, Map.of());
        while (!checkpoints.isEmpty()) {
            // After a loss, Hazelcast answers without the lost backup
            Permit present = instances.permit();
            if (!present.isGrantedSince(permit.since())) {
                return false;
            }
            hasFailed = true;
            FencedTable.Outcome outcome = table.commit(present.epoch(), checkpoints, loop.clock.millis());
            hasFailed = false;
            if (outcome instanceof FencedTable.Committed) {
                committed(checkpoints, present.epoch());
                return true;
            }
            if (outcome instanceof FencedTable.StaleEpoch) {
                instances.gate().refresh();
            }
            if (!(outcome instanceof FencedTable.Rejected rejected)) {
                return false;
            }
            rejected.rows()
                    .forEach((id, rows) -> logRejected(id, Objects.requireNonNull(checkpoints.remove(id)), rows));
            checkpoints.putAll(takeCheckpoints(rejected.rows().keySet(), rejected.rows()));
        }
        return true;
    }

    /** Whether the last commit has thrown an exception. */
    boolean hasFailed() {
        return hasFailed;
    }

    private Map<RosterId, Checkpoint> takeCheckpoints(
            Collection<RosterId> ids, Map<RosterId, List<Rejection>> rejected) {
        return requests.submit(ids, id -> new SaveCommand.TakeCheckpoint(rejected.getOrDefault(id, List.of())));
    }

    private void committed(Map<RosterId, Checkpoint> checkpoints, long epoch) {
        checkpoints.forEach((id, saved) -> {
            // If this gets lost, the store refuses the next save, and the roster is compared
            requests.tell(id, new SaveCommand.Compare(saved.from(), saved.to(), epoch));
            if (!saved.workers().isEmpty()) {
                loop.lostRows.saved(id, saved.workers().get(saved.workers().size() - 1));
            }
        });
        acknowledgments.send(checkpoints.values().stream().flatMap(saved -> saved.acknowledgments().stream()));
        loop.recordProgress();
        if (checkpoints.values().stream()
                .anyMatch(saved -> saved.acknowledgments().isEmpty())) {
            loop.extendStop(); // not for the calls of other instances, which may never end
        }
    }

    private void logRejected(RosterId id, Checkpoint checkpoint, List<Rejection> rows) {
        Map<String, String> reasons = rows.stream().collect(Collectors.toMap(Rejection::name, Rejection::reason));
        for (WorkerSnapshot worker : checkpoint.workers()) {
            String reason = reasons.get(worker.name());
            if (reason != null && logged.size() < MAX_LOGGED && logged.add(new Name(id, worker.name()))) {
                StoreLoop.logRejection(table, new StoreTable.Row(id, worker), reason);
            }
        }
    }

    /** The rosters whose rejected workers are to be tried again now. The retries back off while the store accepts none. */
    List<RosterId> dueForRetry(Map<RosterId, SaveLog.Summary> summaries) {
        long now = loop.nanoTime.getAsLong();
        int rejected =
                summaries.values().stream().mapToInt(SaveLog.Summary::rejected).sum();
        retryPause = rejected < rejectedBefore ? MIN_RETRY_NANOS : retryPause;
        rejectedBefore = rejected;
        if (rejected == 0) {
            retriedAt = now;
        }
        if (now - retriedAt < retryPause) {
            return List.of();
        }
        retriedAt = now;
        retryPause = Math.min(2 * retryPause, MAX_RETRY_NANOS);
        return CommitLoop.select(summaries, log -> log.rejected() > 0).stream().toList();
    }
}
