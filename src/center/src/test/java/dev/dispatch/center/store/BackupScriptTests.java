package dev.dispatch.center.store;

import static dev.dispatch.center.superhero.roster.TestRosters.RULES;
import static dev.dispatch.testing.PostgresqlServer.PASSWORD;
import static dev.dispatch.testing.PostgresqlServer.USER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.process.Answer;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.dialect.Dialects;
import dev.dispatch.grid.sql.pool.ConnectionPool;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The script of the daily backup in {@code deploy/machine}, with the URLs of centers, on a real PostgreSQL with TLS.
 */
@Slow
class BackupScriptTests {
    private static final String SCRIPT = "deploy/machine/dispatch-backup.sh";
    private static final WorkerSnapshot BATMAN = RULES.newcomer("Batman", 1);

    @TempDir
    static Path folder;

    private static int port;

    @BeforeAll
    static void startServer() throws IOException {
        succeeds(Answer.of(Map.of(), "sh", "-ec", """
                cd "$0"
                for name in own other; do
                  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$name -addext subjectAltName=IP:127.0.0.1 \\
                    -keyout $name.key -out $name.crt
                done
                openssl pkcs8 -topk8 -nocrypt -in own.key -outform DER -out own.pk8
                openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES -passout pass:secret -in own.key -outform DER -out secret.pk8
                openssl pkcs12 -export -name user -passout pass:secret -inkey own.key -in own.crt -out own.p12
                """, folder.toString()));
        String url = PostgresqlServer.withTls(folder.resolve("own.crt"), folder.resolve("own.key"))
                .url("postgres");
        port = URI.create(url.substring("jdbc:".length())).getPort();
        PostgresqlServer.execute(url, "CREATE DATABASE \"by certificate\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "//127.0.0.1:$PORT/postgres",
                "//127.0.0.1:$PORT/postgres?ApplicationName=a+b&connectTimeout=30&socketTimeout=60&tcpKeepAlive&ssl=false",
                "//127.0.0.1:$CLOSED,127.0.0.1:$PORT/postgres?targetServerType=primary&loadBalanceHosts=true",
                "postgres?host=127.0.0.1&port=$PORT&options=-c+work_mem%3D8MB",
                "//127.0.0.1:$PORT/postgres?ssl=true&sslrootcert=$KEYS/own.crt&channelBinding=require&gssEncMode=allow",
                "//127.0.0.1:$PORT/postgres?ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory",
                "//127.0.0.1:$PORT/by+certificate?sslmode=REQUIRE&sslcert=$KEYS/own.crt&sslkey=$KEYS/own.pk8",
                "//127.0.0.1:$PORT/by+certificate?sslcert=$KEYS/own.crt&sslkey=$KEYS/secret.pk8&sslpassword=secret",
                "//127.0.0.1:$PORT/by%20certificate?sslkey=$KEYS/own.p12&sslpassword=secret"
            })
    void dumpHasWhatACenterSavedAtTheSameUrl(String rest) {
        saveBatman(url(rest));

        assertThat(succeeds(dump(url(rest)))).contains("Batman");
    }

    @Test
    void loginMayBeInTheUrlOrInTheSettingsOfSpring() {
        String url = url("//127.0.0.1:$PORT/postgres");
        saveBatman(url);
        Map<String, String> inUrl = Map.of(
                "DISPATCH_STORE_URL", url + "?user=" + USER + "&password=" + PASSWORD, "DISPATCH_STORE_PASSWORD", "");
        Map<String, String> ofSpring = Map.of(
                "SPRING_DATASOURCE_URL",
                url,
                "SPRING_DATASOURCE_USERNAME",
                USER,
                "SPRING_DATASOURCE_PASSWORD",
                PASSWORD);

        assertThat(succeeds(Answer.of(inUrl, "bash", SCRIPT))).contains("Batman");
        assertThat(succeeds(Answer.of(ofSpring, "bash", SCRIPT))).contains("Batman");
    }

    @Test
    void backupFindsTheHeroesBehindANewSchema() {
        String url = url("//127.0.0.1:$PORT/postgres?currentSchema=newer,older");
        PostgresqlServer.execute(url, "CREATE SCHEMA older");
        saveBatman(url);
        PostgresqlServer.execute(url, "CREATE SCHEMA newer");

        assertThat(succeeds(dump(url))).contains("Batman");
    }

    @ParameterizedTest
    @CsvSource({"Heroes, heroes", "'missing,%22Our+heroes%22,information_schema', '\"Our heroes\"'"})
    void restoreOfASchemaLeavesOtherSchemasAlone(String currentSchema, String schema) {
        String url = url("//127.0.0.1:$PORT/postgres?currentSchema=" + currentSchema);
        PostgresqlServer.execute(url, "CREATE SCHEMA %s; CREATE TABLE public.recipes ()".formatted(schema));
        saveBatman(url);
        String file = folder.resolve("heroes.dump").toString();

        succeeds(dump(url, "-Fc", "-f", file));
        PostgresqlServer.execute(url, "DELETE FROM heroes; DROP TABLE public.recipes");
        String database = "postgresql://%s@127.0.0.1:%d/postgres".formatted(USER, port);
        succeeds(Answer.of(
                Map.of("PGPASSWORD", PASSWORD),
                "pg_restore",
                "--dbname=" + database,
                "--clean",
                "--if-exists",
                "--single-transaction",
                file));

        try (ConnectionPool pool = ConnectionPool.postgresql(url, USER, PASSWORD)) {
            assertThat(heroes(pool).find(0, "Batman")).contains(BATMAN);
            assertThat(new JdbcTemplate(pool).queryForObject("SELECT to_regclass('public.recipes')", String.class))
                    .isNull();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "//127.0.0.1:$PORT/postgres?ssl=true&sslrootcert=$KEYS/other.crt, certificate verify failed",
        "//127.0.0.1:$PORT/postgres?ssl&sslrootcert=$KEYS/missing.crt, missing.crt",
        "//localhost:$PORT/postgres?sslmode=verify-full&sslrootcert=$KEYS/own.crt, does not match host name",
        "//127.0.0.1:$PORT/postgres?sslmode=require&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory, certificate verify failed",
        "//127.0.0.1:$PORT/postgres?sslmode=require&sslfactory=com.example.Factory, use sslmode=verify-full and sslrootcert",
        "//127.0.0.1:$PORT/postgres?currentSchema=missing, currentSchema=missing does not exist"
    })
    void backupFailsIfTheServerIsNotAsTheUrlDemands(String rest, String reason) {
        Answer answer = dump(url(rest));

        assertThat(answer.status()).isOne();
        assertThat(answer.output()).contains(reason);
    }

    private static String url(String rest) {
        return "jdbc:postgresql:"
                + rest.replace("$PORT", "" + port)
                        .replace("$CLOSED", "" + FreePorts.first())
                        .replace("$KEYS", folder.toString());
    }

    private static void saveBatman(String url) {
        try (ConnectionPool pool = ConnectionPool.postgresql(url, USER, PASSWORD)) {
            HeroDatabase database = heroes(pool);
            database.migrate();
            int run = database.runs().open(() -> 1, RULES, 1, true, false).number();
            assertThat(database.save(run, Map.of(new RosterId(HeroDatabase.KIND, 0), List.of(BATMAN))))
                    .isEmpty();
        }
    }

    private static HeroDatabase heroes(ConnectionPool pool) {
        return new HeroDatabase(pool, Dialects.POSTGRESQL, "the store", "dispatch");
    }

    private static Answer dump(String url, String... arguments) {
        return Answer.of(
                Map.of("DISPATCH_STORE_URL", url, "DISPATCH_STORE_USERNAME", USER, "DISPATCH_STORE_PASSWORD", PASSWORD),
                Stream.concat(Stream.of("bash", SCRIPT), Stream.of(arguments)).toArray(String[]::new));
    }

    private static String succeeds(Answer answer) {
        assertThat(answer.status()).as(answer.output()).isZero();
        return answer.output();
    }
}
