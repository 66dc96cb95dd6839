package dev.dispatch.engine.outbox;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The transaction of Spring in this thread. An application may lack Spring's transactions. */
public final class Transactions {

    private static final boolean ARE_PRESENT = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            Transactions.class.getClassLoader());

    private Transactions() {}

    /** False in listeners after the completion, although the connection is still bound. */
    static boolean isActive() {
        return ARE_PRESENT
                && TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    public static boolean isWriting() {
        return isActive() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** For messages. */
    public static String name() {
        return Objects.requireNonNullElse(
                TransactionSynchronizationManager.getCurrentTransactionName(),
                "of " + Thread.currentThread().getName());
    }

    /** Whether there is a transaction to follow. */
    public static boolean isFollowed() {
        if (isActive() && !isWriting()) {
            throw new IllegalStateException("onCommit() needs a transaction that writes, but this one is read-only");
        }
        return isActive();
    }

    /** Runs an action after the commit, unless a rollback to a savepoint undoes it. Of equal actions, only the first runs. */
    public static void afterCommit(Action action) {
        Completion.present().add(action);
    }

    /** What follows a commit. */
    public interface Action {

        /** {@code isLate} says that the action was added after the commit, such as by another callback. */
        void run(boolean isLate);
    }

    private static final class Completion implements TransactionSynchronization {

        private final Set<Action> actions = new LinkedHashSet<>();

        /** The number of actions at each savepoint. */
        private final Map<Object, Integer> savepoints = new HashMap<>();

        private boolean isInTime;

        static Completion present() {
            if (TransactionSynchronizationManager.getResource(Completion.class) instanceof Completion bound) {
                return bound;
            }
            Completion completion = new Completion();
            TransactionSynchronizationManager.registerSynchronization(completion);
            completion.resume();
            return completion;
        }

        void add(Action action) {
            actions.add(action);
        }

        /** Before other callbacks, which may begin transactions, or look for the workers. */
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend() {
            if (!isInTime) {
                TransactionSynchronizationManager.unbindResourceIfPossible(Completion.class);
            }
        }

        @Override
        public void resume() {
            if (!isInTime) {
                TransactionSynchronizationManager.bindResource(Completion.class, this);
            }
        }

        @Override
        public void savepoint(Object savepoint) {
            savepoints.put(savepoint, actions.size());
        }

        @Override
        public void savepointRollback(Object savepoint) {
            actions.stream()
                    .skip(savepoints.getOrDefault(savepoint, 0))
                    .toList()
                    .forEach(actions::remove);
        }

        @Override
        public void beforeCompletion() {
            suspend();
            isInTime = true;
        }

        /**
         * JPA flushes during the commit, so a completion from an entity's callback has missed {@link #beforeCompletion}. One that is registered
         * after the commit misses this call, too.
         */
        @Override
        public void afterCommit() {
            beforeCompletion();
        }

        @Override
        public void afterCompletion(int status) {
            suspend();
            if (status == STATUS_COMMITTED) {
                actions.forEach(action -> action.run(!isInTime));
            }
        }
    }
}
