package dev.dispatch.faults;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;

/** Injects a fault into the next commit of this process that saves workers. */
final class FaultyConnection {
    private static final Pattern SAVE = Pattern.compile("(INTO|UPDATE) \\S*dispatch_workers");

    /** Less than the time after which the database ends an idle transaction. */
    private static final Duration DELAY = Duration.ofMillis(1_500);

    private static final Queue<Injection> INJECTIONS = new ConcurrentLinkedQueue<>();
    private static final Semaphore RESUMED = new Semaphore(0);

    private final Connection connection;
    private volatile boolean isSaving;
    private volatile boolean isBroken;

    /** Whether the commit was cut off the prepared statement, so that a fault can come between them. */
    private volatile boolean owesCommit;

    enum Fault {
        /** The transaction keeps its locks, and commits after {@link FaultyConnection#resume}. */
        SUSPENDED,
        /** The database commits, and the connection breaks before the answer. */
        ANSWER_LOST,
        /** The connection breaks, and the commit reaches the database later. */
        LATE
    }

    private record Injection(Fault fault, CompletableFuture<Fault> hit) {}

    private FaultyConnection(Connection connection) {
        this.connection = connection;
    }

    static Connection of(Connection connection) {
        return new FaultyConnection(connection).proxy(Connection.class, connection);
    }

    /** Returns when a commit has met the fault. */
    static Fault inject(Fault fault) {
        Injection injection = new Injection(fault, new CompletableFuture<>());
        INJECTIONS.add(injection);
        return injection.hit().join();
    }

    static boolean resume() {
        RESUMED.release();
        return true;
    }

    private <T> T proxy(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> invoke(target, method, arguments == null ? new Object[0] : arguments)));
    }

    private @Nullable Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        if (isBroken && method.getDeclaringClass() != Object.class) {
            return switch (method.getName()) {
                case "close", "abort" -> null;
                case "isClosed" -> true;
                case "isValid" -> false;
                default -> throw broken();
            };
        }
        String sql = arguments.length > 0 && arguments[0] instanceof String text ? text : "";
        isSaving |= SAVE.matcher(sql).find();
        if (isSaving && sql.equals("COMMIT")) {
            isSaving = false;
            beforeCommit();
        } else if (isSaving && sql.endsWith(";COMMIT")) {
            isSaving = false;
            owesCommit = !INJECTIONS.isEmpty();
            arguments[0] = owesCommit ? sql.substring(0, sql.lastIndexOf(';')) : sql;
        }
        boolean commits = owesCommit && method.getName().equals("execute");
        owesCommit &= !commits;
        Object result = AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
        if (commits) {
            beforeCommit();
            try (Statement statement = connection.createStatement()) {
                statement.execute("COMMIT");
            }
        }
        return result instanceof Statement && method.getReturnType().isInterface()
                ? proxy(method.getReturnType(), result)
                : result;
    }

    private void beforeCommit() throws SQLException {
        Injection injection = INJECTIONS.poll();
        if (injection == null) {
            return;
        }
        if (injection.fault() == Fault.SUSPENDED) {
            injection.hit().complete(injection.fault());
            RESUMED.acquireUninterruptibly();
            return;
        }
        isBroken = true;
        Executor executor = injection.fault() == Fault.LATE
                ? CompletableFuture.delayedExecutor(DELAY.toMillis(), TimeUnit.MILLISECONDS)
                : Runnable::run;
        executor.execute(() -> commitAndClose(injection));
        throw broken();
    }

    private void commitAndClose(Injection injection) {
        try (connection;
                Statement statement = connection.createStatement()) {
            statement.execute("COMMIT");
            injection.hit().complete(injection.fault());
        } catch (SQLException e) {
            // On a busy machine, the database can end the idle transaction first
            LoggerFactory.getLogger(FaultyConnection.class).info("The commit failed; breaking the next one", e);
            INJECTIONS.add(injection);
        }
    }

    private static SQLException broken() {
        return new SQLException("Connection reset by a test", "08006");
    }
}
