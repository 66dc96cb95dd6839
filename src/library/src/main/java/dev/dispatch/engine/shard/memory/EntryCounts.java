package dev.dispatch.engine.shard.memory;

import dev.dispatch.engine.shard.common.ArrayBytes;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import org.jspecify.annotations.Nullable;

/** Running totals over the entries of a shard, so that metrics and the heap budget need no scan. */
public final class EntryCounts {

    private int failing;
    private int paused;
    private int gaveUp;
    private int withFailure;
    private long contentBytes;

    /** {@code unpacked} is null for a packed worker, which is not paused and has never failed. */
    void add(int stateLength, @Nullable WorkerEntry unpacked) {
        change(1, stateLength, unpacked);
    }

    /** Undoes {@link #add}. */
    void remove(int stateLength, @Nullable WorkerEntry unpacked) {
        change(-1, stateLength, unpacked);
    }

    private void change(int sign, int stateLength, @Nullable WorkerEntry entry) {
        contentBytes += sign * ArrayBytes.of(stateLength);
        if (entry == null) {
            return;
        }
        paused += entry.paused() ? sign : 0;
        if (entry.pendingEnlist() != null) {
            contentBytes += sign * ArrayBytes.of(entry.pendingEnlist().state().length());
        }
        if (entry.failure() != null) {
            withFailure += sign;
            contentBytes += (long) sign * entry.failure().message().length();
            failing += entry.isFailing() ? sign : 0;
            gaveUp += entry.hasGivenUp() ? sign : 0;
        }
    }

    public int failing() {
        return failing;
    }

    public int paused() {
        return paused;
    }

    public int gaveUp() {
        return gaveUp;
    }

    /** The workers that have a last failure, even if they have recovered. */
    public int withFailure() {
        return withFailure;
    }

    /** The heap for all states and all messages of failures. */
    public long contentBytes() {
        return contentBytes;
    }
}
