package dev.dispatch.engine.store.outbox.writer;

import java.util.Objects;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The Spring transaction of this thread, on any database. Also works in an application that lacks the transaction
 * classes of Spring.
 */
public final class CurrentTransaction {

    private static final boolean ARE_PRESENT = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            CurrentTransaction.class.getClassLoader());

    private CurrentTransaction() {}

    /** Whether the application has a manager of reactive transactions. No thread knows of those. Creates no bean. */
    public static boolean mayBeReactive(ListableBeanFactory application) {
        return ARE_PRESENT
                && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                                        application, ReactiveTransactionManager.class, true, false)
                                .length
                        > 0;
    }

    /** False in listeners after the completion, although the connection is still bound. */
    private static boolean isActive() {
        return ARE_PRESENT
                && TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    public static boolean isWriting() {
        return isActive() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** The name of the transaction, for messages. */
    public static String name() {
        return Objects.requireNonNullElse(
                TransactionSynchronizationManager.getCurrentTransactionName(),
                "of " + Thread.currentThread().getName());
    }

    /**
     * Whether this thread has a transaction that a call of {@code onCommit()} must join.
     *
     * @throws IllegalStateException if that transaction is read-only
     */
    public static boolean mustJoin() {
        if (isActive() && !isWriting()) {
            throw new IllegalStateException("onCommit() needs a transaction that writes, but this one is read-only");
        }
        return isActive();
    }

    /** Runs an action after the commit, unless a rollback to a savepoint undoes it. */
    public static void afterCommit(Runnable action) {
        AfterCommitActions.ofCurrentTransaction().add(action);
    }
}
