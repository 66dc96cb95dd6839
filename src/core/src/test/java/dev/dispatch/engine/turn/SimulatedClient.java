package dev.dispatch.engine.turn;

import dev.dispatch.engine.call.KindWorkers;
import dev.dispatch.engine.registry.LocatedWorker;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.turn.SimulatedWorkers.Origin;
import dev.dispatch.engine.turn.SimulatedWorkers.Role;
import dev.dispatch.engine.turn.SimulatedWorkers.State;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** One call of the real {@link KindWorkers} at an instance, and what came of it. */
final class SimulatedClient implements RosterAccess {

    enum Method {
        ENLIST,
        UPDATE,
        RUN,
        PAUSE,
        RESUME,
        TERMINATE,
        /** Of the schedules in the roster of the worker. */
        REVIEW
    }

    final Method method;

    /** The states that the call has tried to set. An update tries again after a conflict. */
    final List<Origin> states = new ArrayList<>();

    boolean isAcknowledged;
    boolean answer;

    /** Whether its exception says that nothing has changed. */
    boolean isRefused;

    private final WorkerSimulation world;
    private final SimulatedInstance instance;
    private final Role role;
    private final long beganAt;
    private boolean hasEnded;
    private boolean wasInOutage;
    private int commands;

    SimulatedClient(WorkerSimulation world, SimulatedInstance instance, Method method, Role role) {
        this.world = world;
        this.instance = instance;
        this.method = method;
        this.role = role;
        this.beganAt = world.time.now();
    }

    /** Blocks until the call has ended. */
    void run() {
        world.log("%s calls %s of %s", instance, method, role);
        boolean mustSucceed = world.progress.mustServe(instance);
        try {
            answer = make(new KindWorkers<>(instance.kind, this, instance.clock), role.name());
            isAcknowledged = true;
            wasInOutage = world.outageReportedAt >= beganAt;
            world.log("%s has made %s", instance, this);
        } catch (NoSuchElementException | WorkersUnavailableException e) {
            isRefused = String.valueOf(e.getMessage()).endsWith("the call is refused");
            world.log("%s fails to make %s: %s", instance, this, e.getMessage());
            world.require(
                    Invariant.CALL_SUCCEEDS,
                    !mustSucceed || instance.isLeaving || e instanceof NoSuchElementException,
                    () -> this + ": " + e.getMessage());
        }
        hasEnded = true;
    }

    private boolean make(Workers<State> workers, String name) {
        return switch (method) {
            case ENLIST -> workers.enlist(name, tried(world.workers.first(instance, role)));
            case UPDATE -> {
                workers.update(name, state -> tried(world.workers.updated(state)));
                yield true;
            }
            case RUN -> role != Role.CRON && workers.run(name); // it would replace a time of cron
            case PAUSE -> workers.pause(name);
            case RESUME -> workers.resume(name);
            case TERMINATE -> workers.terminate(name);
            case REVIEW -> {
                new ScheduleReview<>(instance.kind, this, instance.clock)
                        .run(Set.of(key(name)), instance.process, List.of(instance.process));
                yield true;
            }
        };
    }

    private State tried(State state) {
        states.add(world.workers.origin(state));
        return state;
    }

    Origin state() {
        return states.get(states.size() - 1);
    }

    boolean isRunning() {
        return !hasEnded && instance.isAlive;
    }

    /** Whether the call is acknowledged, and must stay despite the faults so far. */
    boolean isBinding() {
        return isAcknowledged && world.guarantees.keepsCall(role.name(), wasInOutage);
    }

    @Override
    public int sum(Map<Integer, ? extends RosterCommand<Integer>> sent) {
        commands++;
        return use(() -> instance.calls.sum(sent));
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        if (commands > 0) {
            instance.sleep(Math.min(200, 4 << Math.min(8, commands)));
        }
        return use(() -> instance.calls.query(keys, query));
    }

    /** Does what {@link ClusterRosters} does, without its lock. */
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

    @Override
    public String toString() {
        return "%s of %s %s at %,d ms: %s"
                .formatted(
                        method,
                        role,
                        states.isEmpty() ? "" : state(),
                        beganAt - VirtualTime.START,
                        isAcknowledged ? answer : isRefused ? "refused" : "unknown");
    }
}
