package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.pool.ConnectionPool;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.Properties;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.plugin.AuthenticationPlugin;
import org.postgresql.plugin.AuthenticationRequestType;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A login gets all its parameters, and a refused one is no outage. */
public class StoreLoginTests {
    @RegisterExtension
    final OpenStores stores = new OpenStores();

    /** Takes a parameter that the driver does not know, as the plugins of cloud providers do. */
    public static final class TokenPlugin implements AuthenticationPlugin {
        private final String token;

        public TokenPlugin(Properties parameters) {
            this.token = parameters.getProperty("token", "missing");
        }

        @Override
        public char[] getPassword(AuthenticationRequestType type) {
            return token.toCharArray();
        }
    }

    @Test
    @Slow
    void pluginOfTheDriverGetsItsParameters() {
        String url = "%s?authenticationPluginClassName=%s&token=%s"
                .formatted(
                        PostgresqlServer.shared().createDatabase(),
                        TokenPlugin.class.getName(),
                        PostgresqlServer.PASSWORD);

        assertThat(stores.store(url).status().failure()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"'', password", "?sslmode=require, SSL", "?socketFactory=com.example.Missing, com.example.Missing"})
    @Slow
    void loginThatTheDriverGivesUpRefusesTheStart(String parameters, String cause) {
        isRefused(PostgresqlServer.shared().url("postgres") + parameters, cause);
    }

    @Test
    @Slow
    void loginThatAPoolerRefusesRefusesTheStart() throws IOException {
        PostgresqlServer server = PostgresqlServer.shared();
        String url = server.pool(server.createDatabase());

        isRefused(url + "?password=wrong", "authentication failed");
        isRefused(url + "typo?password=" + PostgresqlServer.PASSWORD, "no such database");
    }

    private void isRefused(String url, String cause) {
        HikariDataSource pool = stores.pool(url);
        pool.setPassword(null);
        assertThatThrownBy(() -> stores.store(url))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(cause);
        assertThatThrownBy(() -> stores.store(pool))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "08P01, 0, FATAL: SASL authentication failed, true",
        "28P01, 0, FATAL: password authentication failed, true",
        "08004, 1251, Client does not support authentication protocol, true",
        "08P01, 0, FATAL: no more connections allowed (max_client_conn), false",
        "08P01, 0, FATAL: query_wait_timeout, false",
        "08004, 1040, Too many connections, false"
    })
    void causeBehindTheTimeoutOfAPoolDecides(String state, int code, String message, boolean isPermanent) {
        DataSource pool = new DelegatingDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                throw new SQLTransientConnectionException("timed out", state, new SQLException(message, state, code));
            }
        };

        assertThatThrownBy(() -> stores.opened(pool))
                .hasMessageContaining(isPermanent ? message : "timed out")
                .isInstanceOfSatisfying(
                        StoreException.class,
                        failure -> assertThat(failure.isPermanent()).isEqualTo(isPermanent));
    }

    /** Spring and the driver log that URL at the debug level. */
    @Test
    @Slow
    void driverGetsAUrlWithoutPasswords() throws SQLException {
        String url =
                PostgresqlServer.shared().createDatabase() + "?sslpassword=key&password=" + PostgresqlServer.PASSWORD;

        try (ConnectionPool connections = ConnectionPool.postgresql(url, PostgresqlServer.USER, null);
                Connection connection = connections.getConnection()) {
            assertThat(connection.getMetaData().getURL()).doesNotContain("password");
        }
    }
}
