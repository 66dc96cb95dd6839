package dev.dispatch.engine.store.outbox.writer;

import dev.dispatch.engine.model.value.OutboxRow;
import dev.dispatch.engine.model.value.WorkerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Collects the actions of one transaction, and runs them when it has committed. It follows savepoints and suspensions.
 */
final class AfterCommitActions implements TransactionSynchronization {

    private static final ThreadLocal<@Nullable Boolean> RUNNING = new ThreadLocal<>();

    private final List<Runnable> actions = new ArrayList<>();

    /**
     * The workers for which the transaction has written rows. A savepoint removes none, because a needless wake-up call
     * does no harm.
     */
    private final Map<OutboxWriter, Set<WorkerId>> written = new HashMap<>();

    /** The number of actions at each savepoint. */
    private final Map<Object, Integer> savepoints = new HashMap<>();

    private boolean onlyEnlists = true;
    private boolean hasSeenCommitBegin;

    static AfterCommitActions ofCurrentTransaction() {
        if (TransactionSynchronizationManager.getResource(AfterCommitActions.class)
                instanceof AfterCommitActions bound) {
            return bound;
        }
        AfterCommitActions completion = new AfterCommitActions();
        TransactionSynchronizationManager.registerSynchronization(completion);
        completion.resume();
        return completion;
    }

    void add(Runnable action) {
        actions.add(action);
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
        savepoints.put(savepoint, actions.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
        actions.subList(Math.min(savepoints.getOrDefault(savepoint, 0), actions.size()), actions.size())
                .clear();
    }

    @Override
    public void beforeCompletion() {
        suspend();
        hasSeenCommitBegin = true;
    }

    /**
     * JPA flushes during the commit. If the callback of an entity has registered this object then, it has missed
     * {@link #beforeCompletion}, but is still in time. An object that is registered after the commit misses this call
     * too, and is late.
     */
    @Override
    public void afterCommit() {
        beforeCompletion();
    }

    @Override
    public void afterCompletion(int status) {
        suspend();
        if (status == STATUS_COMMITTED) {
            if (!hasSeenCommitBegin) {
                // The rows come from a callback in afterCommit(), where Spring commits nothing more
                written.keySet().forEach(OutboxWriter::commitLateRows);
            }
            written.forEach((writer, workers) -> writer.wake(workers, onlyEnlists));
            runActions();
            written.keySet().stream().findAny().ifPresent(OutboxWriter::pauseIfOverloaded);
        }
    }

    private void runActions() {
        boolean isNested = areRunning();
        RUNNING.set(true);
        try {
            actions.forEach(Runnable::run);
        } finally {
            if (!isNested) {
                RUNNING.remove();
            }
        }
    }

    /** Whether this thread runs the actions of a committed transaction. */
    static boolean areRunning() {
        return RUNNING.get() != null;
    }
}
