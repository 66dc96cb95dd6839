package dev.dispatch.testing;

import static dev.dispatch.testing.PostgresqlServer.PASSWORD;
import static dev.dispatch.testing.PostgresqlServer.USER;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Pgpool-II on loopback, before a primary and a standby of its own. The standby gets every read that Pgpool-II may send
 * there.
 */
public final class Pgpool implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/pgpool");

    public final PostgresqlServer primary;
    public final PostgresqlServer standby;

    private final int port = FreePorts.first();
    private final Process process;

    /** Starts all three. Tests are skipped if Pgpool-II is not installed. */
    public Pgpool(Path folder) throws IOException {
        assumeTrue(Files.exists(PROGRAM), "needs Debian's package pgpool2");
        primary = PostgresqlServer.separate();
        standby = primary.standby();
        Files.writeString(folder.resolve("pool_passwd"), USER + ":TEXT" + PASSWORD + "\n");
        Path admins = Files.writeString(folder.resolve("pcp.conf"), "");
        Path settings = Files.writeString(
                folder.resolve("pgpool.conf"), """
                backend_clustering_mode = 'streaming_replication'
                listen_addresses = '127.0.0.1'
                port = %2$d
                pcp_listen_addresses = ''
                socket_dir = '%1$s'
                unix_socket_directories = '%1$s'
                pcp_socket_dir = '%1$s'
                logdir = '%1$s'
                pid_file_name = '%1$s/pid'
                backend_hostname0 = '127.0.0.1'
                backend_port0 = %3$d
                backend_weight0 = 0
                backend_flag0 = 'ALWAYS_PRIMARY'
                backend_hostname1 = '127.0.0.1'
                backend_port1 = %4$d
                backend_weight1 = 1
                load_balance_mode = on
                sr_check_period = 0
                num_init_children = 20
                """.formatted(folder, port, primary.port(), standby.port()));
        process = new ProcessBuilder(PROGRAM.toString(), "-n", "-f", settings.toString(), "-F", admins.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        await().ignoreExceptions().untilAsserted(() -> PostgresqlServer.execute(url("postgres"), "SELECT 1"));
    }

    public String url(String database) {
        return "jdbc:postgresql://127.0.0.1:%d/%s".formatted(port, database);
    }

    @Override
    public void close() {
        process.destroy();
        Stream.of(standby, primary).forEach(PostgresqlServer::delete);
        await().until(() -> !process.isAlive());
    }
}
