package dev.dispatch.simulation;

import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** The rosters as one thread of an instance sees them. Does what {@code LifecycleGuard} does, without its lock. */
final class SimulatedRosterClient implements RosterClient {

    private final WorkerSimulation world;
    private final SimulatedInstance instance;
    private int commands;

    SimulatedRosterClient(WorkerSimulation world, SimulatedInstance instance) {
        this.world = world;
        this.instance = instance;
    }

    @Override
    public int change(Map<Integer, ? extends RosterCommand<Integer>> sent) {
        commands++;
        return use(() -> instance.calls.change(sent));
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        if (commands > 0) {
            instance.sleep(Math.min(200, 4 << Math.min(8, commands)));
        }
        return use(() -> instance.calls.query(keys, query));
    }

    private <T> T use(Supplier<T> request) {
        if (instance.refusesCalls || instance.isSuspended()) {
            throw new WorkersUnavailableException("This instance stops, or was frozen", null);
        }
        instance.runningCalls++;
        try {
            return request.get();
        } finally {
            instance.runningCalls--;
            LockSupport.unpark(
                    Thread.currentThread()); // an update pauses in virtual time instead, before its next query
        }
    }

    @Override
    public Set<Integer> keys() {
        return world.keys;
    }

    @Override
    public int key(String name) {
        return world.key(name);
    }

    @Override
    public LocatedWorker locate(WorkerSnapshot worker) {
        return new LocatedWorker(worker, instance.member.id, "");
    }
}
