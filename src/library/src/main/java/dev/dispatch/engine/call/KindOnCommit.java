package dev.dispatch.engine.call;

import dev.dispatch.engine.model.value.OutboxRow;
import dev.dispatch.engine.model.value.OutboxRow.Operation;
import dev.dispatch.engine.store.outbox.writer.CurrentTransaction;
import dev.dispatch.engine.store.outbox.writer.OutboxWriter;
import dev.dispatch.worker.Workers;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link Workers#onCommit}. It writes each change to the outbox in the transaction of the caller.
 * If that transaction cannot reach an outbox, a callback applies the change after the commit. Thread-safe.
 */
final class KindOnCommit<S> extends DeferredChanges<S> {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final AtomicBoolean hasWarnedOfCallback = new AtomicBoolean();
    private volatile boolean expectsReactiveTransactions;

    KindOnCommit(KindWorkers<S> workers) {
        super(workers);
    }

    void expectReactiveTransactions() {
        expectsReactiveTransactions = true;
    }

    @Override
    void submit(OutboxRow row, Runnable plainCall) {
        String kind = row.roster().kind();
        boolean isFollowed = CurrentTransaction.mustJoin();
        if (isFollowed || row.operation() == Operation.SEND) { // the other plain calls reserve for themselves
            reserveWorker(row);
        }
        OutboxWriter writer = workers.rosters.outbox();
        if (isFollowed && writer != null && writer.add(row)) {
            return;
        }
        workers.rosters.requireOpen();
        if (!isFollowed) {
            if (expectsReactiveTransactions && !CurrentTransaction.isCompleted()) {
                throw new IllegalStateException(
                        "onCommit() of %s has found no transaction, and cannot follow a reactive one; call the plain operation after the commit"
                                .formatted(kind));
            }
            if (writer == null || !writer.addBehindOthers(row)) {
                plainCall.run();
            }
            return;
        }
        if (row.operation() == Operation.PUT) {
            workers.updater.requireReplaceable(row.name());
        }
        if (writer != null && !hasWarnedOfCallback.getAndSet(true)) {
            log.warn(
                    "The transaction {} is not on the database of the store; a crash just after its commit loses its changes of {}",
                    CurrentTransaction.name(),
                    kind);
        }
        CurrentTransaction.afterCommit(() -> {
            try {
                plainCall.run();
            } catch (RuntimeException e) {
                // The caller would take an exception for a rollback
                log.error(
                        "A transaction has committed, but its {} of {} ({}) failed; nothing retries it",
                        row.operation(),
                        row.name(),
                        kind,
                        e);
            }
        });
    }
}
