package dev.dispatch.engine.shard.memory;

import dev.dispatch.engine.shard.history.History;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An array of {@link WorkerEntry} that needs little heap. Most workers only sleep until their next turn. Such a worker
 * is packed into a {@linkplain RowCodec row}, and has no entry object.
 */
public final class PackedEntries {
    private static final int CACHED_TEMPLATES = 16;
    private static final Set<History.Outcome> ROUTINE = Set.of(History.Outcome.COMPLETED, History.Outcome.RECEIVED);

    /**
     * The row of each packed worker. A running worker keeps its stale row, so that the result of the turn can reuse the
     * array.
     */
    private byte[] @Nullable [] rows = {};

    /**
     * The entry of an unpacked worker, or the {@linkplain RowCodec#largeState large state} of a packed one. One array
     * for both saves heap.
     */
    private @Nullable Object[] objects = {};

    private final BitSet unpacked = new BitSet();

    /**
     * Histories that many workers share. A worker's own history differs from its template only in times, duration and
     * count, which are in the row.
     */
    private @Nullable History[] templates = {};

    /** Indexed by a hash of the instance. */
    private final @Nullable History[] templateCache = new History[CACHED_TEMPLATES];

    private final RowCodec codec = new RowCodec();
    private final EntryCounts counts = new EntryCounts();
    private int earlierLines;

    public WorkerEntry get(int slot) {
        WorkerEntry entry = getIfUnpacked(slot);
        return entry != null ? entry : RowCodec.unpack(row(slot), (byte[]) objects[slot], templates[slot]);
    }

    public void set(int slot, WorkerEntry entry) {
        removeFromCounts(slot);
        boolean isPacked = RowCodec.isPackable(entry);
        if (entry.attempt() == null) {
            rows[slot] = isPacked ? codec.pack(entry, rows[slot]) : null;
        }
        objects[slot] = isPacked ? RowCodec.largeState(entry) : entry;
        unpacked.set(slot, !isPacked);
        counts.add(entry.state().length, isPacked ? null : entry);
        if (!fits(templates[slot], entry.history())) {
            setTemplate(slot, templateFor(entry.history()));
        }
    }

    public @Nullable WorkerEntry getIfUnpacked(int slot) {
        return unpacked.get(slot) ? (WorkerEntry) objects[slot] : null;
    }

    private byte[] row(int slot) {
        return Objects.requireNonNull(rows[slot]);
    }

    public long version(int slot) {
        WorkerEntry entry = getIfUnpacked(slot);
        return entry != null ? entry.version() : RowCodec.version(row(slot));
    }

    /** The number of lines in all histories, without the latest line of each. */
    public int earlierLines() {
        return earlierLines;
    }

    public EntryCounts counts() {
        return counts;
    }

    public void clear(int slot) {
        removeFromCounts(slot);
        rows[slot] = null;
        objects[slot] = null;
        unpacked.clear(slot);
        setTemplate(slot, null);
    }

    public void resize(int capacity) {
        templates = Arrays.copyOf(templates, capacity);
        rows = Arrays.copyOf(rows, capacity);
        objects = Arrays.copyOf(objects, capacity);
    }

    private void removeFromCounts(int slot) {
        WorkerEntry entry = getIfUnpacked(slot);
        if (entry != null) {
            counts.remove(entry.state().length, entry);
        } else if (rows[slot] != null) {
            counts.remove(RowCodec.stateLength(row(slot)), null);
        }
    }

    private static boolean fits(@Nullable History template, @Nullable History history) {
        return template == null ? history == null : history != null && history.isLike(template);
    }

    private @Nullable History templateFor(@Nullable History history) {
        // Other workers rarely have the same earlier lines, and the text of a failure must not outlive an erasure
        if (history == null || history.earlier() != null || !ROUTINE.contains(history.outcome())) {
            return history;
        }
        int index = Math.floorMod(history.instance().hashCode(), CACHED_TEMPLATES);
        if (!fits(templateCache[index], history)) {
            templateCache[index] = history;
        }
        return templateCache[index];
    }

    private void setTemplate(int slot, @Nullable History template) {
        earlierLines += earlierLinesOf(template) - earlierLinesOf(templates[slot]);
        templates[slot] = template;
    }

    private static int earlierLinesOf(@Nullable History history) {
        return history == null ? 0 : History.length(history.earlier());
    }
}
