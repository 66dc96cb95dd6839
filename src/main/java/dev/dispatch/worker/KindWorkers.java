package dev.dispatch.worker;

import dev.dispatch.registry.InsufficientMemoryException;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The workers of one kind. */
class KindWorkers<S> implements Workers<S> {
    /** The heap of the workers that are enlisted together, some 20,000 small ones; more would delay due turns. */
    private static final int CHUNK_BYTES = 5_000_000;

    private static final int LOGGED_UNREADABLE = 10;

    /** An update waits for so much longer than a turn may take. */
    private static final Duration UPDATE_PATIENCE = Duration.ofSeconds(5);

    private static final long MAX_UPDATE_PAUSE_MILLIS = 200;

    private static final Logger log = LoggerFactory.getLogger(KindWorkers.class);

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

    /** Checks all workers before it enlists any. Of a large batch, it keeps only one chunk encoded, and encodes the others twice. */
    @Override
    public long enlist(Map<String, S> states) {
        long now = clock.millis();
        List<Map.Entry<String, S>> entries = new ArrayList<>(states.entrySet());
        IntFunction<Tasks.Result> encode = place -> newcomer(entries.get(place), now, (double) place / entries.size());
        List<Tasks.Result> first = new ArrayList<>();
        List<String> names = new ArrayList<>();
        long bytes = 0;
        for (int place = 0; place < entries.size(); place++) {
            Tasks.Result worker = encode.apply(place);
            names.add(worker.name());
            bytes += bytes(worker);
            if (bytes <= CHUNK_BYTES) {
                first.add(worker);
            }
        }
        reserve(names, bytes);

        long enlisted = 0;
        List<Tasks.Result> chunk = new ArrayList<>();
        long chunkBytes = 0;
        for (int place = 0; place < entries.size(); place++) {
            Tasks.Result worker = place < first.size() ? first.get(place) : encode.apply(place);
            chunk.add(worker);
            chunkBytes += bytes(worker);
            if (chunkBytes >= CHUNK_BYTES || place == entries.size() - 1) {
                enlisted += enlist(chunk);
                chunk.clear();
                chunkBytes = 0;
            }
        }
        return enlisted;
    }

    private Tasks.Result newcomer(Map.Entry<String, S> entry, long now, double place) {
        String given = Objects.requireNonNull(entry.getKey(), "The name of a worker is null");
        S state = Objects.requireNonNull(entry.getValue(), () -> "The state of " + given + " is null");
        String name = naming(given, () -> new WorkerName(given).value());
        return naming(
                name,
                () -> Tasks.Result.ofNew(
                        name, kind.write(state), kind.timing(state).afterEnlistment(now, place)));
    }

    /** Adds the name of the worker to the message of a failed check. */
    private <T> T naming(String name, Supplier<T> check) {
        try {
            return check.get();
        } catch (IllegalArgumentException e) {
            String shown =
                    name.length() > WorkerName.MAX_LENGTH ? name.substring(0, WorkerName.MAX_LENGTH) + "…" : name;
            throw new IllegalArgumentException(
                    "'%s' (%s): %s"
                            .formatted(shown.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?"), kind.name(), e.getMessage()),
                    e);
        }
    }

    private static long bytes(Tasks.Result worker) {
        return Tasks.bytes(worker.name(), Objects.requireNonNull(worker.state()));
    }

    /** Names that are taken need no memory: an application may enlist all its workers at each start. */
    private void reserve(List<String> names, long bytes) {
        try {
            rosters.reserve(bytes);
        } catch (InsufficientMemoryException e) {
            long free = names.size();
            for (var roster :
                    names.stream().collect(Collectors.groupingBy(rosters::key)).entrySet()) {
                var taken = query(
                        roster.getKey(), new RosterQuery.CountSelection(WorkerSelection.named(roster.getValue())));
                free -= taken == null ? 0 : taken.workers();
            }
            rosters.reserve(bytes / names.size() * free);
        }
    }

    private int enlist(List<Tasks.Result> workers) {
        Map<Integer, RosterCommand<Integer>> commands = new HashMap<>();
        workers.stream()
                .collect(Collectors.groupingBy(worker -> rosters.key(worker.name())))
                .forEach((key, tasks) -> commands.put(
                        key, new TaskCommand.EnlistTasks(UUID.randomUUID(), Tasks.Results.of(tasks), clock.millis())));
        return sum(commands);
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
                kind.read(worker).state(),
                located.center(),
                worker.nextTurnAt() == Roster.NEVER ? null : Instant.ofEpochMilli(worker.nextTurnAt()),
                task.paused(),
                task.failure() == null || !task.isFailing()
                        ? null
                        : task.failure().message());
    }

    @Override
    public Stream<Status<S>> stream() {
        AtomicLong unreadable = new AtomicLong();
        return rosters.keys().stream()
                .flatMap(rosters::pages)
                .flatMap(List::stream)
                .map(rosters::locate)
                .flatMap(worker -> {
                    try {
                        return Stream.of(status(worker));
                    } catch (UnreadableStateException e) {
                        logSkipped(e, unreadable.incrementAndGet());
                        return Stream.empty();
                    }
                });
    }

    private void logSkipped(UnreadableStateException failure, long count) {
        if (count <= LOGGED_UNREADABLE) {
            log.warn("A stream skips {}; Workers.put replaces the state", failure.getMessage());
        } else if (count == LOGGED_UNREADABLE + 1) {
            log.warn("A stream skips more workers of {} whose states cannot be read; they are not logged", kind.name());
        }
    }

    @Override
    public S update(String name, UnaryOperator<S> change) {
        AtomicReference<S> after = new AtomicReference<>();
        betweenTurns(name, worker -> {
            if (worker == null) {
                throw new NoSuchElementException("There is no worker '%s' in %s".formatted(name, kind.name()));
            }
            Decoded<S> before = kind.read(worker);
            Deadline deadline = deadline(worker, before::state); // first, as a change may modify a mutable state
            S state = Objects.requireNonNull(
                    change.apply(before.state()), "The update returned null instead of the new state");
            after.set(state);
            return replace(worker, deadline, state, naming(name, () -> kind.write(state, before)));
        });
        return Objects.requireNonNull(after.get());
    }

    @Override
    public void put(String name, S state) {
        Objects.requireNonNull(state, () -> "The state of " + name + " is null");
        byte[] json = naming(name, () -> kind.write(state));
        betweenTurns(name, worker -> {
            if (worker == null) {
                return enlist(name, state) ? Tasks.Update.MADE : Tasks.Update.OUTDATED;
            }
            Deadline deadline = ((Task) worker.state()).deadline(worker.nextTurnAt());
            try {
                deadline = deadline(worker, () -> kind.read(worker).state());
            } catch (UnreadableStateException e) {
                log.debug("Replacing a state whose schedule is unknown", e);
            }
            return replace(worker, deadline, state, json);
        });
    }

    /** The deadline of a worker. If an earlier version has stored it without its schedule, the state tells that schedule. */
    private Deadline deadline(WorkerSnapshot worker, Supplier<S> state) {
        Task task = (Task) worker.state();
        Deadline deadline = task.deadline(worker.nextTurnAt());
        return deadline.schedule() != Deadline.UNKNOWN
                ? deadline
                : kind.timing(state.get()).afterDeploy(deadline, task.lastDueAt(), clock.millis(), 0);
    }

    private Tasks.Update replace(WorkerSnapshot worker, Deadline before, S state, byte[] json) {
        Task task = (Task) worker.state();
        rosters.reserve(Math.max(0, json.length - task.state().length));
        long now = clock.millis();
        Deadline next = kind.timing(state).afterUpdate(before, task.lastDueAt(), now);
        TaskCommand.UpdateTask update = new TaskCommand.UpdateTask(
                UUID.randomUUID(),
                worker.name(),
                worker.enlistedAt(),
                task.revision(),
                json,
                (task.isFailing() || task.losses() > 0) && kind.codec().isEqual(state, task.state()),
                next.at(),
                next.schedule(),
                next.plannedAt(),
                now);
        return Tasks.Update.values()[execute(named(worker.name()), update)];
    }

    /** Reads a worker and tries a change, until the change is made. The worker is null if there is none. */
    private void betweenTurns(String name, Function<@Nullable WorkerSnapshot, Tasks.Update> change) {
        long start = System.nanoTime();
        for (long pause = 1; ; pause = Math.min(2 * pause, MAX_UPDATE_PAUSE_MILLIS)) {
            LocatedWorker located = locate(name);
            Tasks.Update result = change.apply(located == null ? null : located.worker());
            if (result == Tasks.Update.MADE) {
                return;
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
