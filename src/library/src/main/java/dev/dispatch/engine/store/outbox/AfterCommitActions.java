package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.store.outbox.CurrentTransaction.Action;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Collects the actions of one transaction, and runs them when it has committed. It follows savepoints and suspensions. */
final class AfterCommitActions implements TransactionSynchronization {

    private final Set<Action> actions = new LinkedHashSet<>();

    /** The number of actions at each savepoint. */
    private final Map<Object, Integer> savepoints = new HashMap<>();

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

    void add(Action action) {
        actions.add(action);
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
        actions.stream().skip(savepoints.getOrDefault(savepoint, 0)).toList().forEach(actions::remove);
    }

    @Override
    public void beforeCompletion() {
        suspend();
        hasSeenCommitBegin = true;
    }

    /**
     * JPA flushes during the commit. If the callback of an entity has registered this object then, it has missed {@link
     * #beforeCompletion}, but is still in time. An object that is registered after the commit misses this call too, and is late.
     */
    @Override
    public void afterCommit() {
        beforeCompletion();
    }

    @Override
    public void afterCompletion(int status) {
        suspend();
        if (status == STATUS_COMMITTED) {
            actions.forEach(action -> action.run(!hasSeenCommitBegin));
        }
    }
}
