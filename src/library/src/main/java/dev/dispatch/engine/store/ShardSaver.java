package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.member.transport.BatchScope;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.shards.ServedShards;
import dev.dispatch.engine.shard.SaveLog.Summary;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.save.Acknowledgment;
import dev.dispatch.engine.shard.save.RejectedWorker;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.FollowUp;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.tables.FencedTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves shards. {@link #save} shows one save from its start to its end: it takes the checkpoints of the shards, commits
 * them in one transaction, and acknowledges their commands.
 *
 * <p>Each save carries two fencing tokens, so an instance with outdated knowledge cannot write. One is the shard's
 * <em>version</em>, which a save moves by compare-and-set. The <em>epoch</em> is the version of the member list, which
 * names the instances that may act: a save fails if the list has changed. An instance that is on the list has a
 * {@link Permit} with that epoch.
 */
final class ShardSaver {

    private static final long MAX_TRANSACTION_BYTES = 16 << 20;

    /** Writing a row costs about as much as writing this many bytes. */
    private static final long ROW_BYTES = 2_000;

    /** A commit with fewer calls is followed by no delay. */
    private static final int MIN_CALLS_FOR_DELAY = 3;

    private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int MAX_LOGGED_REJECTIONS = 100_000;

    private static final Logger log = LoggerFactory.getLogger(ShardSaver.class);

    private final LoopContext context;
    private final TableMaintenance maintenance;
    private final Acknowledgments acknowledgments;
    private final Consumer<Set<WorkerId>> followUpListener;

    /** The shards that the next transaction must save. */
    private final Set<ShardId> waiting = ConcurrentHashMap.newKeySet();

    /** The shards that did not fit into a transaction, the oldest first. */
    private final Set<ShardId> postponed = new LinkedHashSet<>();

    private final Set<WorkerId> loggedRejections = new HashSet<>();

    /** Whether the last commit has thrown an exception. */
    private boolean hasCommitFailed;

    /** The {@code nanoTime} at which the commit delay ends. */
    private long delayedUntil;

    ShardSaver(
            LoopContext context,
            TableMaintenance maintenance,
            Acknowledgments acknowledgments,
            Consumer<Set<WorkerId>> followUpListener) {
        this.context = context;
        this.maintenance = maintenance;
        this.acknowledgments = acknowledgments;
        this.followUpListener = followUpListener;
        delayedUntil = context.nanos();
    }

    /** Adds a shard to the next transaction. Returns false if it was waiting already. Any thread may call it. */
    boolean request(ShardId id) {
        return waiting.add(id);
    }

    /**
     * Saves all waiting shards in one transaction. This is a group commit: the commands that arrive during one
     * transaction share the next. Returns false if the save was refused.
     */
    boolean saveWaiting(Permit permit) {
        Set<ShardId> ids = new TreeSet<>(waiting);
        waiting.removeAll(ids);
        ids.addAll(context.requests.lateFor(new SaveCommand.TakeCheckpoint(List.of())));
        ids.removeIf(id -> !context.shards.hasKind(id.kind())); // a review saves a new kind, once the loop serves it
        boolean isSaved = save(ids, permit);
        if (!isSaved) {
            context.compareWithin(LoopContext.RETRY_MILLIS); // one of the shards may be stale
        }
        return isSaved;
    }

    /**
     * Saves the shards that answer in time, and that fit into one transaction. The others follow in later steps.
     * Returns false if this instance has lost its permit, or if the store has found a fencing token outdated.
     */
    private boolean save(Collection<ShardId> ids, Permit permit) {
        long start = context.nanos();
        // A checkpoint has the changes of a shard since its last save. A shard answers only when its backups have
        // those changes too. So a backup that takes over after a crash is rarely behind the store, and need not load
        Map<ShardId, ShardCheckpoint> checkpoints = nextTransaction(ids);
        while (!checkpoints.isEmpty()) {
            // If an instance was lost meanwhile, Hazelcast may have returned checkpoints that no backup has
            Permit present = context.permit();
            if (!present.isGrantedSince(permit.since())) {
                return false;
            }
            context.owned.forgetVersions(checkpoints.keySet()); // they are in doubt if the commit fails or is refused
            checkpoints.values().forEach(each -> each.mail().erasures().forEach(maintenance::noteErasure));
            hasCommitFailed = true; // stays true if the commit throws
            FencedTable.Outcome outcome = context.table.commit(present.epoch(), checkpoints, context.clock.millis());
            hasCommitFailed = false;
            switch (outcome) {
                case FencedTable.Committed _ -> {
                    context.status.outages.committed();
                    BatchScope.run(() -> announceSave(checkpoints, present, start));
                    return true;
                }
                case FencedTable.StaleVersion _, FencedTable.StaleEpoch _ -> {
                    // Check the epoch in both cases, because on PostgreSQL a stale version can hide a stale epoch
                    context.instances.gate().permits().refresh();
                    return false;
                }
                case FencedTable.Rejected(var rows) -> {
                    // The rejected workers must not block all others, so try again without them
                    rows.forEach(this::logRejections);
                    checkpoints.keySet().removeAll(rows.keySet());
                    checkpoints.putAll(takeCheckpoints(rows.keySet(), rows));
                }
            }
        }
        return true;
    }

    /**
     * Takes as many whole checkpoints as fit into a transaction. The smallest go first, because calls wait for them.
     * The others are postponed, and each later transaction takes the oldest along.
     */
    private Map<ShardId, ShardCheckpoint> nextTransaction(Collection<ShardId> requested) {
        List<ShardId> oldest = postponed.stream().limit(1).toList();
        Set<ShardId> ids = new TreeSet<>(requested);
        ids.removeAll(postponed);
        ids.addAll(oldest);
        oldest.forEach(postponed::remove);

        Map<ShardId, ShardCheckpoint> checkpoints = takeCheckpoints(ids, Map.of());
        List<Map.Entry<ShardId, Long>> smallestFirst = checkpoints.entrySet().stream()
                .filter(each -> !oldest.contains(each.getKey()))
                .map(each -> Map.entry(each.getKey(), cost(each.getValue())))
                .sorted(Map.Entry.comparingByValue())
                .toList();
        long bytes = 0;
        for (Map.Entry<ShardId, Long> shard : smallestFirst) {
            bytes += shard.getValue();
            if (bytes > MAX_TRANSACTION_BYTES && checkpoints.size() > 1) {
                checkpoints.remove(shard.getKey());
                postponed.add(shard.getKey());
            }
        }
        return checkpoints;
    }

    private Map<ShardId, ShardCheckpoint> takeCheckpoints(
            Collection<ShardId> ids, Map<ShardId, List<RejectedWorker>> rejected) {
        return context.requests.submit(ids, id -> new SaveCommand.TakeCheckpoint(rejected.getOrDefault(id, List.of())));
    }

    private static long cost(ShardCheckpoint checkpoint) {
        ShardCheckpoint.Mail mail = checkpoint.mail();
        long bytes = ROW_BYTES * (mail.removed().size() + mail.keys().size());
        for (WorkerSnapshot worker : checkpoint.workers()) {
            bytes += ROW_BYTES + worker.entry().state().length;
        }
        for (Envelope envelope : mail.messages()) {
            bytes += ROW_BYTES + envelope.message().body().length;
        }
        for (FollowUp followUp : mail.followUps()) {
            bytes += ROW_BYTES + followUp.row().heapBytes();
        }
        return bytes;
    }

    /** Tells all that wait for a committed save: its shards, the callers, and the targets of its follow-ups. */
    private void announceSave(Map<ShardId, ShardCheckpoint> checkpoints, Permit permit, long start) {
        List<Acknowledgment> callers = new ArrayList<>();
        Set<WorkerId> followUpTargets = new HashSet<>();
        checkpoints.forEach((id, saved) -> {
            // The shard learns that it is saved, and releases the turns that have waited for that. If this command
            // gets lost, the store refuses the next save, and the shard is compared
            context.requests.fireAndForget(id, new SaveCommand.Compare(saved.from(), saved.to(), permit.epoch()));
            context.owned.recordSave(id, saved.to(), permit);
            if (!saved.workers().isEmpty()) {
                maintenance.noteSave(id, saved.workers().getLast());
            }
            if (saved.acknowledgments().isEmpty()) {
                // Saves for commands do not prolong a shutdown, because other instances may never stop sending them
                context.extendStopTimeout();
            }
            callers.addAll(saved.acknowledgments());
            saved.mail()
                    .followUps()
                    .forEach(each -> followUpTargets.add(each.row().workerId()));
        });
        // The callers return now. For a Workers.call, the acknowledgment carries the reply of the worker
        acknowledgments.send(callers);
        if (!followUpTargets.isEmpty()) {
            followUpListener.accept(followUpTargets);
        }
        context.status.recordProgress(context.nanos());
        long now = context.nanos();
        delayedUntil = now + commitDelayNanos(now - start, callers.size());
    }

    /** Like {@link #saveWaiting}, with these shards in the same transaction. */
    boolean saveWithWaiting(Collection<ShardId> ids, Permit permit) {
        waiting.addAll(ids);
        return saveWaiting(permit);
    }

    /**
     * Saves the shards that have unsaved changes. Each batch takes the waiting shards along, so a command waits for one
     * batch at most.
     */
    void saveInBatches(Map<ShardId, Summary> summaries, Permit permit) {
        Map<ShardId, Long> rows = new TreeMap<>();
        summaries.forEach((id, summary) -> {
            if (summary.needsSave()) {
                rows.put(id, (long) summary.unsaved());
            }
        });
        for (List<ShardId> batch : ServedShards.batches(rows, context.table.batchSize())) {
            if (!saveWithWaiting(batch, permit)) {
                return;
            }
        }
    }

    /**
     * Saves the workers again that the database has rejected. It goes shard by shard, because too many rejected rows at
     * once would count as an outage.
     */
    void retryRejected(Permit permit) {
        for (ShardId id : context.owned.withRejectedWorkers()) {
            Map<ShardId, Boolean> answered =
                    context.requests.submit(List.of(id), any -> new SaveCommand.RetryRejected());
            if (!saveWithWaiting(answered.keySet(), permit)) {
                return;
            }
        }
    }

    /** Logs the rejected workers of a shard, unless the log has named them before. */
    private void logRejections(ShardId id, List<RejectedWorker> rows) {
        for (RejectedWorker row : rows) {
            if (loggedRejections.size() < MAX_LOGGED_REJECTIONS && loggedRejections.add(new WorkerId(id, row.name()))) {
                log.warn(
                        "{} rejects {} of {}; retrying. Only its changes in the outbox outlast a stop of all instances: {}",
                        context.table.database().place,
                        row.name(),
                        id.kind(),
                        row.reason());
            }
        }
    }

    /**
     * Lets concurrent calls share a commit, like {@code commit_delay} of PostgreSQL. A caller that has just got its
     * acknowledgment often calls again, and would miss a commit that began at once. The delay is half as long as the
     * save has taken, because a longer one leaves the processors idle.
     */
    static long commitDelayNanos(long saveNanos, int calls) {
        return calls < MIN_CALLS_FOR_DELAY ? 0 : Math.min(MAX_DELAY_NANOS, saveNanos / 2);
    }

    /** What remains of the {@linkplain #commitDelayNanos delay} after the last save. */
    long remainingDelayNanos() {
        return delayedUntil - context.nanos();
    }

    boolean hasPostponed() {
        return !postponed.isEmpty();
    }

    boolean hasCommitFailed() {
        return hasCommitFailed;
    }

    void forgetFailedCommit() {
        hasCommitFailed = false;
    }
}
