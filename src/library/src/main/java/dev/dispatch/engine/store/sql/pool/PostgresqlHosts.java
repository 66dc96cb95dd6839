package dev.dispatch.engine.store.sql.pool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.dispatch.engine.store.sql.Dialect;
import dev.dispatch.engine.store.sql.dialect.PostgresqlDialect;
import dev.dispatch.engine.store.sql.session.PostgresqlStatements;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.postgresql.Driver;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * Finds the primary among the hosts of a PostgreSQL URL, with a separate attempt for each host. The driver itself
 * shares one timeout among all hosts, so a host that drops packets leaves no time for the next one. Only a URL of
 * PostgreSQL needs the driver. Thread-safe.
 *
 * <p>The pool of an application needs {@code loadBalanceHosts} in its URL. Otherwise it would spend its whole timeout
 * on a dead host.
 *
 * <p>The store uses only the primary, because a standby looks like a restored database.
 */
public final class PostgresqlHosts {
    /** Opens a connection by a driver. */
    interface Connector {
        Connection connect(String url) throws SQLException;
    }

    /**
     * The index of the host that gave the last connection. It comes first, so that a dead host delays only one
     * connection.
     */
    private final AtomicInteger latest = new AtomicInteger();

    /** Makes the next connection begin with another host, because a host can accept a connection and then hang. */
    void skipLatest() {
        latest.incrementAndGet();
    }

    /**
     * Returns a connection to a host that accepts writes, or else to one that answers. Any other URL goes to the driver
     * unchanged.
     *
     * @throws SQLException if no host gives a connection
     */
    Connection connect(String url, Connector driver) throws SQLException {
        List<String> hosts = values(url, "PGHOST");
        if (hosts.size() < 2) {
            return driver.connect(url);
        }
        List<String> ports = values(url, "PGPORT");
        Connection found = null;
        List<SQLException> failures = new ArrayList<>();
        int first = latest.get();
        for (int step = 0; step < hosts.size(); step++) {
            int index = (first + step) % hosts.size();
            Connection connection = null;
            try {
                connection = driver.connect(onlyTo(hosts.get(index), ports.get(index), url));
                boolean isPrimary = acceptsWrites(connection);
                JdbcUtils.closeConnection(found);
                found = connection;
                latest.set(index);
                if (isPrimary) {
                    break;
                }
            } catch (SQLException e) {
                JdbcUtils.closeConnection(connection);
                failures.add(e);
            }
        }
        if (found == null) {
            throw combine(failures);
        }
        return found;
    }

    /**
     * A refusal counts only if all hosts agree. A standby may refuse each login, while the primary is only restarting.
     */
    private static SQLException combine(List<SQLException> failures) {
        if (failures.stream().map(SQLException::getSQLState).distinct().count() == 1) {
            return failures.getFirst();
        }
        SQLException outage =
                new SQLException(failures.stream().map(Dialect::message).collect(joining(" ")), "08001");
        failures.forEach(outage::addSuppressed);
        return outage;
    }

    /** The hosts that the driver reads in a URL, even if this class has narrowed it. Empty for another database. */
    public static List<String> allIn(String url) {
        return values(url.replaceFirst("[?&]PGHOST=[^&]*&PGPORT=\\d+$", ""), "PGHOST");
    }

    private static List<String> values(String url, String property) {
        Properties parsed = url.startsWith("jdbc:postgresql:") ? Driver.parseURL(url, null) : null;
        return parsed == null ? List.of() : List.of(parsed.getProperty(property).split(","));
    }

    /**
     * These parameters override the hosts of a URL. The hosts stay in it, because an instance chooses its own address
     * by {@linkplain #allIn all} of them.
     */
    private static String onlyTo(String host, String port, String url) {
        return url + (url.contains("?") ? "&" : "?") + "PGHOST=" + URLEncoder.encode(host, UTF_8) + "&PGPORT=" + port;
    }

    private static boolean acceptsWrites(Connection connection) throws SQLException {
        String select = PostgresqlStatements.onPrimary(Dialect.selectReadOnly(PostgresqlDialect.READ_ONLY));
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(select)) {
            return row.next() && row.getString(1).equals("off");
        }
    }
}
