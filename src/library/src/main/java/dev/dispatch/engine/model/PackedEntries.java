package dev.dispatch.engine.model;

import dev.dispatch.engine.model.history.History;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An array of {@link WorkerEntry} that needs little heap. Most workers only sleep until their next turn. Such a worker is packed
 * into a row of numbers, and has no entry object. With an object each, sleeping workers would need a third more heap.
 *
 * <p>A new field of the entry goes into one of two places:
 *
 * <ul>
 *   <li>If few workers have a value, let {@link #isPackable} require the default, and return the default in {@link #get}.
 *   <li>If most workers have one, add an offset below and raise {@link #WIDTH}. Write the number in {@link #set}, and read it in
 *       {@link #get}.
 * </ul>
 */
final class PackedEntries {
    // The offsets in a row. A name with AND stands for two ints in one long
    private static final int VERSION = 0;
    private static final int LAST_DUE_AT = 1;
    private static final int SCHEDULE = 2;
    private static final int PLANNED_AT = 3;
    private static final int HISTORY_TIME_AND_COUNT = 4;
    private static final int TOOK_AND_EDIT = 5;
    private static final int WIDTH = 6;

    private static final int CACHED_TEMPLATES = 16;

    /**
     * A history that many workers share. Their histories differ from it only in the time, duration and count of the latest
     * line, and these numbers are in their rows. So a turn leaves no new object behind for the garbage collector to copy.
     */
    private record HistoryTemplate(@Nullable History history) {
        boolean fits(@Nullable History other) {
            if (other == null || history == null) {
                return other == null && history == null;
            }
            return other.isLike(history) && Math.abs(other.at() - history.at()) < Integer.MAX_VALUE;
        }

        /** Packs the numbers of a history that fits this template. */
        long timeAndCount(@Nullable History other) {
            return other == null || history == null ? 0 : pack((int) (other.at() - history.at()), other.count());
        }

        @Nullable
        History fill(long timeAndCount, int tookMillis) {
            return history == null
                    ? null
                    : history.with(history.at() + high(timeAndCount), tookMillis, low(timeAndCount));
        }

        int earlierLines() {
            return history == null ? 0 : History.length(history.earlier());
        }
    }

    private long[] rows = {};
    private @Nullable HistoryTemplate[] templates = {};

    /** The state of a packed worker, or the entry of any other. One array for both halves the garbage collector's search for new objects. */
    private @Nullable Object[] contents = {};

    private final BitSet unpacked = new BitSet();

    /** Indexed by a hash of the host. */
    private final @Nullable HistoryTemplate[] templateCache = new HistoryTemplate[CACHED_TEMPLATES];

    private final EntryCounts counts = new EntryCounts();
    private int earlierLines;

    /** Whether all fields that a row lacks have the values that {@link #get} assumes. */
    private static boolean isPackable(WorkerEntry entry) {
        return entry.attempt() == null
                && entry.failure() == null
                && entry.heldUntil() == 0
                && entry.runs().equals(ManualRuns.NONE)
                && entry.crashes() == 0
                && !entry.paused()
                && (entry.history() == null || entry.history().tookMillis() == entry.tookMillis());
    }

    WorkerEntry get(int slot) {
        WorkerEntry entry = getIfUnpacked(slot);
        if (entry != null) {
            return entry;
        }
        int row = slot * WIDTH;
        int tookMillis = high(rows[row + TOOK_AND_EDIT]);
        return new WorkerEntry(
                state(slot),
                rows[row + VERSION],
                rows[row + LAST_DUE_AT],
                tookMillis,
                TurnHolds.NONE,
                ManualRuns.NONE,
                /* paused= */ false,
                /* crashes= */ 0,
                /* failure= */ null,
                /* attempt= */ null,
                rows[row + SCHEDULE],
                rows[row + PLANNED_AT],
                low(rows[row + TOOK_AND_EDIT]),
                Objects.requireNonNull(templates[slot]).fill(rows[row + HISTORY_TIME_AND_COUNT], tookMillis));
    }

    void set(int slot, WorkerEntry entry) {
        removeFromCounts(slot);
        boolean isPacked = isPackable(entry);
        contents[slot] = isPacked ? entry.state() : entry;
        unpacked.set(slot, !isPacked);
        counts.add(entry.state(), isPacked ? null : entry);
        HistoryTemplate template = templates[slot];
        if (template == null || !template.fits(entry.history())) {
            template = templateFor(entry.history());
            setTemplate(slot, template);
        }
        int row = slot * WIDTH;
        rows[row + VERSION] = entry.version();
        rows[row + LAST_DUE_AT] = entry.lastDueAt();
        rows[row + SCHEDULE] = entry.schedule();
        rows[row + PLANNED_AT] = entry.plannedAt();
        rows[row + HISTORY_TIME_AND_COUNT] = template.timeAndCount(entry.history());
        rows[row + TOOK_AND_EDIT] = pack(entry.tookMillis(), entry.edit());
    }

    @Nullable
    WorkerEntry getIfUnpacked(int slot) {
        return unpacked.get(slot) ? (WorkerEntry) contents[slot] : null;
    }

    private byte[] state(int slot) {
        WorkerEntry entry = getIfUnpacked(slot);
        return entry != null ? entry.state() : (byte[]) Objects.requireNonNull(contents[slot]);
    }

    long version(int slot) {
        return rows[slot * WIDTH + VERSION];
    }

    /** The number of lines in all histories, without the latest line of each. */
    int earlierLines() {
        return earlierLines;
    }

    EntryCounts counts() {
        return counts;
    }

    void clear(int slot) {
        removeFromCounts(slot);
        contents[slot] = null;
        unpacked.clear(slot);
        setTemplate(slot, null);
    }

    void resize(int capacity) {
        rows = Arrays.copyOf(rows, capacity * WIDTH);

        templates = Arrays.copyOf(templates, capacity);
        contents = Arrays.copyOf(contents, capacity);
    }

    private void removeFromCounts(int slot) {
        if (contents[slot] != null) {
            counts.remove(state(slot), getIfUnpacked(slot));
        }
    }

    private HistoryTemplate templateFor(@Nullable History history) {
        if (history != null && history.earlier() != null) {
            return new HistoryTemplate(history); // other workers rarely have the same earlier lines
        }
        int index = Math.floorMod(Objects.hash(history == null ? "" : history.host()), CACHED_TEMPLATES);
        HistoryTemplate template = templateCache[index];
        if (template == null || !template.fits(history)) {
            template = new HistoryTemplate(history);
            templateCache[index] = template;
        }
        return template;
    }

    private void setTemplate(int slot, @Nullable HistoryTemplate template) {
        HistoryTemplate before = templates[slot];
        earlierLines += (template == null ? 0 : template.earlierLines()) - (before == null ? 0 : before.earlierLines());
        templates[slot] = template;
    }

    private static long pack(int high, int low) {
        return ((long) high << Integer.SIZE) | Integer.toUnsignedLong(low);
    }

    private static int high(long packed) {
        return (int) (packed >> Integer.SIZE);
    }

    private static int low(long packed) {
        return (int) packed;
    }
}
