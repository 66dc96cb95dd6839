package dev.dispatch.engine.store.sql.pool;

import dev.dispatch.settings.StartRefusedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/**
 * Configures the JDBC driver of PostgreSQL. The driver is optional, so this class must be loaded only if the driver is
 * present.
 */
final class PostgresqlDriver {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(30);

    private PostgresqlDriver() {}

    static DataSource dataSource(String url, @Nullable String user, @Nullable String password) {
        // The driver logs a malformed URL, and the parameters may hold a password
        boolean malformed =
                url.matches("[^?/]*//[^?/]*@.*") || Driver.parseURL(url.replaceAll("\\?.*", ""), null) == null;
        Properties parameters = malformed ? null : Driver.parseURL(url, defaults());
        if (parameters == null) {
            throw new StartRefusedException(
                    "dispatch.store.url=***: must be a URL such as jdbc:postgresql://host:5432/database");
        }
        Properties settings = defaults();
        // A frozen server accepts connections, and then says nothing
        PGProperty.LOGIN_TIMEOUT.set(settings, PGProperty.CONNECT_TIMEOUT.getOrDefault(parameters));
        // The driver gets the URL itself, because its plugins have parameters that its DataSource does not know
        String rest = override(url, settings, PGProperty.USER, user);
        // Spring and the driver log the URL at the debug level
        for (PGProperty secret : List.of(PGProperty.PASSWORD, PGProperty.SSL_PASSWORD)) {
            if (url.matches(".*[?&]" + secret.getName() + "=.*")) {
                rest = override(rest, settings, secret, secret.getOrDefault(parameters));
            }
        }
        rest = override(rest, settings, PGProperty.PASSWORD, password);
        PostgresqlHosts hosts = new PostgresqlHosts();
        Driver driver = new Driver();
        return new SimpleDriverDataSource(driver, rest, settings) {
            @Override
            protected Connection getConnectionFromDriver(Properties login) throws SQLException {
                return hosts.connect(
                        String.valueOf(getUrl()), each -> Objects.requireNonNull(driver.connect(each, login)));
            }
        };
    }

    /**
     * Sets a parameter if it has a value. Returns the URL without that parameter then, because the driver prefers the
     * URL.
     */
    private static String override(String url, Properties settings, PGProperty parameter, @Nullable String value) {
        if (value == null) {
            return url;
        }
        parameter.set(settings, value);
        return url.replaceAll("(?<=[?&])" + parameter.getName() + "=[^&]*", "");
    }

    /** The parameters of a connection to PostgreSQL that the URL can override. */
    private static Properties defaults() {
        Properties defaults = new Properties();
        PGProperty.APPLICATION_NAME.set(defaults, "dispatch");
        PGProperty.CONNECT_TIMEOUT.set(defaults, (int) CONNECT_TIMEOUT.toSeconds());
        PGProperty.SOCKET_TIMEOUT.set(defaults, (int) SOCKET_TIMEOUT.toSeconds());
        PGProperty.TCP_KEEP_ALIVE.set(defaults, true);
        // A pooler such as PgBouncer gives each transaction another session, without the prepared statements
        PGProperty.PREPARE_THRESHOLD.set(defaults, 0);
        return defaults;
    }
}
