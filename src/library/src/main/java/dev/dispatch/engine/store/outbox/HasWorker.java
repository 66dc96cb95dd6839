package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.WorkerRoster;

/** Answers 1 if a name is taken, else 0. It stands in for an enlistment while the heaps are full, because a repeated one needs no room. */
record HasWorker(String name) implements WorkerCommand<Integer> {
    @Override
    public Integer run(WorkerRoster roster) {
        return roster.findAsStored(name) == null ? 0 : 1;
    }
}
