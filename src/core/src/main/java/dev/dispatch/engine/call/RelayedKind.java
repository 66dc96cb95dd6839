package dev.dispatch.engine.call;

import dev.dispatch.engine.outbox.OutboxRelay;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.WorkerSnapshot;

/** A kind as the relay of the outbox sees it. */
public record RelayedKind<S>(KindWorkers<S> workers, RosterClient client) implements OutboxRelay.Kind {

    @Override
    public boolean isWritable() {
        return client.isWritable();
    }

    @Override
    public WorkerCommand.UpdateWorker replacement(WorkerSnapshot worker, Result row) {
        return workers.updater.commands.forOutboxRow(worker, row);
    }
}
