package dev.dispatch.engine.store.outbox.writer;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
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

    private static final boolean HAS_TEST_CLASSES = ClassUtils.isPresent(
            "org.springframework.test.context.transaction.TestTransaction", CurrentTransaction.class.getClassLoader());

    private static final Set<String> CALLBACKS = Set.of("invokeAfterCommit", "invokeAfterCompletion");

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

    /**
     * Whether a rollback may still undo the work of this thread. The transaction that Spring wraps around a test does
     * not count, because a test enlists its workers there.
     */
    public static boolean mayRollBack() {
        return isWriting() && !isCompleted() && !isManagedByTest();
    }

    /** Whether this thread runs a listener or a callback of a transaction that has already ended. */
    public static boolean isCompleted() {
        if (!ARE_PRESENT) {
            return false;
        }
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            return AfterCommitActions.areRunning(); // JTA may call them outside of Spring's transaction
        }
        return !isActive() || isInCallback() || BoundConnection.isEndedByJpa();
    }

    /**
     * Whether a callback after the end of a transaction is on the stack, and has begun no transaction by an annotation.
     * Spring has no state for this: in {@code afterCommit}, and in a method that joins the ended transaction, it
     * reports an active one.
     */
    private static boolean isInCallback() {
        List<String> methods = StackWalker.getInstance()
                .walk(frames -> frames.filter(
                                frame -> frame.getClassName().startsWith("org.springframework.transaction."))
                        .map(StackWalker.StackFrame::getMethodName)
                        .toList());
        List<String> inside = methods.stream()
                .takeWhile(method -> !CALLBACKS.contains(method))
                .toList();
        return inside.size() < methods.size()
                && !(inside.contains("invokeWithinTransaction")
                        && TransactionAspectSupport.currentTransactionStatus().isNewTransaction());
    }

    private static boolean isManagedByTest() {
        return HAS_TEST_CLASSES && TestTransaction.isActive();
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
