package dev.dispatch.engine.store.outbox.writer;

import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.shard.worker.OutboxRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Collects the actions of one transaction, and runs them when it has committed. It follows savepoints and suspensions.
 */
public final class AfterCommitActions implements TransactionSynchronization {

    /** Makes a change that no outbox carries. Must not throw. */
    public interface Callback {
        /** {@code isPausedNext} says whether the transaction's next change of that worker is a pause. */
        void run(boolean isPausedNext);
    }

    private record Change(OutboxRow row, Callback callback) {}

    private final List<Change> changes = new ArrayList<>();

    /**
     * The workers for which the transaction has written rows. A savepoint removes none, because a needless wake-up call
     * does no harm.
     */
    private final Map<OutboxWriter, Set<WorkerId>> written = new HashMap<>();

    /** The number of changes at each savepoint. */
    private final Map<Object, Integer> savepoints = new HashMap<>();

    /** Whether the transaction had {@linkplain CallerContext#ENDED ended} before its first action. */
    private final boolean isLate;

    private boolean onlyEnlists = true;
    private boolean hasSeenCommitBegin;
    private boolean hasSeenCommit;

    private AfterCommitActions(boolean isLate) {
        this.isLate = isLate;
    }

    /** The actions of the active transaction of this thread. */
    public static AfterCommitActions of(CallerContext context) {
        if (TransactionSynchronizationManager.getResource(AfterCommitActions.class)
                instanceof AfterCommitActions bound) {
            return bound;
        }
        AfterCommitActions actions = new AfterCommitActions(context == CallerContext.ENDED);
        TransactionSynchronizationManager.registerSynchronization(actions);
        actions.resume();
        return actions;
    }

    /** Whether the active transaction has actions, and is known not to have ended. */
    static boolean areOfOpenTransaction() {
        return TransactionSynchronizationManager.getResource(AfterCommitActions.class)
                        instanceof AfterCommitActions bound
                && !bound.isLate;
    }

    /** Makes the change of a row after the commit, unless a rollback to a savepoint undoes it. */
    public void add(OutboxRow row, Callback callback) {
        changes.add(new Change(row, callback));
    }

    /** Wakes the owner of a row's worker after the commit. */
    void wake(OutboxWriter writer, OutboxRow row) {
        written.computeIfAbsent(writer, first -> new HashSet<>()).add(row.workerId());
        onlyEnlists &= row.operation() == OutboxRow.Operation.ENLIST;
    }

    /** Runs before other callbacks, because they may begin transactions or look for the workers. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        if (!hasSeenCommitBegin) {
            TransactionSynchronizationManager.unbindResourceIfPossible(AfterCommitActions.class);
        }
    }

    @Override
    public void resume() {
        if (!hasSeenCommitBegin) {
            TransactionSynchronizationManager.bindResource(AfterCommitActions.class, this);
        }
    }

    @Override
    public void savepoint(Object savepoint) {
        savepoints.put(savepoint, changes.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
        changes.subList(Math.min(savepoints.getOrDefault(savepoint, 0), changes.size()), changes.size())
                .clear();
    }

    @Override
    public void beforeCompletion() {
        suspend();
        hasSeenCommitBegin = true;
    }

    /**
     * JPA flushes during the commit. If the callback of an entity has registered this object then, it has missed
     * {@link #beforeCompletion}, but is still in time.
     */
    @Override
    public void afterCommit() {
        beforeCompletion();
        hasSeenCommit = true;
    }

    @Override
    public void afterCompletion(int status) {
        suspend();
        // When a method that has joined an ended transaction returns, Spring calls afterCommit, but reports no outcome
        if (status == STATUS_COMMITTED || (isLate && hasSeenCommit)) {
            if (isLate) {
                written.keySet().forEach(OutboxWriter::commitLateRows); // Spring commits nothing more
            }
            written.forEach((writer, workers) -> writer.wake(workers, onlyEnlists));
            runCallbacks();
            written.keySet().stream().findAny().ifPresent(OutboxWriter::pauseIfOverloaded);
        }
    }

    private void runCallbacks() {
        boolean[] isPausedNext = new boolean[changes.size()];
        Map<WorkerId, OutboxRow.Operation> next = new HashMap<>();
        for (int index = changes.size() - 1; index >= 0; index--) {
            OutboxRow row = changes.get(index).row();
            isPausedNext[index] = next.put(row.workerId(), row.operation()) == OutboxRow.Operation.PAUSE;
        }
        for (int index = 0; index < isPausedNext.length; index++) {
            changes.get(index).callback().run(isPausedNext[index]);
        }
    }
}
