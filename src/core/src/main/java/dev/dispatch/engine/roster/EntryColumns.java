package dev.dispatch.engine.roster;

import dev.dispatch.engine.history.Activity;
import dev.dispatch.engine.history.FailureGroup;
import dev.dispatch.engine.history.History;
import dev.dispatch.engine.history.Survey;
import dev.dispatch.engine.table.DeadlineIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The columns of a {@link WorkerRoster}, with an index of deadlines. A worker that only sleeps has no object but its name and state. */
final class EntryColumns extends WorkerColumns {
    private static final int VERSION = 0;
    private static final int LAST_DUE_AT = 1;
    private static final int SCHEDULE = 2;
    private static final int PLANNED_AT = 3;
    private static final int AT_AND_COUNT = 4;
    private static final int TOOK_AND_EDIT = 5;
    private static final int WIDTH = 6;

    /** A roster has so many workers if its kind has some 10,000. */
    private static final int MAX_DETAILED = 200;

    private static final int MAX_EARLIER_LINES = 2_000;

    private static final int SHARED_PASTS = 16;

    /**
     * The history of workers, which most of them share. An object for each turn would make turns a third dearer: it outlives
     * collections of garbage.
     *
     * @param history its first line lacks the numbers of each worker, which are in the columns
     */
    private record Past(@Nullable History history) {
        boolean fits(WorkerEntry entry) {
            History line = entry.history();
            if (line == null || history == null) {
                return line == null && history == null;
            }
            return line.isLike(history) && Math.abs(line.at() - history.at()) < Integer.MAX_VALUE;
        }

        /** The numbers of a history that fits. */
        long atAndCount(@Nullable History line) {
            return line == null || history == null ? 0 : pack((int) (line.at() - history.at()), line.count());
        }

        @Nullable
        History history(long atAndCount, int tookMillis) {
            return history == null ? null : history.with(history.at() + high(atAndCount), tookMillis, (int) atAndCount);
        }

        int earlierLines() {
            return history == null ? 0 : History.length(history.earlier());
        }
    }

    final DeadlineIndex deadlines = new DeadlineIndex(this::dueAt);

    /** The slots whose last change is not listed for the store. */
    final BitSet unlisted = new BitSet();

    private final LongConsumer onDeadline;
    private final BitSet running = new BitSet();
    private long[] numbers = {};
    private byte[][] states = {};
    private @Nullable Past[] pasts = {};

    /** A cache, by a hash of the host. */
    private final @Nullable Past[] shared = new Past[SHARED_PASTS];

    /** The lines of all histories together, besides the first of each. */
    private int earlierLines;

    /** The entries of workers that run, are held or paused, or have failed. */
    private @Nullable WorkerEntry[] eventful = {};

    /** {@code onDeadline} gets the new deadline of each worker that is added or changed. */
    EntryColumns(LongConsumer onDeadline) {
        super(WorkerEntry.SORT_KEYS);
        this.onDeadline = onDeadline;
    }

    WorkerEntry entry(int slot) {
        WorkerEntry whole = eventful[slot];
        if (whole != null) {
            return whole;
        }
        int row = slot * WIDTH;
        int tookMillis = high(numbers[row + TOOK_AND_EDIT]);
        Past past = Objects.requireNonNull(pasts[slot]);
        return new WorkerEntry(
                states[slot],
                numbers[row + VERSION],
                numbers[row + LAST_DUE_AT],
                tookMillis,
                Holds.NONE,
                ManualRuns.NONE,
                false,
                0,
                null,
                null,
                numbers[row + SCHEDULE],
                numbers[row + PLANNED_AT],
                (int) numbers[row + TOOK_AND_EDIT],
                past.history(numbers[row + AT_AND_COUNT], tookMillis));
    }

    /** Must also follow each change of {@link #nextTurnAt}. */
    void set(int slot, WorkerEntry entry) {
        write(slot, entry);
        deadlines.update(slot);
        onDeadline.accept(dueAt(slot));
    }

    private void write(int slot, WorkerEntry entry) {
        History history = entry.history();
        boolean sleeps = entry.attempt() == null
                && entry.failure() == null
                && entry.heldUntil() == 0
                && !entry.runs().addsTurn()
                && entry.losses() == 0
                && !entry.paused()
                && (history == null || history.tookMillis() == entry.tookMillis());
        eventful[slot] = sleeps ? null : entry;
        running.set(slot, entry.attempt() != null);
        states[slot] = entry.state();
        Past past = pasts[slot];
        if (past == null || !past.fits(entry)) {
            past = pastOf(entry);
            setPast(slot, past);
        }
        int row = slot * WIDTH;
        numbers[row + VERSION] = entry.version();
        numbers[row + LAST_DUE_AT] = entry.lastDueAt();
        numbers[row + SCHEDULE] = entry.schedule();
        numbers[row + PLANNED_AT] = entry.plannedAt();
        numbers[row + AT_AND_COUNT] = past.atAndCount(history);
        numbers[row + TOOK_AND_EDIT] = pack(entry.tookMillis(), entry.edit());
    }

    private static long pack(int high, int low) {
        return ((long) high << Integer.SIZE) | Integer.toUnsignedLong(low);
    }

    private static int high(long packed) {
        return (int) (packed >> Integer.SIZE);
    }

    private Past pastOf(WorkerEntry entry) {
        History history = entry.history();
        if (history != null && history.earlier() != null) {
            return new Past(history);
        }
        int place = Math.floorMod(Objects.hash(history == null ? "" : history.host()), SHARED_PASTS);
        Past past = shared[place];
        if (past == null || !past.fits(entry)) {
            past = new Past(history);
            shared[place] = past;
        }
        return past;
    }

    private void setPast(int slot, @Nullable Past past) {
        Past before = pasts[slot];
        earlierLines += (past == null ? 0 : past.earlierLines()) - (before == null ? 0 : before.earlierLines());
        pasts[slot] = past;
    }

    int earlierLines() {
        return earlierLines;
    }

    /** Bounds the histories of a roster to some 100 kB, besides the last lines of each worker. */
    History.Room room() {
        if (size() <= MAX_DETAILED) {
            return History.Room.ALL;
        }
        return earlierLines < MAX_EARLIER_LINES ? History.Room.FAILURES : History.Room.LITTLE;
    }

    /** All keys of a worker that only sleeps are zero. */
    @Override
    protected IntToLongFunction numbers(String key) {
        IntToLongFunction ofEntry = super.numbers(key);
        return slot -> eventful[slot] == null ? 0 : ofEntry.applyAsLong(slot);
    }

    @Override
    boolean matches(int slot, WorkerQuery.Filter filter) {
        WorkerEntry entry = eventful[slot];
        return switch (filter.condition()) {
            case OVERDUE -> dueSince(slot) < filter.now() - Activity.OVERDUE_MILLIS;
            case RUNNING -> entry != null && entry.attempt() != null;
            case PAUSED -> entry != null && entry.paused();
            case FAILING ->
                entry != null
                        && entry.failure() != null
                        && entry.isFailing()
                        && (filter.cause() == 0
                                || FailureGroup.includes(
                                        filter.cause(), entry.failure().cause()));
        };
    }

    /** Adds the turns that wait to the activity. */
    Survey survey(Activity activity, long now) {
        List<FailureGroup> failing = new ArrayList<>();
        int paused = 0;
        int overdue = 0;
        for (int slot = 0; slot < size(); slot++) {
            WorkerEntry entry = eventful[slot];
            if (entry != null && entry.failure() != null && entry.isFailing()) {
                WorkerEntry.Failure last = entry.failure();
                failing.add(new FailureGroup(last.cause(), 1, name[slot], last.message(), last.since(), last.at()));
            }
            paused += entry != null && entry.paused() ? 1 : 0;
            if (dueSince(slot) < now - Activity.OVERDUE_MILLIS) {
                overdue++;
                activity.waited(dueSince(slot), now, true);
            }
        }
        return new Survey(
                size(), paused, running.cardinality(), overdue, FailureGroup.join(failing.stream()), activity.rows());
    }

    /** See {@link WorkerEntry#dueSince}. */
    long dueSince(int slot) {
        return Math.max(dueAt(slot), numbers[slot * WIDTH + VERSION]);
    }

    /** When the next attempt may begin; {@link Roster#NEVER} if that depends on something else than time. */
    private long dueAt(int slot) {
        if (slot >= size()) {
            return Roster.NEVER;
        }
        WorkerEntry entry = eventful[slot];
        if (entry == null) {
            return nextTurnAt[slot];
        }
        return entry.attempt() != null || entry.paused() ? Roster.NEVER : Math.max(nextTurnAt[slot], entry.heldUntil());
    }

    /** The slots of the workers with an attempt. */
    int[] running() {
        return running.stream().toArray();
    }

    WorkerEntry[] entries() {
        return IntStream.range(0, size()).mapToObj(this::entry).toArray(WorkerEntry[]::new);
    }

    /** Sets the entries of all workers, after {@link #load}. */
    void loadEntries(WorkerEntry[] entries) {
        allocate(entries.length);
        for (int slot = 0; slot < entries.length; slot++) {
            write(slot, entries[slot]);
        }
        deadlines.rebuild(entries.length);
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
        unlisted.set(slot, ((EntryColumns) from).unlisted.get(fromSlot));
    }

    @Override
    protected void resizeStates(int capacity) {
        allocate(capacity);
        deadlines.rebuild(capacity);
    }

    private void allocate(int capacity) {
        numbers = Arrays.copyOf(numbers, capacity * WIDTH);
        states = Arrays.copyOf(states, capacity);
        pasts = Arrays.copyOf(pasts, capacity);
        eventful = Arrays.copyOf(eventful, capacity);
    }

    @Override
    protected void clearState(int slot) {
        states[slot] = null;
        setPast(slot, null);
        eventful[slot] = null;
        running.clear(slot);
        unlisted.clear(slot);
        deadlines.update(slot);
    }

    @Override
    protected boolean isBehind(int slot, WorkerColumns other, int otherSlot) {
        int order = WorkerEntry.ORDER.compare(entry(slot), ((EntryColumns) other).entry(otherSlot));
        return order == 0 ? nextTurnAt[slot] > other.nextTurnAt[otherSlot] : order < 0;
    }
}
