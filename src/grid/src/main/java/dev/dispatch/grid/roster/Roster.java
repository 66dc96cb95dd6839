package dev.dispatch.grid.roster;

import dev.dispatch.grid.roster.RosterSnapshot.TombstoneColumns;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The workers of one kind in one partition, which are replicated and moved together. A subclass says how they take
 * turns.
 *
 * <p>Besides its workers, a roster keeps its {@link ProcessedCommands} to deduplicate retries, and {@link Tombstones}
 * for merges. Its <em>home</em> is the member that takes its turns. The owner of the partition becomes the home when it
 * first asks for due turns.
 *
 * <p>Every change is a deterministic function of the roster and the arguments, so replicas that replay the same changes
 * are equal. Not thread-safe: a roster is confined to its partition thread.
 */
public abstract class Roster {
    /** The deadline of something that is never due. */
    public static final long NEVER = Long.MAX_VALUE;

    private final WorkerColumns workers;

    private final Tombstones tombstones;
    private final ProcessedCommands processed = new ProcessedCommands();

    /**
     * A part of a query's result.
     *
     * @param matching number of matching workers in the roster
     * @param skipped number of those that do not come after {@link WorkerSearch#after}
     * @param workers the requested workers, in order
     */
    public record Slice(int matching, int skipped, List<WorkerSnapshot> workers) {

        /** The number of workers that could have been requested. */
        public int available() {
            return matching - skipped;
        }
    }

    protected Roster(WorkerColumns workers, Tombstones tombstones) {
        this.workers = workers;
        this.tombstones = tombstones;
    }

    public final ProcessedCommands processedCommands() {
        return processed;
    }

    public int size() {
        return workers.size();
    }

    /**
     * Adds a worker from the store. It must be the latest worker of its name. Ended workers must be added in the order
     * of their ends.
     */
    public void restore(WorkerSnapshot worker) {
        if (worker.isAlive()) {
            workers.add(worker);
        } else {
            addTombstone(worker);
        }
    }

    protected void addTombstone(WorkerSnapshot ended) {
        tombstones.add(ended);
    }

    /** The names of all living workers. */
    public List<String> names() {
        return Arrays.asList(Arrays.copyOf(workers.name, workers.size()));
    }

    /** All living workers as the store keeps them. */
    public List<WorkerSnapshot> living() {
        return IntStream.range(0, workers.size()).mapToObj(workers::asStored).toList();
    }

    /** A living worker as the store keeps it; null if there is none. */
    public final @Nullable WorkerSnapshot findAsStored(String name) {
        int slot = workers.find(name);
        return slot == NameIndex.ABSENT ? null : workers.asStored(slot);
    }

    /** Whether this member is the home, and learns of due turns without asking again. */
    public abstract boolean isServedBy(UUID member);

    public @Nullable WorkerSnapshot find(String name) {
        int slot = workers.find(name);
        return slot == NameIndex.ABSENT ? null : workers.snapshot(slot);
    }

    public WorkerLookupResult lookUp(String name) {
        WorkerSnapshot worker = find(name);
        return new WorkerLookupResult(worker, worker == null ? tombstones.find(name) : null, List.of());
    }

    /** Estimates the heap for the tombstones and the processed commands. */
    public final long bookkeepingBytes() {
        return processed.bytes() + tombstones.bytes();
    }

    /**
     * Enlists the workers whose names are free, and returns their number. Idempotent for each command id.
     *
     * @param newWorker creates a worker from its name and its time of enlistment
     */
    public final int enlistAbsent(
            UUID command, Collection<String> names, long now, BiFunction<String, Long, WorkerSnapshot> newWorker) {
        onCommand(now);
        Integer answer = processed.answerTo(command);
        if (answer != null) {
            return answer;
        }
        tombstones.expire(now);
        int enlisted = 0;
        for (String name : names) {
            enlisted += enlistIfAbsent(name, now, newWorker) ? 1 : 0;
        }
        return processed.record(command, enlisted);
    }

    /** Enlists one worker, and returns false if the name is taken. See {@link #enlistAbsent}. */
    public final boolean enlistIfAbsent(String name, long now, BiFunction<String, Long, WorkerSnapshot> newWorker) {
        if (workers.find(name) != NameIndex.ABSENT) {
            return false;
        }
        // Later than the last worker of this name, whose tombstone would otherwise apply to the new worker
        long at = Math.max(now, 1 + tombstones.lastEnlistedAt(name));
        workers.add(newWorker.apply(name, at));
        recordEnlistment(name);
        return true;
    }

    public WorkerSelection.Count count(WorkerSelection selection) {
        return selection.slots(workers).stream()
                .map(slot -> new WorkerSelection.Count(1, workers.enlistedAt[slot]))
                .reduce(WorkerSelection.Count.NONE, WorkerSelection.Count::plus);
    }

    public List<String> selectedNames(WorkerSelection selection) {
        return selection.slots(workers).stream().map(slot -> workers.name[slot]).toList();
    }

    /** Removes the selected workers, and returns how many. A repeated command changes nothing and returns the same. */
    public int terminate(UUID command, WorkerSelection selection, long now) {
        onCommand(now);
        Integer answer = processed.answerTo(command);
        if (answer != null) {
            return answer;
        }
        List<Integer> slots = selection.slots(workers);
        for (int slot : slots) {
            terminateSlot(slot, now);
        }
        // afterwards, because an empty roster may get no other command that would drop what is over the limit
        tombstones.expire(now);
        return processed.record(command, slots.size());
    }

    protected void terminateSlot(int slot, long now) {
        end(slot, Tombstone.Cause.TERMINATED, Math.max(now, workers.enlistedAt[slot]));
    }

    /** Replaces a worker by its tombstone. The worker of the last slot moves into the free one. */
    public final void end(int slot, Tombstone.Cause cause, long at) {
        WorkerSnapshot ended = workers.asStored(slot).ended(cause, at);
        recordEnd(ended);
        addTombstone(ended);
        workers.remove(slot);
    }

    /** Records a new worker for the store. */
    protected abstract void recordEnlistment(String name);

    /** Records the end of a worker for the store, just before the worker is removed. */
    protected abstract void recordEnd(WorkerSnapshot ended);

    /** Drops the tombstones and processed commands that have expired. */
    public final void expire(long now) {
        tombstones.expire(now);
        onCommand(now);
        processed.expire();
    }

    /** Takes the time in a command, which is the time of the cluster unless a subclass says otherwise. */
    protected void onCommand(long now) {
        processed.setTime(now);
    }

    /**
     * When the next turn is due, in epoch milliseconds. An empty roster is due when it has expired tombstones or
     * commands to drop, or else {@link #NEVER}.
     */
    public long nextDueAt() {
        long next = workers.size() > 0 ? NEVER : Math.min(tombstones.nextExpiry(), processed.lastExpiry());
        for (int slot = 0; slot < workers.size(); slot++) {
            next = Math.min(next, workers.nextTurnAt[slot]);
        }
        return next;
    }

    /** The first workers of a query. */
    public Slice select(WorkerSearch query, int limit) {
        return new RosterSearch(workers, query).first(limit);
    }

    /** About every {@code step}-th worker of a query. Counts only a part of the workers. */
    public Slice sample(WorkerSearch query, int step) {
        return new RosterSearch(workers, query).sample(step);
    }

    /**
     * Merges the two sides of a split brain into a new roster. A worker that has ended on either side is gone. Of two
     * different workers with one name, the one that enlisted later wins. Of two states of one worker, the later state
     * wins.
     *
     * <p>Commutative, associative and idempotent, because each part takes the maximum of a total order.
     */
    @SuppressWarnings("unchecked") // mergedWith keeps the class
    public static <R extends Roster> R merge(R a, R b) {
        return (R) a.mergedWith(b);
    }

    /** Returns a new roster of the same class, filled by {@link #mergeSides}. */
    protected abstract Roster mergedWith(Roster other);

    /** False while the store has yet to confirm the load. Commands and queries then have no answer. */
    public boolean isLoaded() {
        return true;
    }

    /** Fills this empty roster from the two sides of a split; see {@link #merge}. */
    protected final void mergeSides(Roster a, Roster b) {

        for (Roster side : List.of(a, b)) {
            tombstones.addAll(side.tombstones);
            processed.addAll(side.processed.rows().stream());
        }

        addLiving(a);
        addLiving(b);
    }

    private void addLiving(Roster side) {
        for (int from = 0; from < side.workers.size(); from++) {
            String name = side.workers.name[from];
            boolean gone = side.workers.enlistedAt[from] <= tombstones.lastEnlistedAt(name);
            int slot = workers.find(name);
            if (!gone && slot == NameIndex.ABSENT) {
                workers.add(side.workers, from);
            } else if (!gone) {
                workers.merge(slot, side.workers, from);
            }
        }
    }

    public RosterSnapshot snapshot() {
        int size = workers.size();
        List<PackedTable.Row> answers = processed.rows();
        return new RosterSnapshot(
                Arrays.copyOf(workers.name, size),
                Arrays.copyOf(workers.turns, size),
                Arrays.copyOf(workers.nextTurnAt, size),
                Arrays.copyOf(workers.enlistedAt, size),
                tombstoneColumns(Tombstone.Cause.TERMINATED),
                answers.stream().map(row -> new UUID(row.high(), row.low())).toList(),
                answers.stream().mapToLong(PackedTable.Row::at).toArray(),
                answers.stream().mapToInt(row -> (int) row.value()).toArray());
    }

    protected final TombstoneColumns tombstoneColumns(Tombstone.Cause cause) {
        return tombstones.table(cause).columns();
    }

    /** Fills a new roster from a snapshot, whose arrays become part of the roster. */
    protected final void load(RosterSnapshot snapshot) {

        workers.load(snapshot);
        load(Tombstone.Cause.TERMINATED, snapshot.terminated());
        processed.load(snapshot.commands(), snapshot.commandsAt(), snapshot.answers());
    }

    protected final void load(Tombstone.Cause cause, TombstoneColumns columns) {
        tombstones.table(cause).load(columns);
    }
}
