package dev.dispatch.engine.client;

import dev.dispatch.engine.client.CallerRules.Caller;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.store.outbox.writer.AfterCommitActions;
import dev.dispatch.engine.store.outbox.writer.OutboxWriter;
import dev.dispatch.worker.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link Workers#onCommit}. It writes each change to the outbox in the transaction of the caller.
 * Without a lasting store, a callback applies the change after the commit. Thread-safe.
 */
final class KindOnCommit<S> extends DeferredChanges<S> {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    KindOnCommit(KindWorkers<S> workers) {
        super(workers);
    }

    @Override
    void submit(OutboxRow row, Runnable plainCall) {
        boolean isSubmitted = workers.rules.apply(Operation.ON_COMMIT, caller -> {
            if (caller.defers() || row.message() != null) { // the other plain calls reserve for themselves
                reserveWorker(row);
            }
            if (!caller.defers()) {
                return addBehindOthers(row, caller);
            }
            if (caller.outbox() != null) {
                caller.outbox().add(row, caller.context());
            } else {
                addCallback(row, plainCall, caller);
            }
            return true;
        });
        if (!isSubmitted) {
            plainCall.run();
        }
    }

    /** Without a transaction, a change needs the outbox only if it would overtake a row there. */
    private boolean addBehindOthers(OutboxRow row, Caller caller) {
        workers.shards.requireOpen();
        KindConnection.Setup setup = workers.shards.setup();
        OutboxWriter outbox = setup.outbox();
        return outbox != null
                && outbox.addBehindOthers(row, caller.context(), setup.callers().holdsConnection());
    }

    private void addCallback(OutboxRow row, Runnable plainCall, Caller caller) {
        workers.shards.requireOpen();
        if (row.operation() == OutboxRow.Operation.PUT) {
            workers.updater.requireReplaceable(row.name());
        }
        AfterCommitActions.of(caller.context()).add(row, isPausedNext -> {
            try {
                // A new worker would take a turn between two plain calls
                NewWorker paused = isPausedNext && row.message() == null ? row.worker() : null;
                if (paused == null || !workers.enlistPaused(paused)) {
                    plainCall.run();
                }
            } catch (RuntimeException e) {
                // The caller would take an exception for a rollback
                log.error(
                        "A transaction has committed, but its {} of {} ({}) failed; nothing retries it",
                        row.operation(),
                        row.name(),
                        row.shard().kind(),
                        e);
            }
        });
    }
}
