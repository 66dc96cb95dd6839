package dev.dispatch.simulation;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.protocol.DurableCommand;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.protocol.UpdateCommand;
import dev.dispatch.engine.shard.SaveLog;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.TurnResult;
import dev.dispatch.engine.shard.worker.TurnResults;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.tables.FencedTable;
import dev.dispatch.engine.store.tables.InstanceTable;
import dev.dispatch.engine.store.tables.MemberList;
import dev.dispatch.engine.store.tables.SimulatedInstanceTable;
import dev.dispatch.engine.store.tables.SimulatedRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Breaks one rule of the product from outside, to show that the checks notice it. {@link MessageBugs} breaks the rules
 * of messages.
 */
enum PlantedBug {
    NONE(null, null, 0),
    /** Save: a commit does not check the stored version. */
    SAVE_IGNORES_VERSION(Invariant.STORED_STATE_STAYS, FaultScript.LATE_COMMITS, 2),
    /**
     * Save: a commit checks the version, but not the epoch. So a former owner can commit after the new owner has
     * compared its shard.
     */
    SAVE_IGNORES_EPOCH(Invariant.COMPARED_SHARD_STAYS_CURRENT, FaultScript.COMMIT_AFTER_TAKEOVER, 1),
    /** Compare: a shard stays although it has not passed through the stored version. */
    COMPARE_KEEPS_STALE_SHARD(Invariant.STORE_CATCHES_UP, FaultScript.STALE_BACKUP_TAKES_OVER, 1),
    /** Calls: a call returns before the store has it. */
    CALL_SKIPS_STORE(Invariant.ACKNOWLEDGED_CHANGE_STAYS, FaultScript.CRASH_OF_ALL, 1),
    /** Calls: a copy of a command also runs on a later load of its shard. */
    CALL_IGNORES_LOAD(Invariant.CALL_TAKES_EFFECT_ONCE, FaultScript.RELOAD_DURING_CALLS, 2),
    /** Calls: a copy of a command also runs after its shard has forgotten the command. */
    CALL_IGNORES_DEADLINE(Invariant.ACKNOWLEDGED_CHANGE_STAYS, FaultScript.VERY_LATE_CALLS, 3),
    /** Gate: an instance goes on acting after a loss or a freeze. */
    GATE_STAYS_OPEN(Invariant.COMMITTED_TURN_STAYS, FaultScript.SPLIT_FROM_DATABASE, 2),
    /** Member list: an instance takes all instances outside its view for dead. */
    LIST_DROPS_THE_LIVING(Invariant.NOBODY_IS_DELISTED, FaultScript.ISOLATED_START, 2),
    /** Member list: a side with less than half never gets the list. */
    LIST_NEEDS_HALF(Invariant.CLUSTER_RECOVERS, FaultScript.SPLIT_OF_ALL, 1),
    /** Join: an instance that rejoins brings its shards along. */
    JOIN_KEEPS_SHARDS(Invariant.COMMITTED_TURN_STAYS, FaultScript.FREEZE, 6),
    /** A database that went back: its shards are loaded. */
    RESTORED_DATABASE_WINS(Invariant.ACKNOWLEDGED_CHANGE_STAYS, FaultScript.DATABASE_GOES_BACK, 1),
    /** Slow is not away: all statements of a save count as one silence. */
    WHOLE_SAVE_IS_ONE_WAIT(Invariant.SLOW_STORE_IS_NOT_AWAY, FaultScript.LONG_SAVES, 1),
    /** Only the primary: the store reads from a standby. */
    STANDBY_IS_TRUSTED(Invariant.ACKNOWLEDGED_CHANGE_STAYS, FaultScript.PRIMARY_RESTARTS, 5),
    /** Wall clocks: a poll expires the ids of commands by its wall clock. */
    IDS_EXPIRE_BY_WALL_CLOCK(Invariant.CALL_TAKES_EFFECT_ONCE, FaultScript.RETRIES_WITH_WRONG_CLOCKS, 1),
    /** Each heap: the relay applies rows that do not fit. */
    OUTBOX_IGNORES_HEAP(Invariant.HEAP_IS_BOUNDED, FaultScript.MORE_THAN_FITS, 1),
    /** Each heap: a shard is loaded although it does not fit. */
    LOAD_IGNORES_HEAP(Invariant.HEAP_IS_BOUNDED, FaultScript.MORE_THAN_FITS, 1),
    /** The count of crashes ends with the last replica. */
    LOAD_FORGETS_CRASHES(Invariant.KILLER_IS_PAUSED, FaultScript.KILLER_ENDS_ALL, 1),
    /** A shard forgets that an attempt runs. */
    ATTEMPT_IS_FORGOTTEN(Invariant.ONE_ATTEMPT_AT_A_TIME, FaultScript.LATE_COMMITS, 1),
    /** A result is committed although another attempt has begun since. */
    COMMIT_WITHOUT_TOKEN(Invariant.RETRY_KEEPS_ITS_ID, FaultScript.REPEATED_POLLS, 18),
    /** An update replaces a state that has changed since the caller read it. */
    UPDATE_IGNORES_REVISION(Invariant.COMMIT_FOLLOWS_ITS_STATE, FaultScript.VERY_LATE_CALLS, 2),
    /** A row of the outbox is deleted, although its save is refused. */
    DELETE_BEFORE_SAVE(Invariant.OUTBOX_ROW_TAKES_EFFECT, FaultScript.REFUSED_SAVE_OF_OUTBOX, 7),
    /** The effect of a row is saved, and the row stays. */
    RECEIPT_IS_LOST(Invariant.OUTBOX_ROW_TAKES_EFFECT_ONCE, FaultScript.LATE_COMMITS, 1),

    /** The save of an erasure leaves the waiting rows of the outbox. */
    ERASURE_KEEPS_OUTBOX(Invariant.ERASED_WORKER_IS_GONE, FaultScript.ERASURES, 1),
    /** A shard forgets that it has accepted a send, and accepts a late copy too. */
    SEND_IS_FORGOTTEN(Invariant.MESSAGE_TAKES_EFFECT_ONCE, FaultScript.LATE_MESSAGES, 42),

    /** A shard forgets that it has refused a send, and accepts a late copy. */
    REFUSAL_IS_FORGOTTEN(Invariant.REFUSED_MESSAGE_HAS_NO_EFFECT, FaultScript.LATE_MESSAGES, 4),

    /** A full mailbox accepts messages. */
    SEND_IGNORES_LIMIT(Invariant.MAILBOX_IS_BOUNDED, FaultScript.SENDERS_NEVER_PAUSE, 1),

    /** A backup decides for itself whether a mailbox has room. */
    BACKUP_CHECKS_LIMIT(Invariant.BACKUP_KEEPS_ACCEPTED_MESSAGE, FaultScript.STALE_MAILBOX_TAKES_OVER, 1),

    /** A save deletes a message that has become a dead letter. */
    DEAD_LETTER_IS_DELETED(Invariant.MESSAGE_TAKES_EFFECT, FaultScript.LATE_MESSAGES, 1),

    /** The effect of a message is saved, and the message stays. */
    REMOVAL_IS_NOT_SAVED(Invariant.EFFECT_IS_SAVED_WITH_REMOVAL, FaultScript.CRASH_AFTER_SAVE_OF_FOLLOW_UPS, 1),

    /** A load restores the newest message first. */
    LOAD_REVERSES_MAILBOX(Invariant.MESSAGES_KEEP_THEIR_ORDER, FaultScript.CRASH_BEFORE_SAVE_OF_REPLY, 3),

    /** The check of a key reads only the store. */
    UNSAVED_KEY_IS_IGNORED(Invariant.KEY_TAKES_EFFECT_ONCE, FaultScript.KEY_REPEATS_BEFORE_SAVE, 1),

    /** A save leaves the keys out. */
    KEY_IS_NOT_SAVED(Invariant.KEY_TAKES_EFFECT_ONCE, FaultScript.LATE_MESSAGES, 1),

    /** Follow-ups become rows of the outbox in a transaction of their own. */
    FOLLOW_UP_PRECEDES_SAVE(Invariant.FOLLOW_UP_NEEDS_ITS_TURN, FaultScript.CRASH_BEFORE_SAVE_OF_FOLLOW_UPS, 1),

    /** A turn is saved without its follow-ups. */
    FOLLOW_UP_IS_NOT_SAVED(Invariant.FOLLOW_UP_TAKES_EFFECT, FaultScript.CRASH_AFTER_SAVE_OF_FOLLOW_UPS, 1),

    /** A caller gets its reply before the store has the outcome. */
    REPLY_PRECEDES_SAVE(Invariant.REPLY_STAYS_TRUE, FaultScript.CRASH_BEFORE_SAVE_OF_REPLY, 2),

    /** The first failure makes a dead letter. */
    MESSAGE_IS_NOT_RETRIED(Invariant.DEAD_LETTER_HAS_A_CAUSE, FaultScript.KEY_REPEATS_BEFORE_SAVE, 1),

    /** No failure makes a dead letter. */
    MESSAGE_IS_RETRIED_FOREVER(Invariant.MAILBOX_DRAINS, FaultScript.KEY_REPEATS_BEFORE_SAVE, 1),

    /** Each message moves the scheduled turn. */
    MESSAGE_DELAYS_THE_TURN(Invariant.MESSAGES_AND_TURNS_GO_ON, FaultScript.SENDERS_NEVER_PAUSE, 1),

    /** A shard does not learn that an attempt has gone on with the next message, as if it had an older version. */
    PIPELINE_IS_NOT_REPORTED(Invariant.ONE_ATTEMPT_AT_A_TIME, FaultScript.SENDERS_NEVER_PAUSE, 2);

    final @Nullable Invariant breaks;

    /** The faults that bring this bug out. */
    final @Nullable FaultScript script;

    /** The seed of a schedule that finds this bug. */
    final long seed;

    PlantedBug(@Nullable Invariant breaks, @Nullable FaultScript script, long seed) {
        this.breaks = breaks;
        this.script = script;
        this.seed = seed;
    }

    FencedTable.Outcome commit(SimulatedRows rows, long epoch, Map<ShardId, ShardCheckpoint> checkpoints, long now) {
        Map<Long, OutboxRow> kept =
                new HashMap<>(this == RECEIPT_IS_LOST || this == ERASURE_KEEPS_OUTBOX ? rows.outbox : Map.of());
        checkpoints.forEach((id, checkpoint) -> {
            if (this == SAVE_IGNORES_VERSION && epoch == rows.list.epoch()) {
                rows.versions.put(id, checkpoint.from());
            } else if (this == DELETE_BEFORE_SAVE) {
                checkpoint.receipts().forEach(receipt -> rows.outbox.remove(receipt.id()));
            } else if (this == ERASURE_KEEPS_OUTBOX) {
                checkpoint.receipts().forEach(receipt -> kept.remove(receipt.id()));
            }
        });
        FencedTable.Outcome outcome =
                rows.commit(this == SAVE_IGNORES_EPOCH ? rows.list.epoch() : epoch, checkpoints, now);
        rows.outbox.putAll(kept);
        return outcome;
    }

    /** Replaces an operation that has arrived at the owner. */
    @SuppressWarnings("unchecked") // each replacement has the same type of answer
    <R extends @Nullable Object> EntryProcessor<Integer, Shard, R> tamper(
            EntryProcessor<Integer, Shard, R> operation,
            SimulatedMember owner,
            SimulatedReplica replica,
            MessageBugs messageBugs) {
        Shard shard = replica.shard();
        Object replacement = operation;
        if (shard != null && operation instanceof DurableCommand durable && this != NONE) {
            DurableCommand changed = new DurableCommand(tamper(durable.request(), shard, messageBugs));
            changed.setHazelcastInstance(owner.instance.hazelcast);
            replacement = changed;
        } else if (shard != null
                && operation instanceof SaveCommand.Compare compare
                && (this == COMPARE_KEEPS_STALE_SHARD || this == RESTORED_DATABASE_WINS)) {
            replacement = tamper(compare, shard);
        }
        return (EntryProcessor<Integer, Shard, R>) replacement;
    }

    private DurableCommand.Request tamper(DurableCommand.Request request, Shard shard, MessageBugs messageBugs) {
        return new DurableCommand.Request(
                request.kind(),
                this == UPDATE_IGNORES_REVISION && request.command() instanceof UpdateCommand.UpdateWorker update
                        ? withPresentRevision(update, shard)
                        : messageBugs.tamper(request.command(), shard),
                this == CALL_SKIPS_STORE
                        ? Scenario.Mode.MEMORY.properties.store().acknowledge()
                        : request.acknowledge(),
                this == CALL_IGNORES_LOAD ? shard.saveLog().loadId() : request.load(),
                this == CALL_IGNORES_DEADLINE ? Long.MAX_VALUE : request.deadline(),
                request.since(),
                request.caller(),
                request.ticket());
    }

    private static UpdateCommand.UpdateWorker withPresentRevision(UpdateCommand.UpdateWorker update, Shard shard) {
        WorkerSnapshot worker = shard.find(update.name());
        return new UpdateCommand.UpdateWorker(
                update.command(),
                update.name(),
                update.enlistedAt(),
                worker == null ? 0 : worker.entry().revision(),
                update.state(),
                update.change(),
                update.next());
    }

    private SaveCommand<SaveCommand.Compared> tamper(SaveCommand.Compare compare, Shard shard) {
        SaveLog.Comparison truth = compare.run(SimulatedReplica.copy(shard)).result();
        if (this == COMPARE_KEEPS_STALE_SHARD && truth == SaveLog.Comparison.DIVERGED && shard.isLoaded()) {
            return new SaveCommand.Compare(compare.known(), compare.known(), compare.epoch());
        }
        return this == RESTORED_DATABASE_WINS && truth == SaveLog.Comparison.WENT_BACK
                ? any -> new SaveCommand.Compared(SaveLog.Comparison.DIVERGED)
                : compare;
    }

    /** Replaces a poll before it is sent. */
    Poll tamper(Poll poll, SimulatedReplica replica, MessageBugs messageBugs) {
        Shard shard = replica.shard();
        if (shard == null || this == NONE) {
            return poll;
        }
        List<TurnResult> results = new ArrayList<>();
        poll.results().forEach(result -> {
            WorkerSnapshot worker = shard.find(result.name());
            WorkerEntry.Attempt present = worker == null ? null : worker.entry().attempt();
            if (present != null && present.message() != null) {
                results.add(messageBugs.tamper(result));
                return;
            }
            results.add(
                    present == null || this != COMMIT_WITHOUT_TOKEN
                            ? result
                            : new TurnResult(
                                    result.name(),
                                    present.token(),
                                    present.turnKey(),
                                    result.state(),
                                    result.next(),
                                    result.failure(),
                                    result.outcome(),
                                    0,
                                    null,
                                    0,
                                    null));
        });
        return new Poll(
                poll.sender(),
                poll.now(),
                poll.process(),
                poll.instance(),
                poll.request(),
                poll.firstToken(),
                TurnResults.of(results),
                this == ATTEMPT_IS_FORGOTTEN ? new long[0] : poll.running(),
                poll.epoch(),
                poll.isStopping(),
                this == IDS_EXPIRE_BY_WALL_CLOCK ? poll.now() : poll.clusterTime());
    }

    InstanceTable instanceTable(SimulatedRows.Connection connection, SimulatedInstance instance) {
        return new SimulatedInstanceTable(connection, instance::timeOfDatabase) {
            @Override
            public Contents read() {
                Contents all = super.read();
                return PlantedBug.this == LIST_DROPS_THE_LIVING
                        ? new Contents(
                                all.clusters(),
                                all.reports(),
                                all.instances().stream()
                                        .filter(row -> instance.processes.contains(row.process()))
                                        .toList())
                        : all;
            }

            @Override
            public void compareAndSet(String cluster, long epoch, MemberList next) {
                if (PlantedBug.this != LIST_NEEDS_HALF
                        || connection.read(rows -> 2 * next.processes().size()
                                >= rows.list.processes().size())) {
                    super.compareAndSet(cluster, epoch, next);
                }
            }
        };
    }

    void rejoined(SimulatedMember former) {
        if (this == JOIN_KEEPS_SHARDS) {
            for (int key : former.own()) {
                former.instance
                        .member
                        .view
                        .replicas()
                        .get(key)
                        .forEach(holder -> holder.replicas[key].entry.setValue(
                                former.replicas[key].copy().shard()));
            }
        }
    }
}
