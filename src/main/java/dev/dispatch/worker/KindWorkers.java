package dev.dispatch.worker;

import dev.dispatch.registry.LocatedWorker;
import dev.dispatch.registry.RegistryUnavailableException;
import dev.dispatch.registry.protocol.RosterCommand;
import dev.dispatch.registry.protocol.RosterQuery;
import dev.dispatch.registry.protocol.TaskCommand;
import dev.dispatch.roster.Roster;
import dev.dispatch.roster.Task;
import dev.dispatch.roster.Task.Deadline;
import dev.dispatch.roster.Tasks;
import dev.dispatch.roster.WorkerLookup;
import dev.dispatch.roster.WorkerName;
import dev.dispatch.roster.WorkerOrder;
import dev.dispatch.roster.WorkerQuery;
import dev.dispatch.roster.WorkerSelection;
import dev.dispatch.roster.WorkerSnapshot;
import dev.dispatch.state.StateCodec.Decoded;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The workers of one kind. */
class KindWorkers<S> implements Workers<S> {
    /** Workers that are enlisted together; more would delay due turns. */
    private static final int CHUNK_SIZE = 20_000;

    private static final int PAGE_SIZE = 1_000;

    /** An update waits for so much longer than a turn may take. */
    private static final Duration UPDATE_PATIENCE = Duration.ofSeconds(5);

    private static final long MAX_UPDATE_PAUSE_MILLIS = 200;

    private final WorkerKind<S> kind;
    private final RosterAccess rosters;
    private final InstantSource clock;

    KindWorkers(WorkerKind<S> kind, RosterAccess rosters, InstantSource clock) {
        this.kind = kind;
        this.rosters = rosters;
        this.clock = clock;
    }

    @Override
    public boolean enlist(String name, S state) {
        return enlist(Collections.singletonMap(name, state)) > 0;
    }

    @Override
    public long enlist(Map<String, S> states) {
        long now = clock.millis();
        long enlisted = 0;
        int place = 0;
        Map<Integer, List<Tasks.Result>> chunk = new HashMap<>();
        for (Map.Entry<String, S> entry : states.entrySet()) {
            String name = new WorkerName(entry.getKey()).value();
            S state = Objects.requireNonNull(entry.getValue(), () -> "The state of " + name + " is null");
            Deadline dueAt = kind.timing(state).afterEnlistment(now, (double) place / states.size());
            byte[] json = kind.write(state);
            if (place == 0) {
                var unused = kind.codec().read(json); // else each turn would fail
            }
            chunk.computeIfAbsent(rosters.key(name), key -> new ArrayList<>())
                    .add(Tasks.Result.ofNew(name, json, dueAt));
            place++;
            if (place % CHUNK_SIZE == 0 || place == states.size()) {
                Map<Integer, RosterCommand<Integer>> commands = new HashMap<>();
                chunk.forEach((key, tasks) -> commands.put(
                        key, new TaskCommand.EnlistTasks(UUID.randomUUID(), Tasks.Results.of(tasks), clock.millis())));
                enlisted += sum(commands);
                chunk.clear();
            }
        }
        return enlisted;
    }

    @Override
    public Optional<Status<S>> find(String name) {
        return Optional.ofNullable(locate(name)).map(this::status);
    }

    @Nullable
    LocatedWorker locate(String name) {
        String normalized = WorkerName.withSpaces(name);
        WorkerLookup lookup = query(rosters.key(normalized), new RosterQuery.FindWorker(normalized));
        return lookup == null || lookup.worker() == null ? null : rosters.locate(lookup.worker());
    }

    private <R> @Nullable R query(int key, RosterQuery<R> query) {
        return rosters.query(Set.of(key), query).get(key);
    }

    Tasks.Count count() {
        return rosters.query(rosters.keys(), new TaskCommand.CountTasks()).values().stream()
                .reduce(Tasks.Count.NONE, Tasks.Count::plus);
    }

    /** The longest turn. */
    Duration timeout() {
        return kind.settings().timeout();
    }

    private Status<S> status(LocatedWorker located) {
        WorkerSnapshot worker = located.worker();
        Task task = (Task) worker.state();
        return new Status<>(
                worker.name(),
                kind.codec().read(task.state()).state(),
                located.center(),
                worker.nextTurnAt() == Roster.NEVER ? null : Instant.ofEpochMilli(worker.nextTurnAt()),
                task.paused(),
                task.failure() == null || !task.isFailing()
                        ? null
                        : task.failure().message());
    }

    @Override
    public Stream<Status<S>> stream() {
        return rosters.keys().stream()
                .flatMap(this::stream)
                .map(rosters::locate)
                .map(this::status);
    }

    private Stream<WorkerSnapshot> stream(int key) {
        WorkerQuery all = new WorkerQuery("", WorkerOrder.NAME, false, null);
        return Stream.iterate(
                        page(key, all),
                        page -> !page.isEmpty(),
                        page -> page.size() < PAGE_SIZE
                                ? List.of()
                                : page(key, all.startingAfter(page.get(page.size() - 1))))
                .flatMap(List::stream);
    }

    private List<WorkerSnapshot> page(int key, WorkerQuery query) {
        Roster.Slice page = query(key, new RosterQuery.SelectWorkers(query, PAGE_SIZE));
        return page == null ? List.of() : page.workers();
    }

    @Override
    public S update(String name, UnaryOperator<S> change) {
        long start = System.nanoTime();
        for (long pause = 1; ; pause = Math.min(2 * pause, MAX_UPDATE_PAUSE_MILLIS)) {
            LocatedWorker located = locate(name);
            if (located == null) {
                throw new NoSuchElementException("There is no worker '%s' in %s".formatted(name, kind.name()));
            }
            WorkerSnapshot worker = located.worker();
            Task task = (Task) worker.state();
            Decoded<S> before = kind.codec().read(task.state());
            S after = Objects.requireNonNull(
                    change.apply(before.state()), "The update returned null instead of the new state");
            long now = clock.millis();
            Deadline known = task.deadline(worker.nextTurnAt());
            if (known.schedule() == Deadline.UNKNOWN) {
                known = kind.timing(before.state()).afterDeploy(known, task.lastDueAt(), now, 0);
            }
            Deadline next = kind.timing(after).afterUpdate(known, task.lastDueAt(), now);
            TaskCommand.UpdateTask update = new TaskCommand.UpdateTask(
                    UUID.randomUUID(),
                    worker.name(),
                    worker.enlistedAt(),
                    task.revision(),
                    kind.write(after, before),
                    next.at(),
                    next.schedule(),
                    next.plannedAt(),
                    now);
            Tasks.Update result = Tasks.Update.values()[execute(named(name), update)];
            if (result == Tasks.Update.MADE) {
                return after;
            }
            if (result == Tasks.Update.BUSY && RunningTurn.isInTurn()) {
                throw new IllegalStateException(
                        "%s takes a turn, and cannot be updated from within a turn: the two could wait for each other"
                                .formatted(name));
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(timeout().plus(UPDATE_PATIENCE)) > 0) {
                throw new RegistryUnavailableException(
                        "%s was busy for %d s, and is not updated".formatted(name, waited.toSeconds()), null);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
        }
    }

    @Override
    public boolean run(String name) {
        return steer(named(name), Tasks.Steering.RUN) > 0;
    }

    @Override
    public boolean pause(String name) {
        return steer(named(name), Tasks.Steering.PAUSE) > 0;
    }

    @Override
    public boolean resume(String name) {
        return steer(named(name), Tasks.Steering.RESUME) > 0;
    }

    /** Steers all selected workers, and returns how many. */
    int steer(WorkerSelection selection, Tasks.Steering steering) {
        return execute(selection, new TaskCommand.SteerTasks(UUID.randomUUID(), selection, steering, clock.millis()));
    }

    /** Removes all selected workers, and returns how many. */
    int terminate(WorkerSelection selection) {
        return execute(selection, new RosterCommand.Terminate(UUID.randomUUID(), selection, clock.millis()));
    }

    private int execute(WorkerSelection selection, RosterCommand<Integer> command) {
        Stream<Integer> keys = selection.search() == null
                ? selection.names().stream().map(rosters::key).distinct()
                : rosters.keys().stream();
        return sum(keys.collect(Collectors.toMap(key -> key, key -> command)));
    }

    @Override
    public boolean terminate(String name) {
        return terminate(named(name)) > 0;
    }

    private static WorkerSelection named(String name) {
        return WorkerSelection.named(List.of(WorkerName.withSpaces(name)));
    }

    private int sum(Map<Integer, RosterCommand<Integer>> commands) {
        return rosters.execute(commands).values().stream()
                .mapToInt(Integer::intValue)
                .sum();
    }
}
