package dev.dispatch.engine.turn;

import dev.dispatch.engine.shard.worker.OutboxRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a worker has asked for during one attempt. Any thread may add follow-ups, such as a thread of a parallel stream.
 *
 * <p>Advice such as {@code @Retryable} can call the worker several times within one attempt. The requests of such a try
 * are undone if it fails, and the next try gets new copies of the state and the message.
 */
final class TurnRequests {
    // One poll carries all follow-ups of a turn, and one transaction saves them
    static final int MAX_FOLLOW_UPS = 10_000;
    static final int MAX_FOLLOW_UP_BYTES = 16 << 20;

    /**
     * The follow-ups of all open requests, which no shard counts yet. It is static, like the heap that it describes.
     */
    static final LongAdder BYTES_IN_PROCESS = new LongAdder();

    @Nullable
    Duration delay;

    @Nullable
    Duration retryDelay;

    @Nullable
    Duration snooze;

    boolean finishes;

    private final List<OutboxRow> followUps = new ArrayList<>();
    private final List<Argument> arguments = new ArrayList<>(2);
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
                    "afterTurn takes at most %d changes and %d MB in one turn. Make fewer changes, save your position in the state or in a table, and call turn.next(Duration.ZERO). Make the remaining changes in that next turn"
                            .formatted(MAX_FOLLOW_UPS, MAX_FOLLOW_UP_BYTES >> 20));
        }
        followUps.add(row);
        BYTES_IN_PROCESS.add(row.heapBytes());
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
            rows.forEach(row -> BYTES_IN_PROCESS.add(-row.heapBytes()));
        }
    }

    /** Notes the next argument of the worker's method, and how to read that argument again. */
    void addArgument(Object value, Supplier<?> reader) {
        arguments.add(new Argument(value, reader));
    }

    /** Replaces the arguments that a failed try has had. Returns a task that undoes the try that begins now. */
    Runnable beginTry(@Nullable Object[] given) {
        if (given.length == 1) {
            return savepoint(); // a job has neither a state nor a message
        }
        for (int i = 0; i < arguments.size(); i++) {
            given[i] = arguments.get(i).forTry(given[i]);
        }
        Runnable rollback = savepoint();
        return () -> {
            rollback.run();
            arguments.forEach(Argument::onFailedTry);
        };
    }

    /**
     * Returns a task that undoes all later requests. It keeps the {@link #retryDelay}, which is meant for a failure.
     */
    private synchronized Runnable savepoint() {
        Duration savedDelay = delay;
        Duration savedSnooze = snooze;
        boolean savedFinishes = finishes;
        int savedCount = followUps.size();
        long savedBytes = followUpBytes;
        return () -> {
            synchronized (this) {
                delay = savedDelay;
                snooze = savedSnooze;
                finishes = savedFinishes;
                List<OutboxRow> undone = followUps.subList(savedCount, followUps.size());
                release(undone);
                undone.clear();
                followUpBytes = savedBytes;
            }
        };
    }

    /** The state or the message of the attempt. */
    private static final class Argument {
        private final Supplier<?> reader;
        private final List<Object> ofFailedTries = new ArrayList<>();
        private Object present;

        Argument(Object first, Supplier<?> reader) {
            this.present = first;
            this.reader = reader;
        }

        void onFailedTry() {
            ofFailedTries.add(present);
        }

        /** Reads the value again if a failed try has had this object, because that try may have modified it. */
        @SuppressWarnings("ReferenceEquality") // only that very object can be modified
        @Nullable
        Object forTry(@Nullable Object given) {
            if (ofFailedTries.stream().noneMatch(value -> value == given)) {
                return given;
            }
            present = reader.get();
            return present;
        }
    }
}
