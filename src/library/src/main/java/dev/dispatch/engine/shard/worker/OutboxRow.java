package dev.dispatch.engine.shard.worker;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.shard.mailbox.Message;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change of a worker in the outbox.
 *
 * @param id 0 until the row is written
 * @param createdAt the time of the call, in epoch milliseconds
 * @param worker the state and first deadline for ENLIST and PUT. For SEND, the worker that the message creates if the
 *     name is unknown. Else null
 * @param message null unless the operation is SEND
 */
public record OutboxRow(
        long id,
        ShardId shard,
        Operation operation,
        long createdAt,
        String name,
        @Nullable NewWorker worker,
        @Nullable Message message) {

    public WorkerId workerId() {
        return new WorkerId(shard, name);
    }

    /** Estimates the heap for this row. */
    public long heapBytes() {
        return (message == null ? 0 : message.heapBytes())
                + ShardBytes.ofWorker(name, worker == null ? new byte[0] : worker.state());
    }

    /** The methods of {@code OnCommit}. The names are stored. */
    public enum Operation {
        ENLIST,
        PUT,
        RUN,
        TERMINATE,
        SEND,
        PAUSE,
        RESUME;

        /** Empty if this version does not know the name. */
        public static Optional<Operation> named(String name) {
            return Stream.of(values()).filter(each -> each.name().equals(name)).findAny();
        }
    }
}
