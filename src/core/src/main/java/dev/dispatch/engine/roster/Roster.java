package dev.dispatch.engine.roster;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The workers of one partition, which live and move together, with placements to fence stale beats, processed
 * commands to deduplicate retries, and tombstones for merges.
 *
 * <p>Every change is a deterministic function of the roster and the arguments, so replicas that replay the same changes are
 * equal. Not thread-safe: a roster is confined to its partition thread.
 */
public final class Roster {
    /** The deadline of a roster without workers. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final long RETRY_MILLIS = 1_000;

    final WorkerColumns workers;
    private final PlacementHistory placements = new PlacementHistory();
    final Tombstones terminated = new Tombstones(Tombstone.Cause.TERMINATED);
    private final Tombstones fallen = new Tombstones(Tombstone.Cause.FALLEN);
    final ProcessedCommands processed = new ProcessedCommands();
    private final WorkerEntries tasks;

    /** Null without a store. */
    @Nullable
    ChangeLog changes;

    /**
     * A part of a query's result.
     *
     * @param matching number of matching workers in the roster
     * @param skipped number of those that do not come after {@link WorkerQuery#after}
     * @param workers the requested workers, in order
     */
    public record Slice(int matching, int skipped, List<WorkerSnapshot> workers) {

        /** The number of workers that could have been requested. */
        public int available() {
            return matching - skipped;
        }
    }

    /**
     * The next changes of a roster that the store does not have yet. Positions count the changes of a roster.
     *
     * @param from the position of the first unsaved change
     * @param upTo the position after the last of these changes; see {@link #markSaved}
     * @param end the position after the last unsaved change
     * @param incomplete there were too many to list, or the roster was merged: all workers of the roster must be saved
     * @param overflowed there were too many to list, so the ends of workers may be missing, too
     * @param workers the changed workers, in order of their changes
     */
    public record UnsavedChanges(
            long from, long upTo, long end, boolean incomplete, boolean overflowed, List<WorkerSnapshot> workers) {
        static final UnsavedChanges NONE = new UnsavedChanges(0, 0, 0, false, false, List.of());

        /** Number of unsaved changes. */
        public long waiting() {
            return end - from;
        }
    }

    public Roster(StateType<?> states) {
        this.workers = new WorkerColumns(states);
        this.tasks = new WorkerEntries(this);
    }

    /** What only workers have whose turns run once. */
    public WorkerEntries tasks() {
        return tasks;
    }

    public int size() {
        return workers.size();
    }

    /**
     * A roster whose changes are to be saved in a store.
     *
     * @param position where positions of changes start; higher than any position of an earlier roster of the same workers
     */
    public static Roster stored(StateType<?> states, long position) {
        Roster roster = new Roster(states);
        roster.changes = new ChangeLog(position);
        return roster;
    }

    /** Adds a worker from the store, which must be the latest of its name. Those that ended first must come first. */
    public void restore(WorkerSnapshot worker) {
        if (worker.lives()) {
            workers.add(worker, epoch());
        } else {
            (worker.cause() == Tombstone.Cause.FALLEN ? fallen : terminated).add(worker);
        }
    }

    /** Takes all turns that are due at {@code until}, and then moves all deadlines by {@code shiftMillis}. */
    public void replay(long until, long shiftMillis, Kind<?> kind) {
        RosterBeat<?> beat = new RosterBeat<>(kind, changes);
        long next;
        do {
            next = beat.run(workers, fallen, until);
        } while (next <= until);
        workers.shift(shiftMillis);
    }

    /** The changes that are not saved in the store yet, at most {@code limit} of them; none without a store. */
    public UnsavedChanges unsaved(int limit) {
        return changes == null ? UnsavedChanges.NONE : changes.first(limit, this::saved);
    }

    /** The position after the last change; 0 without a store. */
    public long position() {
        return changes == null ? 0 : changes.end();
    }

    /** Whether all changes before a position are saved; false without a store. */
    public boolean isSaved(long position) {
        return changes != null && changes.isSaved(position);
    }

    /**
     * Records that the store has all changes before a position, and returns whether this was recorded. Ignored unless the roster is
     * at home where it was saved: a former home may have seen other changes at the same positions.
     *
     * @param all whether all workers of the roster were saved, and not only changed ones
     */
    public boolean markSaved(UUID home, long position, boolean all) {
        if (changes == null || !isAt(home)) {
            return false;
        }
        changes.markSaved(position, all);
        return true;
    }

    /** All living workers as the store keeps them. */
    public List<WorkerSnapshot> living() {
        return IntStream.range(0, workers.size()).mapToObj(workers::saved).toList();
    }

    private @Nullable WorkerSnapshot saved(String name) {
        int slot = workers.find(name);
        return slot == NameIndex.ABSENT ? null : workers.saved(slot);
    }

    int epoch() {
        return placements.epoch();
    }

    /** Whether this center is the home of the roster. */
    public boolean isAt(UUID center) {
        return placements.isAt(center);
    }

    /** The last placements, the latest last; empty before the first beat. */
    List<Placement> placements() {
        return placements.all();
    }

    public @Nullable WorkerSnapshot find(String name) {
        int slot = workers.find(name);
        return slot == NameIndex.ABSENT ? null : snapshot(slot);
    }

    public WorkerLookup lookUp(String name) {
        WorkerSnapshot worker = find(name);
        if (worker != null) {
            return new WorkerLookup(worker, null, placements.of(worker));
        }
        Tombstone tombstone = tombstone(name);
        return tombstone == null ? WorkerLookup.UNKNOWN : new WorkerLookup(null, tombstone, placements.of(tombstone));
    }

    private @Nullable Tombstone tombstone(String name) {
        Tombstone a = fallen.find(name);
        Tombstone b = terminated.find(name);
        return a == null || b == null ? (a == null ? b : a) : Tombstone.later(a, b);
    }

    /** Enlists workers whose name is free, and returns how many. A repeated command changes nothing and returns the same. */
    public int enlist(UUID command, List<String> names, long now, Kind<?> kind) {
        return enlist(command, names, now, (name, at) -> WorkerSnapshot.enlisted(name, at, kind));
    }

    int enlist(UUID command, Collection<String> names, long now, BiFunction<String, Long, WorkerSnapshot> newcomer) {
        Integer answer = processed.answerTo(command, now);
        if (answer != null) {
            return answer;
        }
        expireTombstones(now);
        int enlisted = 0;
        for (String name : names) {
            if (workers.find(name) == NameIndex.ABSENT) {
                // after the last namesake, whose tombstone would otherwise apply to the new worker
                long at = Math.max(now, 1 + lastGone(name));
                workers.add(newcomer.apply(name, at), epoch());
                if (changes != null) {
                    changes.add(name, null, workers.size());
                }
                enlisted++;
            }
        }
        return processed.record(command, enlisted, now);
    }

    /** Keeps the answers to these commands for as long as if they were executed now, and returns the sum of the answers. */
    public int renew(List<UUID> commands, long now) {
        return commands.stream()
                .mapToInt(command -> processed.renew(command, now))
                .sum();
    }

    public WorkerSelection.Count count(WorkerSelection selection) {
        return selection.slots(workers).stream()
                .map(slot -> new WorkerSelection.Count(1, workers.enlistedAt[slot]))
                .reduce(WorkerSelection.Count.NONE, WorkerSelection.Count::plus);
    }

    /** Removes the selected workers, and returns how many. A repeated command changes nothing and returns the same. */
    public int terminate(UUID command, WorkerSelection selection, long now) {
        Integer answer = processed.answerTo(command, now);
        if (answer != null) {
            return answer;
        }
        List<Integer> slots = selection.slots(workers);
        for (int slot : slots) {
            tasks.orphan(slot);
            terminated.end(workers, slot, Math.max(now, workers.enlistedAt[slot]), changes);
        }
        // afterwards, because an empty roster may get no beat that would drop what is over the limit
        expireTombstones(now);
        return processed.record(command, slots.size(), now);
    }

    /** Drops what has expired, and moves the roster to the center of the exchange. */
    void beginExchange(WorkerEntries.Exchange exchange, long now) {
        expireTombstones(now);
        processed.expire(now);
        if (exchange.request() != null && !isAt(exchange.here().centerId())) {
            placements.moveTo(exchange.here(), null);
        }
    }

    /**
     * When the next beat is due, in epoch milliseconds: at the next turn or, without workers, when tombstones or answers expire;
     * {@link #NEVER} if there are none.
     */
    public long nextBeatAt() {
        long next = workers.size() > 0 ? NEVER : nextExpiry();
        for (int slot = 0; slot < workers.size(); slot++) {
            if (workers.nextTurnAt[slot] < next) {
                next = Math.min(next, tasks.dueAt(slot));
            }
        }
        return next;
    }

    private long nextExpiry() {
        return Math.min(processed.lastExpiry(), Math.min(terminated.lastExpiry(), fallen.lastExpiry()));
    }

    /**
     * Takes due turns, at most one per worker; a worker with several overdue turns takes the next one in the next beat. If {@code
     * here} is another center than before, the roster moves there. Without {@code members} it does nothing then: a center gives them
     * until one of its beats is answered, and again if it finds that it is not the home.
     *
     * <p>An exception becomes part of the report, next to the turns before it: otherwise one roster would fail the beat of all. All
     * replicas stop at the same place. Due turns are retried a second later.
     *
     * @param here the center that sends the beat, and owns the roster; {@code since} is the time of the beat
     * @param members determines the reason for a move; null if the roster is expected to be at home
     */
    public TurnReport takeTurns(Placement here, @Nullable MembershipView members, Kind<?> kind) {
        RosterBeat<?> beat = new RosterBeat<>(kind, changes);
        try {
            return takeTurns(beat, here, members);
        } catch (OutOfMemoryError e) {
            throw e; // ends this member
        } catch (RuntimeException | Error e) {
            beat.fail(e);
            return beat.report(workers.size(), here.since().toEpochMilli() + RETRY_MILLIS, null);
        }
    }

    private TurnReport takeTurns(RosterBeat<?> beat, Placement here, @Nullable MembershipView members) {
        boolean moves = !placements.isAt(here.centerId());
        if (moves && !placements.isEmpty() && members == null) {
            return beat.report(workers.size(), nextBeatAt(), null);
        }
        boolean hadWorkers = workers.size() > 0;
        long now = here.since().toEpochMilli();
        expireTombstones(now);
        processed.expire(now);
        long next = beat.run(workers, fallen, now);
        Placement previous = moves ? placements.moveTo(here, members) : null;
        return beat.report(workers.size(), workers.size() > 0 ? next : nextExpiry(), hadWorkers ? previous : null);
    }

    /** The first workers of a query. */
    public Slice select(WorkerQuery query, int limit) {
        return new RosterSearch(workers, query, this::snapshot).first(limit);
    }

    /** About every {@code step}-th worker of a query. Counts only a part of the workers. */
    public Slice sample(WorkerQuery query, int step) {
        return new RosterSearch(workers, query, this::snapshot).sample(step);
    }

    /**
     * Merges the two sides of a split brain. Of two workers of one name, the one that enlisted later replaces the other. A worker that
     * ended on one side is gone; else the state with more turns wins, as the other is only behind. The epoch decides where the
     * roster lives, but nothing about workers.
     *
     * <p>Commutative, associative and idempotent, because each part takes the maximum of a total order.
     */
    public static Roster merge(Roster a, Roster b) {
        Roster merged = new Roster(a.workers.type);
        PlacementHistory latest = PlacementHistory.latest(a.placements, b.placements);
        merged.placements.load(latest.epoch(), latest.all());
        for (Roster side : List.of(a, b)) {
            merged.terminated.addAll(side.terminated);
            merged.fallen.addAll(side.fallen);
            merged.processed.addAll(side.processed);
            merged.tasks.addExchanges(side.tasks);
        }
        merged.changes = ChangeLog.merge(a.changes, b.changes);
        merged.addLiving(a);
        merged.addLiving(b);
        return merged;
    }

    private void addLiving(Roster side) {
        for (int from = 0; from < side.workers.size(); from++) {
            String name = side.workers.name[from];
            boolean gone = side.workers.enlistedAt[from] <= lastGone(name);
            int slot = workers.find(name);
            if (!gone && slot == NameIndex.ABSENT) {
                workers.add(side.workers, from);
            } else if (!gone) {
                workers.merge(slot, side.workers, from);
            }
        }
    }

    /** When the last worker of this name that is gone had enlisted, or {@link Long#MIN_VALUE}. */
    private long lastGone(String name) {
        Tombstone last = tombstone(name);
        return last == null ? Long.MIN_VALUE : last.enlistedAt();
    }

    void expireTombstones(long now) {
        terminated.expire(now);
        fallen.expire(now);
    }

    private WorkerSnapshot snapshot(int slot) {
        return workers.snapshot(slot, epoch(), placements.since().toEpochMilli());
    }

    public RosterSnapshot snapshot() {
        int size = workers.size();
        return new RosterSnapshot(
                epoch(),
                placements(),
                Arrays.copyOf(workers.name, size),
                Arrays.copyOf(workers.turns, size),
                Arrays.copyOf(workers.enlistedInEpoch, size),
                Arrays.copyOf(workers.nextTurnAt, size),
                Arrays.copyOf(workers.enlistedAt, size),
                Arrays.copyOf(workers.states, size * workers.type.width()),
                workers.ofTasks ? tasks.columns() : null,
                terminated.columns(),
                fallen.columns(),
                processed.ids(),
                processed.times(),
                processed.values(),
                changes == null ? null : changes.columns());
    }

    /**
     * Restores a roster from a snapshot, whose arrays become part of the roster.
     *
     * @param states of workers whose turns are replayed
     */
    public static Roster of(StateType<?> states, RosterSnapshot snapshot) {
        Roster roster = new Roster(snapshot.tasks() == null ? states : WorkerEntry.TYPE);
        roster.placements.load(snapshot.epoch(), snapshot.placements());
        roster.workers.load(snapshot);
        roster.terminated.load(snapshot.terminated());
        roster.fallen.load(snapshot.fallen());
        roster.processed.load(snapshot.commands(), snapshot.commandsAt(), snapshot.answers());
        if (snapshot.tasks() != null) {
            roster.tasks.load(snapshot.tasks());
        }
        roster.changes = ChangeLog.of(snapshot.changes());
        return roster;
    }
}
