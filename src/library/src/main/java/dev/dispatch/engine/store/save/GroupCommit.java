package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.model.value.Acknowledgment;
import dev.dispatch.engine.model.value.RejectedWorker;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.engine.model.value.WorkerId;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.member.transport.BatchScope;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.store.StoreLoop;
import dev.dispatch.grid.store.StoreTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves several rosters in one transaction, and acknowledges their calls. Not thread-safe. */
final class GroupCommit {

    private static final int MAX_LOGGED = 100_000;

    private static final Logger log = LoggerFactory.getLogger(GroupCommit.class);

    private final StoreLoop<CommitStatus> loop;
    private final CommitContext context;
    private final FencedTable table;
    private final RosterRequests requests;
    private final StoredMarks marks;
    private final SaveBacklog backlog = new SaveBacklog();
    private final Map<RosterId, Long> savedNumbers = new ConcurrentHashMap<>();

    /** The rejected workers that the log has named. */
    private final Set<WorkerId> logged = new HashSet<>();

    private boolean hasFailed;

    GroupCommit(
            StoreLoop<CommitStatus> loop,
            CommitContext context,
            FencedTable table,
            RosterRequests requests,
            StoredMarks marks) {
        this.loop = loop;
        this.context = context;
        this.table = table;
        this.requests = requests;
        this.marks = marks;
    }

    /**
     * Saves the rosters that answer in time, and fit into the transaction. If the store rejects some workers, it
     * repeats the transaction without them.
     *
     * @return false if the gate or the store has refused the save; the rosters must be compared then
     */
    boolean save(Collection<RosterId> ids, Permit permit) {
        long start = loop.nanoTime.getAsLong();
        Map<RosterId, RosterCheckpoint> checkpoints = backlog.next(ids, some -> takeCheckpoints(some, Map.of()));
        while (!checkpoints.isEmpty()) {
            // If an instance was lost meanwhile, Hazelcast may have returned checkpoints that no backup has
            Permit present = context.permit();
            if (!present.isGrantedSince(permit.since())) {
                return false;
            }
            marks.forget(checkpoints.keySet()); // they are in doubt if the commit fails or is refused
            hasFailed = true; // stays true if the commit throws
            FencedTable.Outcome outcome = table.commit(present.epoch(), checkpoints, loop.clock.millis());
            hasFailed = false;
            if (outcome instanceof FencedTable.Committed) {
                loop.status.outages.committed();
                BatchScope.run(() -> committed(checkpoints, present, start));
                return true;
            }
            if (!(outcome instanceof FencedTable.Rejected rejected)) {
                context.instances().gate().refresh(); // on PostgreSQL, a stale mark can hide a stale epoch
                return false;
            }
            rejected.rows()
                    .forEach((id, rows) -> logRejected(id, Objects.requireNonNull(checkpoints.remove(id)), rows));
            checkpoints.putAll(takeCheckpoints(rejected.rows().keySet(), rejected.rows()));
        }
        return true;
    }

    /** Whether rosters wait for the next {@link #save}, because they did not fit into the last. */
    boolean hasBacklog() {
        return !backlog.isEmpty();
    }

    /** Any thread may call it. */
    long savedNumber(RosterId id) {
        return savedNumbers.getOrDefault(id, 0L);
    }

    /** Whether the last commit has thrown an exception. */
    boolean hasFailed() {
        return hasFailed;
    }

    void forgetFailure() {
        hasFailed = false;
    }

    private Map<RosterId, RosterCheckpoint> takeCheckpoints(
            Collection<RosterId> ids, Map<RosterId, List<RejectedWorker>> rejected) {
        return requests.submit(ids, id -> new SaveCommand.TakeCheckpoint(rejected.getOrDefault(id, List.of())));
    }

    private void committed(Map<RosterId, RosterCheckpoint> checkpoints, Permit permit, long start) {
        List<Acknowledgment> acknowledgments = new ArrayList<>();
        Set<WorkerId> followUpTargets = new HashSet<>();
        checkpoints.forEach((id, saved) -> {
            // Tells the roster that it is saved. If this command gets lost, the store refuses the next save, and the
            // roster is compared
            requests.fireAndForget(id, new SaveCommand.Compare(saved.from(), saved.to(), permit.epoch()));
            marks.remember(id, saved.to(), permit);
            savedNumbers.put(id, saved.to().number());
            if (!saved.workers().isEmpty()) {
                loop.lostRows.saved(id, saved.workers().get(saved.workers().size() - 1));
            }
            if (saved.acknowledgments().isEmpty()) {
                // Saves for calls do not prolong a shutdown, because other instances may never stop calling
                loop.extendStopTimeout();
            }
            acknowledgments.addAll(saved.acknowledgments());
            saved.mail()
                    .followUps()
                    .forEach(followUp -> followUpTargets.add(followUp.row().workerId()));
        });
        context.acknowledgments().send(acknowledgments);
        if (!followUpTargets.isEmpty()) {
            context.followUpListener().accept(followUpTargets);
        }
        loop.recordProgress();
        loop.delay.afterSave(start, acknowledgments.size());
    }

    private void logRejected(RosterId id, RosterCheckpoint checkpoint, List<RejectedWorker> rows) {
        Map<String, WorkerSnapshot> workers =
                checkpoint.workers().stream().collect(Collectors.toMap(WorkerSnapshot::name, worker -> worker));
        for (RejectedWorker row : rows) {
            if (logged.size() < MAX_LOGGED && logged.add(new WorkerId(id, row.name()))) {
                WorkerSnapshot worker = workers.get(row.name());
                if (worker != null) {
                    StoreLoop.logRejection(table, new StoreTable.Row(id, worker), row.reason());
                } else {
                    log.warn(
                            "{} rejects a change for {} of {}, which is lost when all instances stop: {}",
                            table.database().place,
                            row.name(),
                            id.kind(),
                            row.reason());
                }
            }
        }
    }
}
