package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.save.OutboxReceipt;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import org.jspecify.annotations.Nullable;

/**
 * A committed {@link OutboxRow} that waits for the relay.
 *
 * @param operation a text, because it may be an operation that only a newer version knows
 * @param worker has only a name, unless the operation is ENLIST or PUT, or a SEND that may create its worker
 * @param message null unless the operation is SEND, and also if such a row is damaged
 * @param enlistAt when a new worker counts as enlisted. This is the time of the row, but always after the time of an
 *     ended worker with the same name
 * @param isFollowed whether the outbox has a later row other than SEND for the same worker, also beyond this page
 * @param isTerminated whether one of those later rows is a TERMINATE
 * @param isResumed whether one of those later rows is a RESUME
 */
public record PendingRow(
        ShardId shard,
        OutboxReceipt receipt,
        String operation,
        NewWorker worker,
        @Nullable Message message,
        long enlistAt,
        boolean isFollowed,
        boolean isTerminated,
        boolean isResumed) {

    WorkerId workerId() {
        return new WorkerId(shard, receipt.name());
    }

    /** The size of its state and message. */
    long bytes() {
        return worker.state().length + (message == null ? 0L : message.body().length);
    }

    boolean is(OutboxRow.Operation expected) {
        return operation.equals(expected.name());
    }

    /** For a command that needs neither the state nor the message. */
    PendingRow withoutContent() {
        NewWorker name = new NewWorker(receipt.name(), new byte[0], worker.next());
        return new PendingRow(shard, receipt, operation, name, null, enlistAt, isFollowed, isTerminated, isResumed);
    }

    /** This row, given the ids of its worker's last row other than SEND, last TERMINATE and last RESUME; 0 for none. */
    public PendingRow before(long lastHolding, long lastTerminate, long lastResume) {
        return new PendingRow(
                shard,
                receipt,
                operation,
                worker,
                message,
                enlistAt,
                lastHolding > receipt.id(),
                lastTerminate > receipt.id(),
                lastResume > receipt.id());
    }
}
