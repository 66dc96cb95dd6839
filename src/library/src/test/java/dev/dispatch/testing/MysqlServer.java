package dev.dispatch.testing;

import static dev.dispatch.testing.PostgresqlServer.PASSWORD;
import static dev.dispatch.testing.PostgresqlServer.USER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.function.ThrowingFunction;
import org.springframework.util.function.ThrowingSupplier;

/**
 * A real MySQL or MariaDB as a process on loopback, in a temporary folder. The first test that needs one starts it; it
 * ends with the JVM. It has the user and the password of {@link PostgresqlServer}, and the defaults of its maker for
 * character sets and packets.
 */
public final class MysqlServer implements DatabaseServer {
    private static final Path MYSQL = Path.of("/usr/local/lib/mysql/bin/mysqld");
    private static final Path MARIADB = Path.of("/usr/sbin/mariadbd");
    private static final Map<Path, MysqlServer> SHARED = new ConcurrentHashMap<>();
    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> NO_BINARY_LOG = List.of("--skip-log-bin");

    private final Path program;
    private final Path folder = Files.createTempDirectory("mysql");
    private final int port;
    private final List<String> launcher;
    private final List<String> binaryLog;
    private Process process;

    private MysqlServer(Path program) throws IOException {
        this(program, List.of(), FreePorts.first(), NO_BINARY_LOG);
    }

    private MysqlServer(Path program, List<String> launcher, int port, List<String> binaryLog) throws IOException {
        this.binaryLog = binaryLog;
        this.program = program;
        this.launcher = launcher;
        this.port = port;
        Files.writeString(
                folder.resolve("init.sql"), """
                CREATE USER IF NOT EXISTS %1$s@'%3$s' IDENTIFIED BY '%2$s';
                GRANT ALL ON *.* TO %1$s@'%3$s' WITH GRANT OPTION;
                """.formatted(USER, PASSWORD, launcher.isEmpty() ? "127.0.0.1" : "%"));
        process = isMysql()
                ? launch(program, "--initialize-insecure")
                : launch(Path.of("/usr/bin/mariadb-install-db"), "--skip-test-db");
        Runtime.getRuntime().addShutdownHook(new Thread(this::delete));
        assertThat(process.onExit().join().exitValue()).as(this::log).isZero();
        start();
    }

    /** The MySQL of this JVM. Tests are skipped if it is not installed. */
    public static MysqlServer mysql() {
        Suite.SLOW.requireFor("MySQL");
        return shared(MYSQL, "needs conda-forge's package mysql-server in /usr/local/lib/mysql");
    }

    /** The MariaDB of this JVM. Tests are skipped if it is not installed. */
    public static MysqlServer mariadb() {
        Suite.NIGHTLY.requireFor("MariaDB");
        return shared(MARIADB, "needs Debian's packages mariadb-server-core and mariadb-client-core");
    }

    /**
     * Starts another MySQL, on the usual port of all addresses of a network namespace.
     *
     * @param launcher the words that run a command in that namespace
     */
    public static MysqlServer in(List<String> launcher) throws IOException {
        return new MysqlServer(MYSQL, launcher, 3306, NO_BINARY_LOG);
    }

    /** Like {@link #in}, but starts a MariaDB that can replicate. Each server needs its own id. */
    public static MysqlServer mariadbIn(List<String> launcher, int id) throws IOException {
        assumeTrue(Files.exists(MARIADB), "needs Debian's packages mariadb-server-core and mariadb-client-core");
        return new MysqlServer(
                MARIADB, launcher, 3306, List.of("--log-bin=binlog", "--binlog-format=ROW", "--server-id=" + id));
    }

    /**
     * Runs statements as the administrator of a MariaDB, also in another network namespace. Returns a line for each
     * row.
     */
    public List<String> query(String sql) {
        ProcessBuilder builder = new ProcessBuilder(
                        "mariadb",
                        "--no-defaults",
                        "--socket=" + folder.resolve("socket"),
                        "--skip-column-names",
                        "--execute=" + sql)
                .redirectErrorStream(true);
        Process client = ThrowingSupplier.of(builder::start).get();
        List<String> lines = client.inputReader(UTF_8).lines().toList();
        assertThat(client.onExit().join().exitValue()).as("%s", lines).isZero();
        return lines;
    }

    private static MysqlServer shared(Path program, String need) {
        assumeTrue(Files.exists(program), need);
        return SHARED.computeIfAbsent(program, ThrowingFunction.of(MysqlServer::new));
    }

    /** Creates an empty database and returns its URL, which has parameters. */
    public String createDatabase() {
        String name = "test" + DATABASES.incrementAndGet();
        PostgresqlServer.execute(url(""), "CREATE DATABASE " + name);
        return url(name);
    }

    public String url(String database) {
        return "jdbc:%s://127.0.0.1:%d/%s?allowPublicKeyRetrieval=true"
                .formatted(isMysql() ? "mysql" : "mariadb", port, database);
    }

    /** Starts it, or continues it after {@link #freeze}. */
    @Override
    public void start() {
        if (process.isAlive()) {
            Signals.send("CONT", process.pid());
            return;
        }
        List<String> options = new ArrayList<>(List.of(
                "--bind-address=" + (launcher.isEmpty() ? "127.0.0.1" : "0.0.0.0"),
                "--port=" + port,
                "--socket=" + folder.resolve("socket"),
                "--init-file=" + folder.resolve("init.sql"),
                "--skip-name-resolve",
                "--performance-schema=OFF"));
        options.addAll(binaryLog);
        if (isMysql()) {
            options.addAll(List.of("--mysqlx=OFF", "--tls-version="));
        }
        process = launch(program, options.toArray(String[]::new));
        await().atMost(TIMEOUT)
                .failFast(() -> assertThat(process.isAlive()).as(this::log).isTrue())
                .ignoreExceptions()
                .untilAsserted(this::assertReady);
    }

    private void assertReady() {
        if (launcher.isEmpty()) {
            PostgresqlServer.execute(url(""), "SELECT 1");
        } else {
            assertThat(log()).contains("ready for connections");
        }
    }

    /** Ends it as a crash would. It loses no commit. */
    public void kill() {
        Signals.kill(process);
    }

    /** Its connections stay open, and nothing answers. */
    public void freeze() {
        Signals.send("STOP", process.pid());
    }

    private boolean isMysql() {
        return program.equals(MYSQL);
    }

    private Process launch(Path executable, String... options) {
        List<String> command = new ArrayList<>(List.of(
                executable.toString(),
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + data(),
                // A server that starts deletes all temporary tables in this folder, also those of other servers
                "--tmpdir=" + folder,
                "--innodb-flush-log-at-trx-commit=2",
                "--innodb-use-native-aio=OFF"));
        command.addAll(0, launcher);
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile());
        return ThrowingSupplier.of(builder::start).get();
    }

    private String log() {
        return contentOf(folder.resolve("log").toFile());
    }

    @Override
    public Path data() {
        return folder.resolve("data");
    }

    @Override
    public void stop() {
        kill();
    }

    @Override
    public void delete() {
        kill();
        FileSystemUtils.deleteRecursively(folder.toFile());
    }
}
