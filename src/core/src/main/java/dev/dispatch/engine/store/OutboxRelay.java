package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.ApplyOutbox;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.Results;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.WorkerLookup;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rows of the outbox to the rosters of this instance, for each name in the order of their ids. Ids are not in the order of
 * commits, so it always reads from the beginning; a save deletes the rows. A {@link StoreLoop} calls it. Not thread-safe.
 */
public final class OutboxRelay {

    static final int PAGE = 500;

    /** The first step of the loop after this time finds rows whose process has ended between the commit and the wake-up call. */
    private static final long POLL_MILLIS = 1_000;

    /** How soon a row is tried again whose worker was busy. */
    private static final long RETRY_MILLIS = 200;

    /** A short turn has ended by then, so one save has the row and the turn. */
    private static final long SAVE_MILLIS = 20;

    /** Below the number of parameters that all databases accept. */
    private static final int MAX_SKIPPED = 20_000;

    /** What the relay needs of a kind. */
    public interface Kind {

        Rosters rosters();

        /** Whether this instance may change rosters now. */
        boolean isWritable();

        /** See {@link Mandate#term}. */
        long term();

        /** The command that gives a worker the state of a row. */
        WorkerCommand.UpdateWorker replacement(WorkerSnapshot worker, Result row);
    }

    private record Name(RosterId roster, String worker) {}

    private final Database database;
    private final Map<String, Kind> kinds;
    private final InstantSource clock;

    /** Names whose rows wait. They are left out while pages are full, as they could fill each page. */
    private final Set<String> skipped = new HashSet<>();

    private long skippedAt;
    private long polledAt;
    private boolean hasRest;

    public OutboxRelay(Database database, Map<String, Kind> kinds, InstantSource clock) {
        this.database = database;
        this.kinds = kinds;
        this.clock = clock;
    }

    /** Whether to look for rows although no commit has asked for it. */
    boolean isDue() {
        return hasRest || Math.abs(clock.millis() - polledAt) >= POLL_MILLIS;
    }

    /**
     * Applies a page of rows, and returns the longest pause until the next step of the loop, in milliseconds.
     *
     * @param loaded what the rosters of this instance have reported since the last save
     */
    long apply(Map<RosterId, UnsavedChanges> loaded) {
        polledAt = clock.millis();
        hasRest = true;
        Set<RosterId> writable = new HashSet<>(loaded.keySet());
        Map<String, Long> terms = new HashMap<>();
        kinds.forEach((name, kind) -> terms.put(name, kind.term()));
        // After a merge, the rest of a page would reach the copy of another side, which lacks the rows before
        Predicate<RosterId> mayChange = id -> kind(id).isWritable() && kind(id).term() == termOf(id, terms);
        writable.removeIf(mayChange.negate());
        if (skipped.size() > MAX_SKIPPED || Math.abs(polledAt - skippedAt) >= POLL_MILLIS / 2) {
            skipped.clear();
        }
        List<Outbox.Committed> page = writable.isEmpty() ? List.of() : Outbox.first(database, writable, skipped, PAGE);
        Map<Name, Queue<Outbox.Committed>> rows = new LinkedHashMap<>();
        page.forEach(each -> rows.computeIfAbsent(
                        new Name(each.row().roster(), each.row().worker().name()), name -> new ArrayDeque<>())
                .add(each));
        int names = rows.size();
        Set<String> waiting = new HashSet<>();
        while (!rows.isEmpty()) {
            rows.keySet().stream()
                    .filter(name -> !writable.contains(name.roster()) || !mayChange.test(name.roster()))
                    .toList()
                    .forEach(name -> {
                        rows.remove(name);
                        waiting.add(name.worker());
                    });
            applyFirst(rows, loaded, terms, waiting);
        }
        skippedAt = skipped.isEmpty() ? clock.millis() : skippedAt;
        skipped.addAll(waiting);
        hasRest = page.size() == PAGE || !skipped.isEmpty();
        if (page.size() == PAGE) {
            return 0;
        }
        skipped.clear();
        return waiting.size() < names ? SAVE_MILLIS : hasRest ? RETRY_MILLIS : POLL_MILLIS;
    }

    /** Applies and removes the first row of each name. If that row must wait, it removes all rows of the name. */
    private void applyFirst(
            Map<Name, Queue<Outbox.Committed>> rows,
            Map<RosterId, UnsavedChanges> loaded,
            Map<String, Long> terms,
            Set<String> waiting) {
        Map<Name, WorkerLookup> present = findReplaced(rows);
        long now = clock.millis();
        Map<RosterId, List<ApplyOutbox.Change>> changes = new TreeMap<>();
        rows.forEach((name, queue) -> {
            WorkerSnapshot worker =
                    present.getOrDefault(name, WorkerLookup.UNKNOWN).worker();
            changes.computeIfAbsent(name.roster(), id -> new ArrayList<>()).add(change(queue.remove(), worker, now));
        });
        Map<RosterId, long @Nullable []> answers = StoredRosters.askAll(
                changes,
                (id, some) -> kind(id).rosters()
                        .submit(
                                id.key(),
                                WorkerCommand.InTerm.of(
                                        termOf(id, terms),
                                        new ApplyOutbox(
                                                Objects.requireNonNull(loaded.get(id))
                                                        .from(),
                                                some,
                                                now))));
        changes.forEach((id, some) -> {
            long[] refused = answers.get(id); // null if the roster has lost all its copies
            for (ApplyOutbox.Change change : some) {
                if (refused == null
                        || LongStream.of(refused)
                                .anyMatch(row -> row == change.row().id())) {
                    rows.remove(new Name(id, change.row().name()));
                    waiting.add(change.row().name());
                }
            }
        });
        rows.values().removeIf(Queue::isEmpty);
    }

    /** Reads the workers whose next row is a put: their deadline depends on the one that they have. */
    private Map<Name, WorkerLookup> findReplaced(Map<Name, Queue<Outbox.Committed>> rows) {
        Map<Name, Queue<Outbox.Committed>> puts = new LinkedHashMap<>(rows);
        puts.values().removeIf(queue -> queue.element().row().operation() != OutboxRow.Operation.PUT);
        return StoredRosters.askAll(
                puts,
                (name, unused) -> kind(name.roster())
                        .rosters()
                        .submit(name.roster().key(), new RosterQuery.FindWorker(name.worker()))
                        .thenApply(found -> Objects.requireNonNullElse(found, WorkerLookup.UNKNOWN)));
    }

    private ApplyOutbox.Change change(Outbox.Committed committed, @Nullable WorkerSnapshot replaced, long now) {
        OutboxRow row = committed.row();
        UUID id = UUID.randomUUID();
        WorkerSelection named = WorkerSelection.named(List.of(row.worker().name()));
        RosterCommand<Integer> command = switch (row.operation()) {
            case ENLIST, PUT ->
                replaced != null
                        ? kind(row.roster()).replacement(replaced, row.worker())
                        : new WorkerCommand.EnlistWorkers(id, Results.of(List.of(row.worker())), committed.enlistAt());
            case RUN -> new WorkerCommand.SteerWorkers(id, named, WorkerRoster.Steering.RUN, now);
            case TERMINATE -> new RosterCommand.Terminate(id, named, now);
        };
        int put = replaced == null ? 1 : WorkerRoster.Update.MADE.ordinal();
        return new ApplyOutbox.Change(
                row.receipt(),
                command,
                row.operation() == OutboxRow.Operation.PUT ? put : ApplyOutbox.ANY,
                committed.isFollowed());
    }

    private static long termOf(RosterId roster, Map<String, Long> terms) {
        return Objects.requireNonNull(terms.get(roster.kind()));
    }

    private Kind kind(RosterId roster) {
        return Objects.requireNonNull(kinds.get(roster.kind()));
    }
}
