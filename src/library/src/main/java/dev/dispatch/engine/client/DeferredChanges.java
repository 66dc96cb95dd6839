package dev.dispatch.engine.client;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the changes of {@link OnCommit} at the call, and encodes each as a row. A subclass ties the rows to a commit.
 * Thread-safe.
 */
abstract class DeferredChanges<S> implements OnCommit<S> {

    final KindWorkers<S> workers;

    DeferredChanges(KindWorkers<S> workers) {
        this.workers = workers;
    }

    /** {@code plainCall} makes the change of the row at once. */
    abstract void submit(OutboxRow row, Runnable plainCall);

    @Override
    public void enlist(String name, S state) {
        submit(row(OutboxRow.Operation.ENLIST, name, encode(name, state), null), () -> workers.enlist(name, state));
    }

    @Override
    public void put(String name, S state) {
        submit(row(OutboxRow.Operation.PUT, name, encode(name, state), null), () -> workers.put(name, state));
    }

    @Override
    public void run(String name) {
        submit(row(OutboxRow.Operation.RUN, name, null, null), () -> workers.run(name));
    }

    @Override
    public void pause(String name) {
        submit(row(OutboxRow.Operation.PAUSE, name, null, null), () -> workers.pause(name));
    }

    @Override
    public void resume(String name) {
        submit(row(OutboxRow.Operation.RESUME, name, null, null), () -> workers.resume(name));
    }

    @Override
    public void terminate(String name) {
        submit(row(OutboxRow.Operation.TERMINATE, name, null, null), () -> workers.terminate(name));
    }

    @Override
    public void send(String name, WorkerMessage<S> message) {
        long now = workers.clock.millis();
        Message encoded = workers.encoder.newMessage(name, message, now, null);
        // The instance that applies the row may lack the bean, so the row carries the initial state
        NewWorker initial = workers.encoder.initialWorker(encoded.name(), now);
        workers.shards.reserve(encoded.heapBytes());
        submit(row(OutboxRow.Operation.SEND, name, initial, encoded), () -> workers.forward(encoded, initial));
    }

    /** Reserves the memory for the worker of a row, because nothing can refuse it after the commit. */
    final void reserveWorker(OutboxRow row) {
        if (row.worker() != null) {
            workers.enlistments.reserve(row.worker());
        }
    }

    private NewWorker encode(String name, S state) {
        return workers.encoder
                .check(name, state)
                .enlistedAt(workers.clock.millis(), 0, workers.shards.kind().trace());
    }

    private OutboxRow row(
            OutboxRow.Operation operation, String givenName, @Nullable NewWorker worker, @Nullable Message message) {
        String name = worker != null ? worker.name() : workers.encoder.checkName(givenName);
        ShardId shard = new ShardId(workers.shards.kind().name(), workers.shards.key(name));
        return new OutboxRow(0, shard, operation, workers.clock.millis(), name, worker, message);
    }

    /** The implementation of {@link Workers#afterTurn}. It adds each change to the result of the turn. */
    static final class AfterTurn<S> extends DeferredChanges<S> {

        private final Turn turn;

        AfterTurn(KindWorkers<S> workers, Turn turn) {
            super(workers);
            this.turn = Objects.requireNonNull(turn, "The turn is null");
        }

        @Override
        void submit(OutboxRow row, Runnable plainCall) {
            workers.rules.run(Operation.AFTER_TURN, _ -> {
                reserveWorker(row);
                CurrentTurn.addFollowUp(turn, row);
            });
        }
    }
}
