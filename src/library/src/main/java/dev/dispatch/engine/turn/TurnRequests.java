package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.protocol.HeapRegions;
import dev.dispatch.engine.model.value.OutboxRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * What a worker has asked for during one attempt. Any thread may add follow-ups, such as a thread of a parallel stream.
 */
final class TurnRequests {
    // One exchange carries all follow-ups of a turn, and one transaction saves them
    static final int MAX_FOLLOW_UPS = 10_000;
    static final int MAX_FOLLOW_UP_BYTES = 16 << 20;

    /**
     * The follow-ups of all open requests, which no roster counts yet. It is static, like the heap that it describes.
     */
    static final LongAdder BYTES_IN_PROCESS = new LongAdder();

    @Nullable
    Duration delay;

    @Nullable
    Duration retryDelay;

    boolean finishes;

    private final List<OutboxRow> followUps = new ArrayList<>();
    private long followUpBytes;
    private boolean isClosed;

    synchronized void addFollowUp(OutboxRow row) {
        if (isClosed) {
            throw new IllegalStateException("The turn has ended; afterTurn works only until its method returns");
        }
        long bytes = followUpBytes
                + (row.worker() == null ? 0 : row.worker().state().length)
                + (row.message() == null ? 0 : row.message().body().length);
        if (followUps.size() == MAX_FOLLOW_UPS || bytes > MAX_FOLLOW_UP_BYTES) {
            throw new IllegalStateException(
                    "afterTurn takes at most %d changes and %d MB in one turn. Spread the changes over several turns with turn.next"
                            .formatted(MAX_FOLLOW_UPS, MAX_FOLLOW_UP_BYTES >> 20));
        }
        followUps.add(row);
        BYTES_IN_PROCESS.add(HeapRegions.bytesOf(row));
        followUpBytes = bytes;
    }

    /** Refuses further follow-ups, and returns the present ones in their order. */
    synchronized List<OutboxRow> close() {
        release(followUps);
        isClosed = true;
        return followUps;
    }

    private void release(List<OutboxRow> rows) {
        if (!isClosed) {
            rows.forEach(row -> BYTES_IN_PROCESS.add(-HeapRegions.bytesOf(row)));
        }
    }

    /**
     * Returns a task that undoes all later requests. It keeps the {@link #retryDelay}, which is meant for a failure.
     */
    synchronized Runnable savepoint() {
        Duration savedDelay = delay;
        boolean savedFinishes = finishes;
        int savedCount = followUps.size();
        long savedBytes = followUpBytes;
        return () -> {
            synchronized (this) {
                delay = savedDelay;
                finishes = savedFinishes;
                List<OutboxRow> undone = followUps.subList(savedCount, followUps.size());
                release(undone);
                undone.clear();
                followUpBytes = savedBytes;
            }
        };
    }
}
