package dev.dispatch.engine.outbox;

import dev.dispatch.engine.mailbox.Message;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.application.NewWorker;
import dev.dispatch.engine.roster.application.WorkerRoster;
import org.jspecify.annotations.Nullable;

/** Answers 1 if the roster takes a message, else 0. Runs only within {@link ApplyOutbox}, which deduplicates it. */
public record ForwardMessage(Message message, @Nullable NewWorker initial, int limit, long now)
        implements WorkerCommand<Integer> {

    @Override
    public Integer run(WorkerRoster roster) {
        return roster.messages().forward(message, initial, limit, now) ? 1 : 0;
    }
}
