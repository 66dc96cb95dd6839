package dev.dispatch.engine.outbox;

import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.application.WorkerRoster;

/** Answers 1 if a name is taken, else 0. It stands in for an enlistment while the heaps are full, because a repeated one needs no room. */
record HasWorker(String name) implements WorkerCommand<Integer> {
    @Override
    public Integer run(WorkerRoster roster) {
        return roster.findAsStored(name) == null ? 0 : 1;
    }
}
