package dev.dispatch.engine.store.outbox.writer;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.ResourceHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Inspects the connection that Spring has bound to this thread for one data source. Only its static methods work
 * without the JDBC classes of Spring. It uses reflection, because Spring does not expose this state, and because JPA
 * may be absent.
 */
final class BoundConnection {
    private final DataSource dataSource;

    BoundConnection(DataSource dataSource) {
        this.dataSource = dataSource;
    }

    /** Whether the transaction of this thread runs on this data source. */
    boolean isInTransaction() {
        // In a transaction on another database, Spring also binds a connection to this one, which nobody commits
        return TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder
                && (!holder.isSynchronizedWithTransaction() || hasBegun(holder));
    }

    /** Whether JPA has already ended the transaction, so that nobody would commit another row. */
    boolean hasTransactionEnded() {
        return TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder
                && !hasBegun(holder)
                && isEndedByJpa();
    }

    /**
     * Whether this thread still holds the connection of a completed transaction, as in a listener after the commit.
     * False if the thread also holds a connection to another database, because then this one may belong to an outer
     * transaction that is still open.
     */
    boolean isLeftFromCompletedTransaction() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.hasResource(dataSource)
                && TransactionSynchronizationManager.getResourceMap().values().stream()
                                .filter(ConnectionHolder.class::isInstance)
                                .count()
                        == 1;
    }

    /** Whether a transaction manager has begun a transaction on the holder of a connection or an entity manager. */
    private static boolean hasBegun(Object holder) {
        return (Boolean) call(holder, "isTransactionActive");
    }

    /**
     * Whether JPA has ended the transaction of this thread. Hibernate calls its post-commit listeners before Spring
     * learns of that.
     */
    static boolean isEndedByJpa() {
        List<Object> transactions = TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(resource -> holdsEntityManager(resource) && hasBegun(resource))
                .map(holder -> call(call(holder, "getEntityManager"), "getTransaction"))
                .toList();
        return !transactions.isEmpty() && transactions.stream().noneMatch(each -> (Boolean) call(each, "isActive"));
    }

    private static boolean holdsEntityManager(Object resource) {
        return resource instanceof ResourceHolder
                && ReflectionUtils.findMethod(resource.getClass(), "getEntityManager") != null;
    }

    private static Object call(Object target, String getter) {
        Method method = Objects.requireNonNull(ReflectionUtils.findMethod(target.getClass(), getter));
        ReflectionUtils.makeAccessible(method);
        return Objects.requireNonNull(ReflectionUtils.invokeMethod(method, target));
    }
}
