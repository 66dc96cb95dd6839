package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.MessageHandler;
import dev.dispatch.engine.model.NewWorker;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Message;
import org.jspecify.annotations.Nullable;

/**
 * Answers 1 if the roster takes a message, else 0. Runs only within {@link ApplyOutbox}, which deduplicates it.
 *
 * @param isTerminated whether a later row terminates the worker. A message that does not fit then becomes a dead letter at once
 */
public record ForwardMessage(
        Message message, @Nullable NewWorker initial, KeyCheck key, int limit, boolean isTerminated, long now)
        implements WorkerCommand<Integer> {

    @Override
    public Integer run(WorkerRoster roster) {
        boolean isTaken = roster.messages().forward(message, initial, key, limit, now);
        if (!isTaken && isTerminated && !roster.messages().dropRepeat(message, null, key, now)) {
            roster.messages().giveUp(message, MessageHandler.TERMINATED, key, now);
        }
        return isTaken || isTerminated ? 1 : 0;
    }
}
