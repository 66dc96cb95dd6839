package dev.dispatch.simulation;

import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.simulation.SimulatedClient.Method;
import dev.dispatch.simulation.SimulatedWorkers.Origin;
import dev.dispatch.simulation.SimulatedWorkers.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the answers to the calls for a name, and the worker in the end, fit one history in which each call took
 * effect once at most.
 */
final class CallChecker {

    private static final int ABSENT = -1;

    /** The values that a property of a worker may have. */
    private static final class Register<V> {
        final Set<V> possible = new HashSet<>();

        /** Of calls with an unknown outcome, which may take effect at any later time. */
        final Set<V> pending = new HashSet<>();

        Register(V first) {
            possible.add(first);
        }

        void write(V value, SimulatedClient call) {
            if (call.isBinding() && call.answer) {
                possible.clear();
                possible.add(value);
            } else if (!call.isBinding() && !call.isRefused) {
                (call.isAcknowledged ? possible : pending).add(value);
            }
        }

        boolean mayBe(Predicate<V> expected) {
            return Stream.concat(possible.stream(), pending.stream()).anyMatch(expected);
        }
    }

    private final WorkerSimulation world;
    private final Role role;

    /** The first state of the living worker. */
    private final Register<Integer> life = new Register<>(ABSENT);

    private final Register<Boolean> paused = new Register<>(false);
    private final List<SimulatedClient> earlier = new ArrayList<>();

    CallChecker(WorkerSimulation world, Role role) {
        this.world = world;
        this.role = role;
        if (role == Role.FINISHING) {
            life.pending.add(ABSENT);
        }
    }

    /** The calls were made one after the other. */
    void check(List<SimulatedClient> calls, @Nullable WorkerSnapshot last) {
        calls.forEach(this::replay);
        if (last == null) {
            require(life.mayBe(first -> first == ABSENT), "the end without a worker");
            return;
        }
        observe(world.workers.origin(last), "the last state");
        boolean isPaused = last.entry().paused();
        require(
                paused.mayBe(value -> value == isPaused) || (isPaused && world.turns.wasPausedAsKiller(role.name())),
                "paused=" + isPaused);
    }

    private void replay(SimulatedClient call) {
        if (call.isBinding() && call.method != Method.RUN && call.method != Method.REVIEW) {
            boolean foundWorker = call.answer != (call.method == Method.ENLIST);
            require(life.mayBe(first -> foundWorker == (first != ABSENT)), call);
        }
        switch (call.method) {
            case ENLIST -> {
                life.write(call.state().stamp(), call);
                paused.write(false, call);
            }
            case UPDATE -> {
                if (call.isBinding()) {
                    observe(call.state(), call);
                }
            }
            case PAUSE, RESUME -> paused.write(call.method == Method.PAUSE, call);
            case TERMINATE -> life.write(ABSENT, call);
            case RUN, REVIEW -> {}
        }
        earlier.add(call);
    }

    private void observe(Origin state, Object observer) {
        require(life.mayBe(first -> first == state.first()), observer + " " + state);
        for (SimulatedClient call : earlier) {
            if (call.method == Method.UPDATE && call.isBinding() && call.state().first() == state.first()) {
                require(state.follows(call.state()), observer + " " + state);
            }
            long effects = call.states.stream().filter(state::follows).count();
            world.require(
                    Invariant.CALL_TAKES_EFFECT_ONCE,
                    effects <= (call.isRefused ? 0 : 1),
                    () -> "%s has %d effects in %s".formatted(call, effects, state));
        }
    }

    private void require(boolean holds, Object observed) {
        world.require(
                Invariant.ACKNOWLEDGED_CHANGE_STAYS, holds, () -> "%s does not fit %s".formatted(observed, earlier));
    }
}
