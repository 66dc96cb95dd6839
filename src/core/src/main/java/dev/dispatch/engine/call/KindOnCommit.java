package dev.dispatch.engine.call;

import dev.dispatch.engine.outbox.CurrentTransaction;
import dev.dispatch.engine.outbox.OutboxWriter;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.application.NewWorker;
import dev.dispatch.engine.roster.application.OutboxRow;
import dev.dispatch.engine.roster.application.OutboxRow.Operation;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Workers;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link OnCommit} for one kind. It checks each change, and writes it to the outbox in the
 * transaction of the caller. If that transaction cannot reach an outbox, a callback applies the change after the
 * commit. Thread-safe.
 */
final class KindOnCommit<S> implements OnCommit<S> {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final String kind;
    private final KindWorkers<S> workers;
    private final RosterAccess rosters;
    private final InstantSource clock;

    private final AtomicBoolean hasWarnedOfCallback = new AtomicBoolean();

    private volatile @Nullable OutboxWriter outbox;

    KindOnCommit(String kind, KindWorkers<S> workers, RosterAccess rosters, InstantSource clock) {
        this.kind = kind;
        this.workers = workers;
        this.rosters = rosters;
        this.clock = clock;
    }

    void useOutbox(OutboxWriter writer) {
        outbox = writer;
    }

    @Override
    public void enlist(String name, S state) {
        submit(Operation.ENLIST, encode(name, state), () -> workers.enlist(name, state));
    }

    @Override
    public void put(String name, S state) {
        submit(Operation.PUT, encode(name, state), () -> workers.put(name, state));
    }

    @Override
    public void run(String name) {
        submit(Operation.RUN, workers.encoder.checkName(name), null, () -> workers.run(name));
    }

    @Override
    public void terminate(String name) {
        submit(Operation.TERMINATE, workers.encoder.checkName(name), null, () -> workers.terminate(name));
    }

    private NewWorker encode(String name, S state) {
        return workers.encoder.newWorker(
                name, state, clock.millis(), 0, workers.encoder.kind().trace());
    }

    private void submit(Operation operation, NewWorker worker, Runnable plainCall) {
        submit(operation, worker.name(), worker, plainCall);
    }

    private void submit(Operation operation, String name, @Nullable NewWorker worker, Runnable plainCall) {
        OutboxRow row =
                new OutboxRow(0, new RosterId(kind, rosters.key(name)), operation, clock.millis(), name, worker);
        boolean isFollowed = CurrentTransaction.mustJoin();
        if (isFollowed && worker != null) {
            workers.enlister.reserve(worker); // nothing can refuse it after the commit
        }
        OutboxWriter writer = outbox;
        if (writer != null && (isFollowed ? writer.add(row) : writer.addBehindOthers(row))) {
            return;
        }
        if (!isFollowed) {
            plainCall.run();
            return;
        }
        if (operation == Operation.PUT) {
            workers.updater.requireReplaceable(name);
        }
        if (writer != null && !hasWarnedOfCallback.getAndSet(true)) {
            log.warn(
                    "The transaction {} is not on the database of the store; a crash just after its commit loses its changes of {}",
                    CurrentTransaction.name(),
                    kind);
        }
        CurrentTransaction.afterCommit(isLate -> {
            try {
                plainCall.run();
            } catch (RuntimeException e) {
                // The caller would take an exception for a rollback
                log.error(
                        "A transaction has committed, but its {} of {} ({}) failed; nothing retries it",
                        operation,
                        name,
                        kind,
                        e);
            }
        });
    }
}
