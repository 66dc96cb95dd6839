package dev.dispatch.engine.call;

import dev.dispatch.engine.observation.Causes;
import dev.dispatch.engine.registry.LocatedWorker;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.Results;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.roster.WorkerName;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.engine.turn.RunningTurn;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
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
public class KindWorkers<S> implements Workers<S> {
    /** The heap of the workers that are enlisted together, some 20,000 small ones; more would delay due turns. */
    private static final int CHUNK_BYTES = 5_000_000;

    private static final int LOGGED_UNREADABLE = 10;

    /** An update waits for so much longer than a turn may take. */
    private static final Duration UPDATE_PATIENCE = Duration.ofSeconds(5);

    private static final long MAX_UPDATE_PAUSE_MILLIS = 200;
    private static final int PROMPT_RETRIES = 8;
    private static final long YIELD_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final WorkerKind<S> kind;
    private final RosterAccess rosters;
    private final InstantSource clock;
    private final CallQueues updates = new CallQueues();
    private final RollbackWarnings rollbacks;
    public final KindOnCommit<S> onCommit;

    @SuppressWarnings("this-escape") // only kept
    public KindWorkers(WorkerKind<S> kind, RosterAccess rosters, InstantSource clock) {
        this.kind = kind;
        this.rosters = rosters;
        this.clock = clock;
        this.rollbacks = new RollbackWarnings(kind.name());
        this.onCommit = new KindOnCommit<>(kind.name(), this, rosters, clock);
    }

    @Override
    public OnCommit<S> onCommit() {
        return onCommit;
    }

    @Override
    public boolean enlist(String name, S state) {
        return enlist(Collections.singletonMap(name, state)) > 0;
    }

    @Override
    public long enlist(Map<String, S> states) {
        rollbacks.check("enlist");
        return enlistAll(states);
    }

    /** Checks all workers before it enlists any. Of a large batch, it keeps only one chunk encoded, and encodes the others twice. */
    private long enlistAll(Map<String, S> states) {
        long now = clock.millis();
        String trace = kind.trace();
        List<Map.Entry<String, S>> entries = new ArrayList<>(states.entrySet());
        IntFunction<Result> encode = place -> newcomer(entries.get(place), now, (double) place / entries.size(), trace);
        List<Result> first = new ArrayList<>();
        List<String> names = new ArrayList<>();
        long bytes = 0;
        for (int place = 0; place < entries.size(); place++) {
            Result worker = encode.apply(place);
            names.add(worker.name());
            bytes += bytes(worker);
            if (bytes <= CHUNK_BYTES) {
                first.add(worker);
            }
        }
        reserve(names, bytes);

        long enlisted = 0;
        List<Result> chunk = new ArrayList<>();
        long chunkBytes = 0;
        for (int place = 0; place < entries.size(); place++) {
            Result worker = place < first.size() ? first.get(place) : encode.apply(place);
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

    /** Checks and encodes a new worker. */
    Result newcomer(String name, S state) {
        return newcomer(new AbstractMap.SimpleEntry<>(name, state), clock.millis(), 0, kind.trace());
    }

    /** Checks and normalizes the name of a new worker. */
    String checked(String name) {
        Objects.requireNonNull(name, "The name of a worker is null");
        return naming(name, () -> new WorkerName(name).value());
    }

    private Result newcomer(Map.Entry<String, S> entry, long now, double place, @Nullable String trace) {
        String name = checked(entry.getKey());
        S state = Objects.requireNonNull(entry.getValue(), () -> "The state of " + name + " is null");
        return naming(
                name,
                () -> Result.ofNew(name, kind.write(state), kind.timing(state).afterEnlistment(now, place), trace));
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

    private static long bytes(Result worker) {
        return WorkerRoster.bytes(worker.name(), Objects.requireNonNull(worker.state()));
    }

    void reserve(Result worker) {
        reserve(List.of(worker.name()), bytes(worker));
    }

    /** Names that are taken need no memory: an application may enlist all its workers at each start. */
    private void reserve(List<String> names, long bytes) {
        try {
            rosters.reserve(bytes);
        } catch (InsufficientMemoryException e) {
            long free = (long) names.size()
                    - rosters.count(WorkerSelection.named(names)).workers();
            rosters.reserve(bytes / names.size() * free);
        }
    }

    private int enlist(List<Result> workers) {
        Map<Integer, RosterCommand<Integer>> commands = new HashMap<>();
        workers.stream()
                .collect(Collectors.groupingBy(worker -> rosters.key(worker.name())))
                .forEach((key, part) -> commands.put(
                        key, new WorkerCommand.EnlistWorkers(UUID.randomUUID(), Results.of(part), clock.millis())));
        return rosters.sum(commands);
    }

    @Override
    public Optional<Status<S>> find(String name) {
        return Optional.ofNullable(snapshot(name)).map(rosters::locate).map(this::status);
    }

    private @Nullable WorkerSnapshot snapshot(String name) {
        return rosters.lookUp(WorkerName.withSpaces(name)).worker();
    }

    private Status<S> status(LocatedWorker located) {
        WorkerSnapshot worker = located.worker();
        WorkerEntry entry = WorkerEntry.of(worker);
        return new Status<>(
                worker.name(),
                kind.read(worker).state(),
                located.center(),
                worker.nextTurnAt() == Roster.NEVER ? null : Instant.ofEpochMilli(worker.nextTurnAt()),
                entry.paused(),
                entry.failure() == null || !entry.isFailing()
                        ? null
                        : entry.failure().message());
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
        rollbacks.check("update");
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
        rollbacks.check("put");
        betweenTurns(name, worker -> {
            if (worker == null) {
                return enlistAll(Map.of(name, state)) > 0 ? WorkerRoster.Update.MADE : WorkerRoster.Update.OUTDATED;
            }
            return replace(worker, replacedDeadline(worker), state, json);
        });
    }

    /** Replaces the state of a worker as it was read, by JSON that a person has written. Tries only once. */
    public WorkerRoster.Update edit(WorkerSnapshot worker, byte[] json) {
        Decoded<S> edited = kind.codec().readEdited(json, WorkerEntry.of(worker).state());
        try {
            var unused = kind.timing(edited.state());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "The state has no schedule: " + Causes.of(e).message(), e);
        }
        return replace(worker, replacedDeadline(worker), edited.state(), kind.write(edited.state(), edited));
    }

    private Deadline replacedDeadline(WorkerSnapshot worker) {
        try {
            return deadline(worker, () -> kind.read(worker).state());
        } catch (UnreadableStateException e) {
            log.debug("Replacing a state whose schedule is unknown", e);
            return WorkerEntry.of(worker).deadline(worker.nextTurnAt());
        }
    }

    /** The command for a put that the outbox has kept. Another version may have written a state that this one cannot read or schedule. */
    WorkerCommand.UpdateWorker replacement(WorkerSnapshot worker, Result row) {
        byte[] json = Objects.requireNonNull(row.state());
        try {
            return replacement(
                    worker, replacedDeadline(worker), kind.codec().read(json).state(), json);
        } catch (RuntimeException e) {
            log.debug("{} ({}) gets the deadline of a new worker", worker.name(), kind.name(), e);
            return replacement(worker, json, false, row.next());
        }
    }

    /** The deadline of a worker. If an earlier version has stored it without its schedule, the state tells that schedule. */
    private Deadline deadline(WorkerSnapshot worker, Supplier<S> state) {
        WorkerEntry entry = WorkerEntry.of(worker);
        Deadline deadline = entry.deadline(worker.nextTurnAt());
        return deadline.schedule() != Deadline.UNKNOWN
                ? deadline
                : kind.timing(state.get()).afterDeploy(deadline, entry.lastDueAt(), clock.millis(), 0);
    }

    private WorkerRoster.Update replace(WorkerSnapshot worker, Deadline before, S state, byte[] json) {
        rosters.reserve(Math.max(0, json.length - WorkerEntry.of(worker).state().length));
        WorkerCommand.UpdateWorker update = replacement(worker, before, state, json);
        return WorkerRoster.Update.values()[rosters.change(named(worker.name()), part -> update)];
    }

    private WorkerCommand.UpdateWorker replacement(WorkerSnapshot worker, Deadline before, S state, byte[] json) {
        WorkerEntry entry = WorkerEntry.of(worker);
        boolean isEqual =
                (entry.isFailing() || entry.losses() > 0) && kind.codec().isEqual(state, entry.state());
        return replacement(
                worker, json, isEqual, kind.timing(state).afterUpdate(before, entry.lastDueAt(), clock.millis()));
    }

    private WorkerCommand.UpdateWorker replacement(WorkerSnapshot worker, byte[] json, boolean isEqual, Deadline next) {
        return new WorkerCommand.UpdateWorker(
                UUID.randomUUID(),
                worker.name(),
                worker.enlistedAt(),
                WorkerEntry.of(worker).revision(),
                json,
                isEqual,
                next.at(),
                next.schedule(),
                next.plannedAt(),
                clock.millis());
    }

    /** Refuses now what a put from this thread would be refused later. */
    void requireReplaceable(String name) {
        WorkerSnapshot worker = RunningTurn.isInTurn() ? snapshot(name) : null;
        if (worker != null && WorkerEntry.of(worker).attempt() != null) {
            throw busyInTurn(name);
        }
    }

    private static IllegalStateException busyInTurn(String name) {
        return new IllegalStateException(
                "%s takes a turn, and cannot be updated from within a turn: the two could wait for each other"
                        .formatted(name));
    }

    /** Reads a worker and tries a change, until the change is made. The worker is null if there is none. */
    private void betweenTurns(String name, Function<@Nullable WorkerSnapshot, WorkerRoster.Update> change) {
        long start = System.nanoTime();
        for (long pause = 1; ; pause = Math.min(2 * pause, MAX_UPDATE_PAUSE_MILLIS)) {
            WorkerRoster.Update result = updates.inOrder(name, () -> attempt(name, change));
            if (result == WorkerRoster.Update.MADE) {
                return;
            }
            if (result == WorkerRoster.Update.BUSY && RunningTurn.isInTurn()) {
                throw busyInTurn(name);
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(kind.settings().timeout().plus(UPDATE_PATIENCE)) > 0) {
                throw new WorkersUnavailableException(
                        "%s was busy for %d s, and is not updated".formatted(name, waited.toSeconds()), null);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
        }
    }

    /** A conflict needs no backoff: another change has succeeded. */
    private WorkerRoster.Update attempt(String name, Function<@Nullable WorkerSnapshot, WorkerRoster.Update> change) {
        WorkerSnapshot worker = snapshot(name);
        if (worker != null && WorkerEntry.of(worker).holds().update() > clock.millis()) {
            // Yield to a remote caller that has lost a conflict. It would always lose against local ones
            LockSupport.parkNanos(YIELD_NANOS);
            worker = snapshot(name);
        }
        WorkerRoster.Update result = change.apply(worker);
        for (int retries = 0; result == WorkerRoster.Update.OUTDATED && retries < PROMPT_RETRIES; retries++) {
            result = change.apply(snapshot(name));
        }
        return result;
    }

    @Override
    public boolean run(String name) {
        rollbacks.check("run");
        return steer(name, WorkerRoster.Steering.RUN);
    }

    @Override
    public boolean pause(String name) {
        rollbacks.check("pause");
        return steer(name, WorkerRoster.Steering.PAUSE);
    }

    @Override
    public boolean resume(String name) {
        rollbacks.check("resume");
        return steer(name, WorkerRoster.Steering.RESUME);
    }

    private boolean steer(String name, WorkerRoster.Steering steering) {
        return rosters.change(
                        named(name),
                        part -> new WorkerCommand.SteerWorkers(UUID.randomUUID(), part, steering, clock.millis()))
                > 0;
    }

    @Override
    public boolean terminate(String name) {
        rollbacks.check("terminate");
        return rosters.terminate(UUID.randomUUID(), named(name), clock.millis()) > 0;
    }

    private static WorkerSelection named(String name) {
        return WorkerSelection.named(List.of(WorkerName.withSpaces(name)));
    }
}
