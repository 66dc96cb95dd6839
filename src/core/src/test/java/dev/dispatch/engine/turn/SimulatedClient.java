package dev.dispatch.engine.turn;

import static dev.dispatch.engine.turn.WorkerInvariants.task;

import dev.dispatch.engine.registry.LocatedWorker;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.turn.SimulatedWorkers.Origin;
import dev.dispatch.engine.turn.SimulatedWorkers.Role;
import dev.dispatch.engine.turn.SimulatedWorkers.State;
import dev.dispatch.engine.turn.WorkerInvariants.Invariant;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One call of the real {@link KindWorkers} and {@link RosterClient} at a center. */
final class SimulatedClient implements RosterAccess {
    enum Call {
        ENLIST,
        UPDATE,
        RUN,
        PAUSE,
        RESUME,
        TERMINATE,
        /** Of the schedules in the roster of the worker. */
        REVIEW
    }

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final SimulatedInstance center;
    private final RosterClient client;
    private final Workers<State> workers;
    private int commands;
    private int underWay;

    /** Of the last command that was answered; see {@link SimulatedCluster#submit}. */
    private long asOf;

    @SuppressWarnings({"unchecked", "FutureReturnValueIgnored"}) // the stub returns them
    SimulatedClient(WorkerSimulation world, SimulatedInstance center) {
        this.world = world;
        this.time = world.time;
        this.center = center;
        Function<Object[], ?> submit = call -> call[0] instanceof Integer key
                ? submit(key, (RosterCommand<?>) call[1])
                : ask(((Set<Integer>) call[0]).iterator().next(), (RosterQuery<?>) call[1]);
        this.client = center.client(Stubs.of(Rosters.class, Map.of("areStored", none -> true, "submit", submit)));
        this.workers = new KindWorkers<>(center.kind, this, center.clock);
    }

    /** Makes a call, and tells the invariants what its answer promises. */
    void call(Call call, Role role) {
        String name = role.name();
        world.log("%s calls %s of %s", center, call, name);
        var answered = world.invariants.called(center.side, name, call);
        try {
            Predicate<WorkerSnapshot> holds = make(call, role);
            world.log("%s has made %s of %s%s", center, call, name, holds == null ? ", without a promise" : "");
            if (holds != null) {
                answered.accept(holds, asOf);
            }
        } catch (NoSuchElementException | CancellationException | WorkersUnavailableException e) {
            time.requireRunning();
            world.log("%s fails to make %s of %s: %s", center, call, name, e);
        }
        time.sleepUntil(() -> underWay == 0); // a command that was given up must not overtake the next call
        world.invariants.callEnded(name);
    }

    /** Returns what holds for the worker from now on; null if the answer promises nothing. */
    private @Nullable Predicate<WorkerSnapshot> make(Call call, Role role) {
        String name = role.name();
        return switch (call) {
            case ENLIST -> workers.enlist(name, world.workers.first(center, role)) ? worker -> true : null;
            case UPDATE -> {
                List<Origin> tried = new ArrayList<>();
                Origin updated = world.workers.origin(workers.update(name, state -> updated(state, tried)));
                yield worker -> world.workers.origin(task(worker).state()).follows(updated);
            }
            case RUN -> nothing(role != Role.CRON && workers.run(name)); // it would replace a time of cron
            case PAUSE -> workers.pause(name) ? worker -> task(worker).paused() : null;
            case RESUME -> nothing(workers.resume(name));
            case TERMINATE -> workers.terminate(name) ? worker -> false : null;
            case REVIEW -> {
                new ScheduleReview<>(center.kind, this, center.clock)
                        .run(Set.of(key(name)), center.process, List.of(center.process));
                yield null;
            }
        };
    }

    /** A call may try its change again, but not on a state that has it. */
    private State updated(State before, List<Origin> tried) {
        world.invariants.require(
                Invariant.UPDATE_TAKES_EFFECT_ONCE,
                !world.hasQuorum || tried.stream().noneMatch(world.workers.origin(before)::follows),
                () -> before + " is updated again by the same call");
        State after = world.workers.updated(before);
        tried.add(world.workers.origin(after));
        return after;
    }

    private static @Nullable Predicate<WorkerSnapshot> nothing(boolean unusedAnswer) {
        return null;
    }

    @Override
    public Set<Integer> keys() {
        throw new UnsupportedOperationException();
    }

    @Override
    public int key(String name) {
        return world.key(name);
    }

    @Override
    public <R> Map<Integer, R> execute(Map<Integer, ? extends RosterCommand<R>> sent) {
        center.awaitRunning();
        if (center.isSuspended()) {
            throw new CancellationException();
        }
        Map<Integer, R> answers = client.execute(sent);
        commands++;
        LockSupport.unpark(Thread.currentThread()); // an update pauses in virtual time instead, before its next query
        return answers;
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        if (commands > 0) {
            time.sleep(Math.min(200, 1 << Math.min(8, commands)));
        }
        center.awaitRunning();
        return client.query(keys, query);
    }

    private CompletableFuture<Map<Integer, ?>> ask(int key, RosterQuery<?> query) {
        return submit(key, query).thenApply(answer -> answer == null ? Map.of() : Map.of(key, answer));
    }

    private CompletableFuture<?> submit(int key, RosterCommand<?> command) {
        underWay++;
        return center.submit(key, command, at -> asOf = command instanceof RosterQuery ? asOf : at)
                .whenComplete((answer, failure) -> underWay--);
    }

    @Override
    public LocatedWorker locate(WorkerSnapshot worker) {
        return new LocatedWorker(worker, center.id, "");
    }
}
