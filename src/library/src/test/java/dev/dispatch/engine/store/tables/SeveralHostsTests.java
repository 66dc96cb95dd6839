package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.save;
import static dev.dispatch.fixtures.TestDatabase.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.pool.ApplicationDatabase;
import dev.dispatch.engine.store.sql.pool.ConnectionPool;
import dev.dispatch.engine.store.sql.pool.PostgresqlHosts;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.jdbc.core.JdbcTemplate;

/** The URL of the store has several hosts, and only one of them is the primary. */
@Slow
public class SeveralHostsTests {
    private static final String DISTANT = "?connectTimeout=1&socketFactory=" + DistantSockets.class.getName();

    /** A busy machine may need longer for a login than the short timeout for a dead host. */
    private static final String PATIENT = "&loginTimeout=30";

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    /** Each server is 3 ms away. On loopback, a connection would succeed even if the driver has no time left. */
    public static final class DistantSockets extends SocketFactory {
        static final AtomicInteger CREATED = new AtomicInteger();

        @Override
        public Socket createSocket() {
            CREATED.incrementAndGet();
            return new Socket() {
                @Override
                public void connect(SocketAddress server, int timeoutMillis) throws IOException {
                    if (timeoutMillis > 0 && timeoutMillis < 3) {
                        throw new SocketTimeoutException("Connect timed out");
                    }
                    super.connect(server, timeoutMillis);
                }
            };
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }
    }

    private static ConnectionPool connect(String url) {
        return ConnectionPool.postgresql(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD);
    }

    private static boolean isStandby(DataSource source) {
        return Boolean.TRUE.equals(
                new JdbcTemplate(source).queryForObject("SELECT pg_is_in_recovery()", Boolean.class));
    }

    /** Centers connect in the same way. */
    @Test
    void deadHostDelaysOnlyTheFirstConnection() throws IOException, SQLException {
        try (DeadHost gone = new DeadHost();
                ConnectionPool store =
                        connect(gone.before(PostgresqlServer.shared().url("postgres")) + DISTANT + PATIENT)) {
            assertThat(isStandby(store)).isFalse();
            store.evict();
            DistantSockets.CREATED.set(0);

            try (Connection next = store.getConnection()) {
                assertThat(DistantSockets.CREATED).hasValue(1);
                assertThat(PostgresqlHosts.allIn(next.getMetaData().getURL())).hasSize(2);
            }
        }
    }

    @Test
    void storeBesideAPoolGetsPastADeadHost() throws IOException {
        String url = PostgresqlServer.shared().createDatabase();
        try (DeadHost gone = new DeadHost()) {
            save(stores.opened(stores.pool(gone.before(url) + DISTANT + "&targetServerType=primary")), "Ada");
        }

        assertThat(names(url, "dispatch_workers")).containsExactly("Ada");
    }

    @Test
    void storeBesideAPoolGetsPastAHostThatAcceptsAndHangs() throws IOException {
        String url = PostgresqlServer.shared().createDatabase();
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String both = url.replace("//", "//127.0.0.1:%d,".formatted(frozen.getLocalPort()));
            HikariDataSource pool = stores.pool(both + "?sslmode=disable&gssEncMode=disable");
            WorkerTable table = stores.table(new ApplicationDatabase(pool, Duration.ofSeconds(1)));

            await().ignoreException(StoreException.class).untilAsserted(table::open);
        }
    }

    /**
     * Each new connection begins with the dead host, and the store waits 10 s at most for a connection of a heartbeat.
     */
    @Test
    @Nightly
    void storeGivesUpADeadMysqlHostInTimeByDefault() throws IOException {
        String url = TestDatabase.MYSQL.create(Path.of(""));
        try (DeadHost gone = new DeadHost()) {
            HikariDataSource pool = stores.pool(gone.before(url) + "&failOverReadOnly=false");
            WorkerTable table = stores.table(new ApplicationDatabase(pool, HeartbeatTimes.STATEMENT_TIMEOUT));

            assertThatNoException().isThrownBy(table::open);
        }
    }

    /**
     * The URL that the manual recommends for the pool of an application. The driver shuffles the hosts, and the pool
     * retries.
     */
    @Test
    @Nightly
    void poolWithLoadBalancingGetsPastADeadHost() throws IOException {
        try (DeadHost gone = new DeadHost()) {
            HikariDataSource pool =
                    stores.pool(gone.before(PostgresqlServer.shared().url("postgres")) + DISTANT
                            + "&targetServerType=primary&loadBalanceHosts=true");
            pool.setInitializationFailTimeout(60_000);

            assertThat(isStandby(pool)).isFalse();
        }
    }

    @Test
    void primaryWinsOverAStandbyUntilThatIsPromoted() throws IOException {
        PostgresqlServer primary = PostgresqlServer.separate();
        PostgresqlServer standby = primary.standby();
        String both =
                standby.url("").replaceAll("/$", ",") + primary.url("postgres").replaceAll(".*//", "");
        try (ConnectionPool store = connect(both)) {
            assertThat(isStandby(store)).isFalse();

            primary.stop();
            store.evict();
            assertThat(isStandby(store)).isTrue();

            standby.promote();
            store.evict();
            assertThat(isStandby(store)).isFalse();
        } finally {
            standby.delete();
            primary.delete();
        }
    }

    /**
     * The driver needs 2.5 s for the dead host, and the store waits for 2 s. Later, the driver would try that host
     * again.
     */
    @Test
    void storeUsesALateConnectionToMysqlAndKeepsIt() throws IOException {
        String url = TestDatabase.MYSQL.create(Path.of(""));
        stores.opened(stores.pool(url));
        try (DeadHost gone = new DeadHost()) {
            HikariDataSource pool = stores.pool(gone.before(url) + "&connectTimeout=2500&failOverReadOnly=false");
            WorkerTable table = stores.table(new ApplicationDatabase(pool, Duration.ofSeconds(1)));

            await().ignoreException(StoreException.class).untilAsserted(() -> {
                table.open();
                for (int statement = 0; statement < 60; statement++) {
                    assertThat(table.find(OpenStores.SITES, "Bob")).isEmpty();
                }
                save(table, "Ada");
            });
        }

        assertThat(names(url, "dispatch_workers")).containsExactly("Ada");
    }

    @ParameterizedTest
    @DatabaseSource({
        "MYSQL | jdbc:mysql: | &failOverReadOnly=false&secondsBeforeRetrySource=0&queriesBeforeRetrySource=0&",
        "MARIADB | jdbc:mariadb:sequential: | &"
    })
    @Nightly
    void poolAndStoreGetPastADeadHostWithTheUrlOfTheManual(TestDatabase database, String protocol, String parameters)
            throws IOException {
        String url = database.create(Path.of("")).replaceFirst("jdbc:\\w+:", protocol);
        try (DeadHost gone = new DeadHost()) {
            HikariDataSource pool = stores.pool(gone.before(url) + parameters + "connectTimeout=3000");

            save(stores.opened(pool), "Ada");

            assertThat(new JdbcTemplate(pool).queryForList("SELECT name FROM dispatch_workers", String.class))
                    .containsExactly("Ada");
        }
    }

    @Test
    void wrongPasswordAtOneHostIsAnOutageWhileAnotherHostIsDead() throws IOException {
        String url = PostgresqlServer.shared().url("postgres") + DISTANT + PATIENT + "&password=wrong";
        try (DeadHost gone = new DeadHost()) {
            assertThat(stores.store(gone.before(url)).status().failure()).contains("password authentication failed");
        }
    }

    @Test
    void wrongPasswordAtAllHostsRefusesTheStart() {
        String url = PostgresqlServer.shared().url("postgres").replaceFirst("//([^/]+)", "//$1,$1") + "?password=wrong";

        assertThatThrownBy(() -> stores.store(url))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("password authentication failed");
        assertThatThrownBy(() -> stores.store(stores.pool(url)))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("password authentication failed");
    }
}
