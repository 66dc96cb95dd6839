package dev.dispatch.engine.store.outbox;

import static dev.dispatch.engine.shard.memory.ProcessedCommands.NO_ID;

import dev.dispatch.engine.cluster.protocol.ShardOperation;
import dev.dispatch.engine.cluster.protocol.UpdateCommand.UpdateWorker;
import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.OutboxHandler;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.ShardMail;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.memory.AnswerCodec;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.save.OutboxReceipt;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.shard.worker.OutboxRow.Operation;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies rows of the outbox, and answers a {@link Result} for each. Their receipts deduplicate the rows; see
 * {@link OutboxHandler#apply}.
 *
 * @param limit of a mailbox
 */
public record ApplyOutbox(ShardVersion from, List<Change> changes, int limit, long now, long clusterTime)
        implements ShardOperation<ApplyOutbox.Results> {

    public enum Result {
        WAITING,
        /** The row was applied before, and no save has deleted it yet. */
        REPEATED,
        APPLIED
    }

    /** One result for each row. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record Results(int[] codes) {
        private static final AnswerCodec<Result> CODEC = AnswerCodec.of(Result.values());

        public Result get(int row) {
            return CODEC.decode(codes[row]);
        }
    }

    /** What the relay has found out about a row, so that all replicas decide alike. */
    public enum Verdict {
        READY,
        /** The heaps are full. The row waits, unless a later row terminates its worker. */
        NO_ROOM,
        /** The instance of the relay cannot apply the row. */
        UNREADABLE
    }

    /**
     * A row with what the shard cannot know by itself.
     *
     * @param previous the row of the same worker that must be applied first; null if the outbox has none. So a backup
     *     that has missed a command keeps the order
     * @param replacement the command for a put whose worker exists; else null
     */
    public record Change(
            PendingRow row,
            @Nullable OutboxReceipt previous,
            Verdict verdict,
            @Nullable UpdateWorker replacement,
            KeyCheck key) {

        private boolean waitsForRoom() {
            return verdict == Verdict.NO_ROOM && !row.isTerminated();
        }
    }

    @Override
    public Results run(Shard shard) {
        shard.setTime(now, clusterTime);
        int[] results = new int[changes.size()];
        // A row that commits late can wait before applied ones, so the check of the previous row is not enough
        Set<String> blocked = new HashSet<>();
        for (int index = 0; index < results.length; index++) {
            Change change = changes.get(index);
            String name = change.row().receipt().name();
            Result result = blocked.contains(name) ? Result.WAITING : apply(change, shard);
            if (result == Result.WAITING) {
                blocked.add(name);
            }
            results[index] = Results.CODEC.encode(result);
        }
        return new Results(results);
    }

    private Result apply(Change change, Shard shard) {
        OutboxHandler outbox = shard.outbox();
        PendingRow row = change.row();
        if (change.previous() != null && !outbox.hasApplied(change.previous())) {
            return Result.WAITING;
        }
        Result success = outbox.hasApplied(row.receipt()) ? Result.REPEATED : Result.APPLIED;
        boolean waitsForTurn =
                row.is(Operation.ENLIST) && !row.isTerminated() && outbox.mayRepeatEndBefore(row.receipt(), now);
        boolean holdsWhileWaiting = !row.is(Operation.SEND) && !change.waitsForRoom() && !waitsForTurn;
        boolean isApplied = outbox.apply(
                row.receipt(),
                from,
                () -> !waitsForTurn && tryOn(shard, change),
                row.isFollowed(),
                holdsWhileWaiting,
                now);
        return isApplied ? success : Result.WAITING;
    }

    /** Returns false if the row must wait. */
    private boolean tryOn(Shard shard, Change change) {
        PendingRow row = change.row();
        String name = row.receipt().name();
        if (change.verdict() == Verdict.UNREADABLE) {
            return false;
        }
        if (change.waitsForRoom()) {
            // A name that is taken for good needs no room
            return row.is(Operation.ENLIST)
                    && shard.find(name) != null
                    && !shard.mail().isProvisional(name);
        }
        switch (Operation.valueOf(row.operation())) {
            case SEND -> {
                return forward(shard, change);
            }
            case PUT -> {
                UpdateWorker replacement = change.replacement();
                return replacement == null
                        ? shard.find(name) == null && enlist(shard, row)
                        : !replacement.isConflict(replacement.run(shard, now));
            }
            case ENLIST -> enlist(shard, row);
            case RUN, PAUSE, RESUME ->
                shard.commands()
                        .control(NO_ID, Selection.of(name), CommandHandler.Control.valueOf(row.operation()), now);
            case TERMINATE -> shard.terminate(NO_ID, Selection.of(name), now);
        }
        return true;
    }

    private static boolean enlist(Shard shard, PendingRow row) {
        return shard.commands().enlist(NO_ID, NewWorkers.of(List.of(row.worker())), row.enlistAt()) > 0;
    }

    /**
     * Neither a full mailbox nor a full heap may delay a terminate, which would turn the message into a dead letter
     * anyway.
     */
    private boolean forward(Shard shard, Change change) {
        ShardMail mail = shard.mail();
        PendingRow row = change.row();
        Message message = Objects.requireNonNull(row.message());
        NewWorker initial = row.worker().state().length == 0 ? null : row.worker();
        int room = change.verdict() == Verdict.READY ? mailboxLimit(shard, row) : 0;
        if (mail.forward(message, initial, change.key(), room, now)) {
            return true;
        }
        if (row.isTerminated() && !mail.dropRepeat(message, null, change.key(), now)) {
            mail.giveUp(message, ShardMail.TERMINATED, change.key(), now);
        }
        return row.isTerminated();
    }

    /** A paused worker makes no room, so a resume behind its waiting messages would wait for ever. */
    private int mailboxLimit(Shard shard, PendingRow row) {
        WorkerSnapshot worker = row.isResumed() ? shard.find(row.receipt().name()) : null;
        return worker != null && worker.entry().paused() ? Integer.MAX_VALUE : limit;
    }
}
