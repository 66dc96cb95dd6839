package dev.dispatch.engine.outbox;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.application.OutboxRow;
import dev.dispatch.worker.Workers;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the rows of a kind to the outbox, and wakes the owners of their rosters after the commit. Thread-safe. */
public final class OutboxWriter {

    /** An owner that does not answer must not delay the calls to the others. */
    private static final long ANSWER_MILLIS = 50;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private record WakeAfterCommit(OutboxWriter writer, int key) implements CurrentTransaction.Action {

        @Override
        public void run(boolean isLate) {
            if (isLate) {
                log.error(
                        "onCommit() was called in afterCommit(), where Spring commits nothing more; the change is lost if the pool has auto-commit off. Use REQUIRES_NEW or a @TransactionalEventListener");
            }
            writer.wake(key);
        }
    }

    private final OutboxInserter outbox;
    private final Rosters rosters;

    /** Collects rosters while a wake-up call is under way, so that many commits share the next call. */
    private final Set<Integer> rostersToWake = new HashSet<>();

    private boolean isSending;

    public OutboxWriter(OutboxInserter outbox, Rosters rosters) {
        this.outbox = outbox;
        this.rosters = rosters;
    }

    /** Writes a row in the present transaction; returns false if that is on another database. */
    public boolean add(OutboxRow row) {
        if (!outbox.boundConnection().isInTransaction()) {
            return false;
        }
        if (outbox.boundConnection().hasTransactionEnded()) {
            outbox.addAndCommit(row);
            wake(row.roster().key());
        } else {
            outbox.add(row);
            CurrentTransaction.afterCommit(
                    new WakeAfterCommit(this, row.roster().key()));
        }
        return true;
    }

    /** See {@link OutboxInserter#addBehindOthers}. */
    public boolean addBehindOthers(OutboxRow row) {
        boolean isAdded = outbox.addBehindOthers(row);
        if (isAdded) {
            wake(row.roster().key());
        }
        return isAdded;
    }

    private void wake(int key) {
        synchronized (this) {
            rostersToWake.add(key);
            if (isSending) {
                return;
            }
            isSending = true;
        }
        sendWakeUps();
    }

    /** Best effort: each owner also polls. */
    private void sendWakeUps() {
        Set<Integer> keys;
        synchronized (this) {
            keys = Set.copyOf(rostersToWake);
            rostersToWake.clear();
            isSending = !keys.isEmpty();
        }
        if (!keys.isEmpty()) {
            var unused = rosters.submit(keys, new WakeRelay())
                    .toCompletableFuture()
                    .completeOnTimeout(Map.of(), ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                    .whenComplete((answers, failure) -> sendWakeUps());
        }
    }
}
