package dev.dispatch.engine.model;

import dev.dispatch.engine.model.history.Activity;
import dev.dispatch.engine.model.history.FailureGroup;
import dev.dispatch.engine.model.history.History;
import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.Mailboxes;
import dev.dispatch.engine.model.memory.DeadlineIndex;
import dev.dispatch.engine.model.memory.EntryCounts;
import dev.dispatch.engine.model.memory.PackedEntries;
import dev.dispatch.engine.model.memory.TextPattern;
import dev.dispatch.engine.model.value.Cutoff;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.StateField;
import dev.dispatch.grid.roster.WorkerColumns;
import dev.dispatch.grid.roster.WorkerSearch;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The workers of a {@link WorkerRoster} in memory, with indexes of their deadlines and of the running ones. The columns
 * are arrays, not those of the database. {@link WorkerEntry} says how to add a field.
 */
final class EntryColumns extends WorkerColumns {
    /** Up to this size, a roster keeps detailed histories. Its kind then has some 10,000 workers. */
    private static final int MAX_DETAILED = 200;

    private static final int MAX_EARLIER_LINES = 2_000;

    final DeadlineIndex deadlines = new DeadlineIndex(this::dueAt);

    /** The slots whose last change is not queued for the store; see {@link ChangeTracker#saveLater}. */
    final BitSet deferred = new BitSet();

    /** {@link #refresh} must follow each change of the first message of a worker. */
    final Mailboxes mailboxes = new Mailboxes();

    /**
     * By name, the trace context of the caller that has enlisted a worker. It is kept until the worker has completed a
     * turn, so that every attempt of the first turn continues the trace. Best effort: a merge and a cold start lose it.
     */
    final Map<String, String> traces = new TreeMap<>();

    private final PackedEntries entries = new PackedEntries();
    private final BitSet running = new BitSet();
    private final TurnLoopNotifier turnLoop;

    EntryColumns(TurnLoopNotifier turnLoop) {
        super(WorkerEntry.SORT_KEYS);
        this.turnLoop = turnLoop;
    }

    WorkerEntry entry(int slot) {
        return entries.get(slot);
    }

    /**
     * For scans, because it allocates nothing. Null means that the worker is waiting, has no hold, and has never
     * failed.
     */
    @Nullable
    WorkerEntry entryIfUnpacked(int slot) {
        return entries.getIfUnpacked(slot);
    }

    /**
     * Stores the entry of a new or changed worker, and {@linkplain #refresh announces} its deadline.
     * {@link #nextTurnAt} must be set before.
     */
    void set(int slot, WorkerEntry entry) {
        write(slot, entry);
        refresh(slot);
    }

    /**
     * Updates the index of deadlines, and tells the turn loop when this worker is due. Each new or changed worker
     * passes through here, so this is how an enlist wakes the loop.
     */
    void refresh(int slot) {
        deadlines.update(slot);
        turnLoop.announceDeadline(dueAt(slot));
    }

    private void write(int slot, WorkerEntry entry) {
        entries.set(slot, entry);
        running.set(slot, entry.attempt() != null);
    }

    /** Estimates the size of the {@link #deferred} states from a few of them. */
    long deferredBytes() {
        return deferred.isEmpty()
                ? 0
                : (long) (deferred.cardinality()
                        * deferred.stream()
                                .limit(16)
                                .map(slot -> entry(slot).state().length)
                                .average()
                                .orElse(0));
    }

    EntryCounts counts() {
        return entries.counts();
    }

    int earlierLines() {
        return entries.earlierLines();
    }

    /** Bounds the histories of a roster to some 100 kB, besides the last lines of each worker. */
    History.Detail historyDetail() {
        if (size() <= MAX_DETAILED) {
            return History.Detail.ALL;
        }
        return earlierLines() < MAX_EARLIER_LINES ? History.Detail.FAILURES : History.Detail.MINIMAL;
    }

    /** All sort keys of a packed worker are zero. */
    @Override
    protected IntToLongFunction sortValues(String key) {
        IntToLongFunction ofEntry = super.sortValues(key);
        return slot -> entryIfUnpacked(slot) == null ? 0 : ofEntry.applyAsLong(slot);
    }

    @Override
    protected IntPredicate matcher(WorkerSearch.Filter filter) {
        IntPredicate matcher = slot -> enlistedAt[slot] < filter.enlistedBefore() && isInCondition(slot, filter);
        if (!filter.state().isEmpty()) {
            TextPattern text = new TextPattern(filter.state());
            matcher = matcher.and(slot -> text.occursIn(entry(slot).state()));
        }
        for (StateField.Match match : filter.fields()) {
            matcher = matcher.and(slot -> match.test(entry(slot)));
        }
        return matcher;
    }

    private boolean isInCondition(int slot, WorkerSearch.Filter filter) {
        WorkerEntry entry = entryIfUnpacked(slot);
        return switch (filter.condition()) {
            case ANY -> true;
            case OVERDUE -> isOverdue(slot, filter.now());
            case RUNNING -> entry != null && entry.attempt() != null;
            case PAUSED -> entry != null && entry.paused();
            case GAVE_UP -> entry != null && entry.hasGivenUp();
            case HAS_MESSAGES -> firstMessage(slot) != null;
            case UNSCHEDULED -> nextTurnAt[slot] == Roster.NEVER;
            case FAILING ->
                entry != null
                        && entry.failure() != null
                        && entry.isFailing()
                        && (filter.cause() == 0
                                || FailureGroup.includes(
                                        filter.cause(), entry.failure().cause()));
        };
    }

    boolean isOverdue(int slot, long now) {
        long limit = now - Activity.OVERDUE_MILLIS;
        // Checks the version last, because reading a row can miss the processor's cache
        return dueAt(slot) < limit && entries.version(slot) < limit;
    }

    /** The time from which the next attempt counts as late. That is never before the worker's last change. */
    long dueSince(int slot) {
        return Math.max(dueAt(slot), entries.version(slot));
    }

    /** When the next attempt may begin; {@link Roster#NEVER} for a running or paused worker, and for an unused slot. */
    long dueAt(int slot) {
        if (slot >= size()) {
            return Roster.NEVER;
        }
        WorkerEntry entry = entryIfUnpacked(slot);
        if (entry == null) {
            return turnOrMessageAt(slot);
        }
        // Only then does WorkerLifecycle let an attempt begin
        return (entry.attempt() == null && !entry.paused())
                ? Math.max(turnOrMessageAt(slot), entry.heldUntil())
                : Roster.NEVER;
    }

    /**
     * When the scheduled turn or the first message is due, regardless of pauses and of the holds that apply to both.
     */
    long turnOrMessageAt(int slot) {
        Envelope message = firstMessage(slot);
        return message == null ? turnAt(slot) : Math.min(message.dueAt(), scheduledAt(slot, message));
    }

    /** When the scheduled turn of a worker with this first message is due. */
    long scheduledAt(int slot, Envelope message) {
        if (message.status() == Envelope.Status.CREATING) {
            return Roster.NEVER;
        }
        // A punctual message must not lose against a cutoff because only another version can read it
        boolean holdsTurn = message.isPostponed()
                && message.message().sentAt() <= nextTurnAt[slot]
                && Cutoff.isNextTurnOf(asStored(slot));
        return holdsTurn ? Math.max(turnAt(slot), message.dueAt()) : turnAt(slot);
    }

    private long turnAt(int slot) {
        WorkerEntry entry = entryIfUnpacked(slot);
        return entry == null || entry.holds().turn() == 0
                ? nextTurnAt[slot]
                : Math.max(nextTurnAt[slot], entry.holds().turn());
    }

    @Nullable
    Envelope firstMessage(int slot) {
        return mailboxes.waiting() == 0 ? null : mailboxes.first(name[slot]);
    }

    /** A view of the names whose mailboxes have a message of {@code Workers.call}. */
    Set<String> calledNames() {
        return mailboxes.calledNames();
    }

    /** The slots of the workers with an attempt. */
    int[] running() {
        int[] slots = new int[running.cardinality()];
        for (int index = 0, slot = -1; index < slots.length; index++) {
            slot = running.nextSetBit(slot + 1);
            slots[index] = slot;
        }
        return slots;
    }

    int runningCount() {
        return running.cardinality();
    }

    WorkerEntry[] entries() {
        return IntStream.range(0, size()).mapToObj(this::entry).toArray(WorkerEntry[]::new);
    }

    /** Must be called after the columns of the superclass are restored. */
    void restore(WorkerRosterSnapshot snapshot) {
        entries.resize(size());
        for (int slot = 0; slot < size(); slot++) {
            write(slot, snapshot.entries()[slot]);
        }
        deadlines.rebuild(size());
        deferred.or(BitSet.valueOf(snapshot.deferred()));
        for (int i = 0; i < snapshot.traces().length; i++) {
            traces.put(snapshot.tracedNames()[i], snapshot.traces()[i]);
        }
    }

    @Override
    protected Record state(int slot) {
        return entry(slot);
    }

    @Override
    protected void setState(int slot, Record state) {
        set(slot, (WorkerEntry) state);
    }

    @Override
    protected void copyState(WorkerColumns from, int fromSlot, int slot) {
        set(slot, ((EntryColumns) from).entry(fromSlot));
        deferred.set(slot, ((EntryColumns) from).deferred.get(fromSlot));
    }

    @Override
    protected void resizeStates(int capacity) {
        entries.resize(capacity);
        deadlines.rebuild(capacity);
    }

    @Override
    protected void clearState(int slot) {
        entries.clear(slot);
        running.clear(slot);
        deferred.clear(slot);
        deadlines.update(slot);
    }

    @Override
    protected boolean isBehind(int slot, WorkerColumns other, int otherSlot) {
        int order = WorkerEntry.MERGE_ORDER.compare(entry(slot), ((EntryColumns) other).entry(otherSlot));
        return order == 0 ? nextTurnAt[slot] > other.nextTurnAt[otherSlot] : order < 0;
    }
}
