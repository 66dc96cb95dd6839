package dev.dispatch.engine.store.outbox.writer;

import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.store.outbox.RelayNotifier;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Writes the rows of a kind to the outbox, and wakes the owners of their workers after the commit. Thread-safe. */
public final class OutboxWriter {

    private final OutboxInserter outbox;
    private final WakeUpBatcher owners;
    private final Backpressure backpressure;

    /** {@code canSpareConnection} says whether the pool can do without the connection of the calling thread. */
    public OutboxWriter(
            OutboxInserter outbox, Shards shards, BooleanSupplier canSpareConnection, LongSupplier nanoTime) {
        this.outbox = outbox;
        this.owners = new WakeUpBatcher(new RelayNotifier(shards)::wake, shards::lagNanos, nanoTime);
        this.backpressure = new Backpressure(
                shards::starvationNanos,
                () -> !outbox.hasSingleWriter() && canSpareConnection.getAsBoolean(),
                nanoTime);
    }

    /** Whether the transaction of this thread can write to the outbox. */
    public boolean isInTransaction(CallerContext context) {
        return outbox.boundConnection().isInTransaction(context) && outbox.reachesStore();
    }

    public SqliteLock sqliteLock() {
        return new SqliteLock(outbox);
    }

    /** See {@link OutboxInserter#isRoutedToStore}. */
    public boolean isRoutedToStore() {
        return outbox.isRoutedToStore();
    }

    /** Writes a row on the connection of a thread that {@link #isInTransaction}. */
    public void add(OutboxRow row, CallerContext context) {
        if (context == CallerContext.ENDED && outbox.boundConnection().hasTransactionEnded()) {
            outbox.addAndCommit(row);
            owners.wake(Set.of(row.workerId()), row.operation() == OutboxRow.Operation.ENLIST);
        } else {
            outbox.add(row);
            AfterCommitActions.of(context).wake(this, row);
        }
    }

    void wake(Set<WorkerId> workers, boolean onlyEnlists) {
        owners.wake(workers, onlyEnlists);
    }

    /** Must follow each commit once; see {@link Backpressure}. */
    void pauseIfOverloaded() {
        long pause = backpressure.afterCommit(Thread.currentThread().threadId());
        if (pause > 0) {
            LockSupport.parkNanos(pause);
        }
    }

    void commitLateRows() {
        // The callback may be that of another manager, inside a transaction on this connection
        if (!outbox.boundConnection().belongsToOpenTransaction()) {
            outbox.commit();
        }
    }

    /** Like {@link OutboxInserter#addBehindOthers}, and wakes the owner if it has written the row. */
    public boolean addBehindOthers(OutboxRow row, CallerContext context, boolean holdsConnection) {
        boolean isAdded = outbox.addBehindOthers(row, context, holdsConnection);
        if (isAdded) {
            owners.wake(Set.of(row.workerId()), false);
        }
        return isAdded;
    }
}
