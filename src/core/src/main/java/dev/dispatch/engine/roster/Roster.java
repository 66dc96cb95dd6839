package dev.dispatch.engine.roster;

import dev.dispatch.engine.roster.RosterSnapshot.TombstoneColumns;
import dev.dispatch.engine.table.NameIndex;
import dev.dispatch.engine.table.PackedTable;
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
 * <p>Besides its workers, a roster keeps its {@link PlacementHistory}, its {@link ProcessedCommands} to deduplicate
 * retries, and {@link Tombstones} for merges. Its <em>home</em> is the member of its latest placement. The owner of
 * the partition becomes the home when it first asks for due turns.
 *
 * <p>Every change is a deterministic function of the roster and the arguments, so replicas that replay the same
 * changes are equal. Not thread-safe: a roster is confined to its partition thread.
 */
public abstract class Roster {
    /** The deadline of something that is never due. */
    public static final long NEVER = Long.MAX_VALUE;

    private final WorkerColumns workers;
    private final PlacementHistory placements = new PlacementHistory();
    private final Tombstones tombstones;
    private final ProcessedCommands processed = new ProcessedCommands();

    /**
     * Null unless this is the roster of a center with a store. An application's roster has a {@code SaveLog} instead.
     */
    private @Nullable WriteBehindLog changes;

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
     * @param receipts always empty; part of the released protocol
     */
    public record UnsavedChanges(
            long from,
            long upTo,
            long end,
            boolean incomplete,
            boolean overflowed,
            List<WorkerSnapshot> workers,
            List<OutboxReceipt> receipts) {
        static final UnsavedChanges NONE = new UnsavedChanges(0, 0, 0, false, false, List.of());

        public UnsavedChanges(
                long from, long upTo, long end, boolean incomplete, boolean overflowed, List<WorkerSnapshot> workers) {
            this(from, upTo, end, incomplete, overflowed, workers, List.of());
        }

        /** The same positions with other workers. */
        public UnsavedChanges with(List<WorkerSnapshot> others) {
            return new UnsavedChanges(from, upTo, end, incomplete, overflowed, others);
        }

        /** Number of unsaved changes. */
        public long waiting() {
            return end - from;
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
     * Starts to record the changes of a new roster in a {@link WriteBehindLog}.
     *
     * @param position the first position, which must be higher than any position of an earlier roster of the same
     *     workers
     */
    public void enableWriteBehind(long position) {
        changes = new WriteBehindLog(position);
    }

    /**
     * Adds a worker from the store. It must be the latest worker of its name. Ended workers must be added in the order
     * of their ends.
     */
    public void restore(WorkerSnapshot worker) {
        if (worker.isAlive()) {
            workers.add(worker, epoch());
        } else {
            addTombstone(worker);
        }
    }

    protected void addTombstone(WorkerSnapshot ended) {
        tombstones.add(ended);
    }

    /** The changes that are not saved in the store yet, at most {@code limit} of them; none without a store. */
    public UnsavedChanges unsaved(int limit) {
        return changes == null ? UnsavedChanges.NONE : changes.first(limit, this::findAsStored);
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
     * Records that the store has all changes before a position. Does nothing and returns false if {@code home} is no
     * longer the home, because a former home may have seen other changes at the same positions.
     *
     * @param all whether all workers of the roster were saved, and not only the changed ones
     */
    public boolean markSaved(UUID home, long position, boolean all) {
        if (changes == null || !isAt(home)) {
            return false;
        }
        changes.markSaved(position, all);
        return true;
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

    /** How often the roster has moved. This is not the epoch of the member list. */
    public int epoch() {
        return placements.epoch();
    }

    /** Whether this member is the home of the roster. */
    public boolean isAt(UUID member) {
        return placements.isAt(member);
    }

    /** Whether this member is the home, and needs no exchange to learn of due turns. */
    public boolean isServedBy(UUID member) {
        return isAt(member);
    }

    /** The recent placements, the oldest first; empty until the roster has a home. */
    public List<Placement> placements() {
        return placements.all();
    }

    public @Nullable WorkerSnapshot find(String name) {
        int slot = workers.find(name);
        return slot == NameIndex.ABSENT ? null : snapshot(slot);
    }

    public WorkerLookupResult lookUp(String name) {
        WorkerSnapshot worker = find(name);
        if (worker != null) {
            return new WorkerLookupResult(worker, null, placements.of(worker));
        }
        Tombstone tombstone = tombstones.find(name);
        return tombstone == null
                ? WorkerLookupResult.UNKNOWN
                : new WorkerLookupResult(null, tombstone, placements.of(tombstone));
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
        workers.add(newWorker.apply(name, at), epoch());
        recordEnlistment(name);
        return true;
    }

    /** Restarts the retention of the answers to these commands, and returns the sum of the answers. */
    public int renew(List<UUID> commands, long now) {
        onCommand(now);
        return commands.stream().mapToInt(processed::renew).sum();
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
    protected void recordEnlistment(String name) {
        if (changes != null) {
            changes.add(name, null, size());
        }
    }

    /** Records the end of a worker for the store, just before the worker is removed. */
    protected void recordEnd(WorkerSnapshot ended) {
        if (changes != null) {
            changes.add(ended.name(), ended, size());
        }
    }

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

    /** See {@link PlacementHistory#moveTo}. */
    public final @Nullable Placement moveTo(Placement here, @Nullable MembershipView members) {
        return placements.moveTo(here, members);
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
    public Slice select(WorkerQuery query, int limit) {
        return new RosterSearch(workers, query, this::snapshot).first(limit);
    }

    /** About every {@code step}-th worker of a query. Counts only a part of the workers. */
    public Slice sample(WorkerQuery query, int step) {
        return new RosterSearch(workers, query, this::snapshot).sample(step);
    }

    /**
     * Merges the two sides of a split brain into a new roster. A worker that has ended on either side is gone. Of two
     * different workers with one name, the one that enlisted later wins. Of two states of one worker, the later state
     * wins. The side that has moved more often decides only where the roster lives.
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
        PlacementHistory latest = PlacementHistory.latest(a.placements, b.placements);
        placements.load(latest.epoch(), latest.all());
        for (Roster side : List.of(a, b)) {
            tombstones.addAll(side.tombstones);
            processed.addAll(side.processed.rows().stream());
        }
        changes = WriteBehindLog.merge(a.changes, b.changes);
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

    private WorkerSnapshot snapshot(int slot) {
        return workers.snapshot(slot, epoch(), placements.since().toEpochMilli());
    }

    public RosterSnapshot snapshot() {
        int size = workers.size();
        List<PackedTable.Row> answers = processed.rows();
        return new RosterSnapshot(
                epoch(),
                placements(),
                Arrays.copyOf(workers.name, size),
                Arrays.copyOf(workers.turns, size),
                Arrays.copyOf(workers.enlistedInEpoch, size),
                Arrays.copyOf(workers.nextTurnAt, size),
                Arrays.copyOf(workers.enlistedAt, size),
                tombstoneColumns(Tombstone.Cause.TERMINATED),
                answers.stream().map(row -> new UUID(row.high(), row.low())).toList(),
                answers.stream().mapToLong(PackedTable.Row::at).toArray(),
                answers.stream().mapToInt(row -> (int) row.value()).toArray(),
                changes == null ? null : changes.columns());
    }

    protected final TombstoneColumns tombstoneColumns(Tombstone.Cause cause) {
        return tombstones.columns(cause);
    }

    /** Fills a new roster from a snapshot, whose arrays become part of the roster. */
    protected final void load(RosterSnapshot snapshot) {
        placements.load(snapshot.epoch(), snapshot.placements());
        workers.load(snapshot);
        load(Tombstone.Cause.TERMINATED, snapshot.terminated());
        processed.load(snapshot.commands(), snapshot.commandsAt(), snapshot.answers());
        changes = WriteBehindLog.of(snapshot.changes());
    }

    protected final void load(Tombstone.Cause cause, TombstoneColumns columns) {
        tombstones.load(cause, columns);
    }
}
