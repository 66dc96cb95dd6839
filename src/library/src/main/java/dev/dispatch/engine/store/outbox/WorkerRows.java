package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.shard.save.OutboxReceipt;
import dev.dispatch.engine.shard.worker.OutboxRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of one worker in a page, and how far the relay has come with them. Not thread-safe. */
final class WorkerRows {

    private final List<PendingRow> rows;
    private int done;
    private boolean hasProgressed;
    private boolean hasRepeats;
    private boolean mustWait;

    /** There must be at least one row. */
    WorkerRows(List<PendingRow> rows) {
        this.rows = rows;
    }

    long firstId() {
        return rows.getFirst().receipt().id();
    }

    long bytes() {
        return rows.stream().mapToLong(PendingRow::bytes).sum();
    }

    boolean hasNext() {
        return !mustWait && done < rows.size();
    }

    /** The rows for the next command: consecutive messages, or one other row. */
    List<PendingRow> next() {
        int end = done;
        while (end < rows.size() && rows.get(end).is(OutboxRow.Operation.SEND)) {
            end++;
        }
        return rows.subList(done, Math.max(end, done + 1));
    }

    /** The row before {@link #next}; null if there is none. */
    @Nullable
    OutboxReceipt previous() {
        return done == 0 ? null : rows.get(done - 1).receipt();
    }

    /** Takes the result of the next row. */
    void record(ApplyOutbox.Result result) {
        mustWait |= result == ApplyOutbox.Result.WAITING;
        hasProgressed |= result == ApplyOutbox.Result.APPLIED;
        hasRepeats |= result == ApplyOutbox.Result.REPEATED;
        done += mustWait ? 0 : 1;
    }

    /** How many rows are applied, now or before. */
    int done() {
        return done;
    }

    /** Whether any row was applied for the first time. */
    boolean hasProgressed() {
        return hasProgressed;
    }

    /** Whether any row was applied before, so that it is read again until a save deletes it. */
    boolean hasRepeats() {
        return hasRepeats;
    }

    /** The first row that is not applied; null if there is none. */
    @Nullable
    PendingRow waiting() {
        return done < rows.size() ? rows.get(done) : null;
    }

    boolean waitsForMailbox() {
        return done < rows.size() && rows.get(done).message() != null;
    }
}
