package dev.dispatch.engine.turn;

import static dev.dispatch.engine.turn.WorkerInvariants.task;

import dev.dispatch.engine.registry.LocatedWorker;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.turn.SimulatedWorkers.Origin;
import dev.dispatch.engine.turn.SimulatedWorkers.Role;
import dev.dispatch.engine.turn.SimulatedWorkers.State;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** One call of the real {@link KindWorkers} at a center. It retries commands as {@code RosterClient} does, but without a time limit. */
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
    private final Workers<State> workers;
    private int commands;

    SimulatedClient(WorkerSimulation world, SimulatedInstance center) {
        this.world = world;
        this.time = world.time;
        this.center = center;
        this.workers = new KindWorkers<>(center.kind, this, () -> Instant.ofEpochMilli(time.now()));
    }

    /** Makes a call, and tells the invariants what its answer promises. */
    void call(Call call, Role role) {
        String name = role.name();
        world.log("%s calls %s of %s", center, call, name);
        var promise = world.invariants.called(center.side, name, call);
        try {
            Predicate<WorkerSnapshot> holds = switch (call) {
                case ENLIST -> anyState(workers.enlist(name, world.workers.first(role)));
                case UPDATE -> {
                    Origin updated = world.workers.origin(workers.update(name, world.workers::updated));
                    yield worker -> world.workers.origin(task(worker).state()).follows(updated);
                }
                case RUN -> anyState(role != Role.CRON && workers.run(name)); // it would replace a time of cron
                case PAUSE -> workers.pause(name) ? worker -> task(worker).paused() : worker -> true;
                case RESUME -> anyState(workers.resume(name));
                case TERMINATE -> workers.terminate(name) ? worker -> false : worker -> true;
                case REVIEW -> {
                    new ScheduleReview<>(center.kind, this, () -> Instant.ofEpochMilli(time.now()))
                            .run(Set.of(key(name)), center.process, List.of(center.process));
                    yield worker -> true;
                }
            };
            promise.accept(holds);
        } catch (NoSuchElementException | CancellationException e) {
            time.requireRunning();
            promise.accept(worker -> true);
        }
    }

    private static Predicate<WorkerSnapshot> anyState(boolean unusedAnswer) {
        return worker -> true;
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
        Map<Integer, R> answers = new HashMap<>();
        sent.forEach((key, command) -> send(key, command, answers));
        commands++;
        LockSupport.unpark(Thread.currentThread()); // an update pauses in virtual time instead, before its next query
        return answers;
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        if (commands > 0) {
            time.sleep(Math.min(200, 1 << Math.min(8, commands)));
        }
        Map<Integer, R> answers = new HashMap<>();
        keys.forEach(key -> send(key, query, answers));
        return answers;
    }

    private <R> void send(int key, RosterCommand<R> command, Map<Integer, R> answers) {
        while (answers.get(key) == null) {
            if (!center.isAlive || center.isStopped || center.unmerged > 0) {
                throw new CancellationException();
            }
            time.await(done -> world.cluster.submit(
                    center,
                    key,
                    partition -> command,
                    answer -> {
                        if (answer == null) {
                            time.after(100, done); // not loaded yet
                        } else {
                            answers.put(key, answer);
                            done.run();
                        }
                    },
                    done));
        }
    }

    @Override
    public LocatedWorker locate(WorkerSnapshot worker) {
        return new LocatedWorker(worker, center.id, "");
    }
}
