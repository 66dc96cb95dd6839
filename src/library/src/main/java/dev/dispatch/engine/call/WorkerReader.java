package dev.dispatch.engine.call;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.observation.FailureLog;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerName;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.worker.Ended;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.UnreadableStateException;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the workers of one kind, and decodes their states. Thread-safe. */
final class WorkerReader<S> {

    private static final int LOGGED_UNREADABLE = 10;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final WorkerKind<S> kind;
    private final RosterClient rosters;
    private final StoredEnds store;
    private final InstantSource clock;

    WorkerReader(WorkerKind<S> kind, RosterClient rosters, StoredEnds store, InstantSource clock) {
        this.kind = kind;
        this.rosters = rosters;
        this.store = store;
        this.clock = clock;
    }

    Optional<Status<S>> find(String name) {
        return Optional.ofNullable(snapshot(name)).map(rosters::locate).map(this::status);
    }

    /** Gives a listener what {@link #find} returns for a worker, or nothing if the state cannot be read. */
    void report(@Nullable WorkerSnapshot worker, Consumer<? super Optional<Status<S>>> listener, FailureLog problems) {
        Optional<Status<S>> found;
        try {
            found = Optional.ofNullable(worker).map(rosters::locate).map(this::status);
        } catch (UnreadableStateException e) {
            problems.log(e.name(), "skips a state that cannot be read: " + e.getMessage());
            return;
        }
        listener.accept(found);
    }

    /** Returns the worker with its encoded state, or null if there is none. */
    @Nullable
    WorkerSnapshot snapshot(String name) {
        return rosters.lookUp(WorkerName.withSpaces(name)).worker();
    }

    Optional<Ended<S>> findEnded(String name) {
        return snapshot(name) != null
                ? Optional.empty()
                : lastEnd(WorkerName.withSpaces(name))
                        // A full save ends the rows of missing workers, and knows neither their cause nor their last
                        // state
                        .filter(end -> end.cause() != null)
                        .map(this::ended);
    }

    /** Finds the end of a worker that is absent. Asks the roster first, because ends move from there to the store. */
    Optional<WorkerSnapshot> lastEnd(String name) {
        long since = clock.millis() - kind.settings().keepEnded().toMillis();
        return rosters.query(Set.of(rosters.key(name)), new WorkerCommand.FindRecentlyEnded(name)).values().stream()
                .flatMap(slice -> slice.workers().stream())
                .filter(ended -> ended.name().equals(name) && ended.endedAt() >= since)
                .reduce((earlier, later) -> later)
                .or(() -> store.findEnded(name, since));
    }

    private Ended<S> ended(WorkerSnapshot worker) {
        WorkerEntry.Failure failure = WorkerEntry.of(worker).failure();
        return new Ended<>(
                worker.name(),
                kind.read(worker).state(),
                Instant.ofEpochMilli(worker.endedAt()),
                worker.cause() != Tombstone.Cause.FALLEN,
                failure == null ? null : failure.message());
    }

    Stream<Status<S>> stream() {
        AtomicLong unreadable = new AtomicLong();
        return rosters.workers().map(rosters::locate).flatMap(worker -> {
            try {
                return Stream.of(status(worker));
            } catch (UnreadableStateException e) {
                logSkipped(e, unreadable.incrementAndGet());
                return Stream.empty();
            }
        });
    }

    private Status<S> status(LocatedWorker located) {
        WorkerSnapshot worker = located.worker();
        WorkerEntry entry = WorkerEntry.of(worker);
        return new Status<>(
                worker.name(),
                kind.read(worker).state(),
                located.instance(),
                worker.nextTurnAt() == Roster.NEVER ? null : Instant.ofEpochMilli(worker.nextTurnAt()),
                entry.paused(),
                lastFailure(entry));
    }

    static @Nullable String lastFailure(WorkerEntry entry) {
        return entry.failure() == null || !entry.isFailing()
                ? null
                : entry.failure().message();
    }

    private void logSkipped(UnreadableStateException failure, long count) {
        if (count <= LOGGED_UNREADABLE) {
            log.warn("A stream skips {}; Workers.put replaces the state", failure.getMessage());
        } else if (count == LOGGED_UNREADABLE + 1) {
            log.warn("A stream skips more workers of {} whose states cannot be read; they are not logged", kind.name());
        }
    }
}
