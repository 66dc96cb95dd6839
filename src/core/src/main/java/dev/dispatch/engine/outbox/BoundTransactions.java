package dev.dispatch.engine.outbox;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.ResourceHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** Reads the state of the transactions that Spring has bound to this thread. By reflection: Spring protects it, and JPA may be absent. */
final class BoundTransactions {
    private BoundTransactions() {}

    /** Whether a transaction manager has begun a transaction on the holder of a connection or an entity manager. */
    static boolean hasBegun(Object holder) {
        return (Boolean) call(holder, "isTransactionActive");
    }

    /** Whether JPA has ended the transaction of a connection. Hibernate calls its post-commit listeners before Spring learns of that. */
    static boolean isEndedByJpa(ConnectionHolder connection) {
        if (hasBegun(connection)) {
            return false; // by a manager for JDBC
        }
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
