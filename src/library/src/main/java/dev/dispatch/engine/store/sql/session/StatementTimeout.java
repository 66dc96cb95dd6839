package dev.dispatch.engine.store.sql.session;

import dev.dispatch.engine.background.Alarm;
import dev.dispatch.engine.background.Daemons;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cancels a statement shortly before the network timeout closes its connection. A server does not notice a closed
 * connection while the statement waits for a lock or a synchronous standby, so each retry would leave one more session
 * behind.
 *
 * <p>The query timeout of JDBC does not serve: its caller waits for the cancel request, which hangs if the server is
 * unreachable.
 */
final class StatementTimeout {
    /** Time for the request to arrive. A pooler drops it once the connection is closed. */
    private static final int LEAD_MILLIS = 1_000;

    private static final long CHECK_MILLIS = 100;

    /** One periodic check serves all statements. A timer for each would wake a thread for each. */
    private static final Alarm NEXT_CHECK = new Alarm(StatementTimeout::cancelLate);

    /**
     * The statements that are running. A statement has timed out if the periodic check removes it before its own thread
     * does.
     */
    private static final Map<StatementTimeout, Running> RUNNING = new ConcurrentHashMap<>();

    private record Running(Statement statement, long deadlineNanos) {}

    private static final Logger log = LoggerFactory.getLogger(StatementTimeout.class);

    /** Executes a statement. */
    interface Execution {
        @Nullable
        Object run() throws Throwable;
    }

    private final Connection connection;

    /** Zero for no limit. */
    private final int millis;

    StatementTimeout(Connection connection) throws SQLException {
        int network = connection.getNetworkTimeout();
        this.connection = connection;
        this.millis = network - Math.min(LEAD_MILLIS, network / 2);
    }

    /**
     * After the timeout, this throws whatever the server answers: PostgreSQL reports success for a commit that no
     * standby has.
     */
    @Nullable
    Object watch(Statement statement, Execution execution) throws Throwable {
        if (millis == 0) {
            return execution.run();
        }
        RUNNING.put(this, new Running(statement, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis)));
        NEXT_CHECK.set(CHECK_MILLIS);
        try {
            Object result = execution.run();
            if (RUNNING.remove(this) != null) {
                return result;
            }
        } catch (Throwable failure) {
            if (RUNNING.remove(this) != null) {
                throw failure;
            }
            log.debug("A statement failed after its timeout", failure);
        }
        if (!connection.isClosed()) {
            connection.abort(Runnable::run); // a late request would cancel the next statement
        }
        throw new SQLTimeoutException(
                "no answer within %s ms; the server may be unreachable, or wait for a lock or a synchronous standby"
                        .formatted(millis),
                "57014");
    }

    private static void cancelLate() {
        RUNNING.forEach((timeout, running) -> {
            NEXT_CHECK.set(CHECK_MILLIS); // the checks end when no statement runs
            if (System.nanoTime() - running.deadlineNanos() >= 0 && RUNNING.remove(timeout, running)) {
                Daemons.start("worker-store-cancel", () -> timeout.cancel(running.statement()));
            }
        });
    }

    private void cancel(Statement statement) {
        try {
            if (PostgresqlStatements.appliesTo(connection)) {
                PostgresqlStatements.cancel(connection);
            } else {
                statement.cancel();
            }
        } catch (SQLException | RuntimeException e) {
            log.debug("Could not cancel a statement; the network timeout closes its connection", e);
        }
    }
}
