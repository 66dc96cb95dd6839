package dev.dispatch.simulation;

import dev.dispatch.engine.client.KindWorkers;
import dev.dispatch.engine.turn.TurnInternals;
import dev.dispatch.simulation.SimulatedWorkers.Origin;
import dev.dispatch.simulation.SimulatedWorkers.Role;
import dev.dispatch.simulation.SimulatedWorkers.State;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;

/** One call of the real {@link KindWorkers} at an instance, and what came of it. */
final class SimulatedClient {

    enum Method {
        ENLIST,
        UPDATE,
        RUN,
        PAUSE,
        RESUME,
        TERMINATE,
        /** Of the schedules in the shard of the worker. */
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
            answer = make(instance.workers(), role.name());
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
                TurnInternals.reviewSchedules(
                        instance.kind,
                        new SimulatedShardClient(world, instance),
                        instance.clock,
                        world.key(name),
                        instance.process);
                yield true;
            }
        };
    }

    private State tried(State state) {
        states.add(world.workers.origin(state));
        return state;
    }

    Origin state() {
        return states.getLast();
    }

    boolean isRunning() {
        return !hasEnded && instance.isAlive;
    }

    /** Whether the call is acknowledged, and must stay despite the faults so far. */
    boolean isBinding() {
        return isAcknowledged && world.guarantees.keepsCall(role.name(), wasInOutage);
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
