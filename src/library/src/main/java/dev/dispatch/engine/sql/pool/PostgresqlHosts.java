package dev.dispatch.engine.sql.pool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.dispatch.engine.sql.Dialect;
import dev.dispatch.engine.sql.dialect.PostgresqlDialect;
import dev.dispatch.engine.sql.session.PostgresqlStatements;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * Finds the primary among the hosts of a PostgreSQL URL, with a separate attempt for each host. The driver itself
 * shares one timeout among all hosts, so a host that drops packets leaves no time for the next one. Needs no class of
 * the driver. Thread-safe.
 *
 * <p>The pool of an application needs {@code loadBalanceHosts} in its URL. Otherwise it would spend its whole timeout
 * on a dead host.
 *
 * <p>The store uses only the primary, because a standby looks like a restored database.
 */
final class PostgresqlHosts {
    private static final Pattern SEVERAL_HOSTS = Pattern.compile("jdbc:postgresql://([^/?]+,[^/?]+)/");
    private static final Pattern HOST_AND_PORT = Pattern.compile("(.*):(\\d+)");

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
        Matcher several = SEVERAL_HOSTS.matcher(url);
        if (!several.lookingAt()) {
            return driver.connect(url);
        }
        List<String> urls = Stream.of(several.group(1).split(",", -1))
                .map(host -> onlyTo(host, url))
                .toList();
        Connection found = null;
        List<SQLException> failures = new ArrayList<>();
        int first = latest.get();
        for (int step = 0; step < urls.size(); step++) {
            int index = (first + step) % urls.size();
            Connection connection = null;
            try {
                connection = driver.connect(urls.get(index));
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
            return failures.get(0);
        }
        SQLException outage =
                new SQLException(failures.stream().map(Dialect::message).collect(joining(" ")), "08001");
        failures.forEach(outage::addSuppressed);
        return outage;
    }

    /**
     * These parameters override the hosts of a URL. The hosts stay in it, because an instance chooses its own address
     * by all of them.
     */
    private static String onlyTo(String host, String url) {
        Matcher parts = HOST_AND_PORT.matcher(host);
        boolean hasPort = parts.matches();
        return "%s%sPGHOST=%s&PGPORT=%s"
                .formatted(
                        url,
                        url.contains("?") ? "&" : "?",
                        URLEncoder.encode(hasPort ? parts.group(1) : host, UTF_8),
                        hasPort ? parts.group(2) : "5432");
    }

    private static boolean acceptsWrites(Connection connection) throws SQLException {
        String select = PostgresqlStatements.onPrimary(Dialect.selectReadOnly(PostgresqlDialect.READ_ONLY));
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(select)) {
            return row.next() && row.getString(1).equals("off");
        }
    }
}
