package dev.dispatch.bench.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL with its default settings, from Debian's package {@code postgresql}: a server of its own, with its data in
 * a new folder for each measurement. {@code close()} stops it.
 */
public final class PostgresqlStore implements AutoCloseable {
    private static final Path INSTALLED = Path.of("/usr/lib/postgresql");
    private static final int PORT = 4990;
    private static final int DEFAULT_MAX_CONNECTIONS = 100;
    private static final String USER = "dispatch";
    private static final boolean ROOT = System.getProperty("user.name").equals("root");

    private final String address;
    private final File output;
    private final int maxConnections;
    private @Nullable Path folder;

    /** A server on loopback, whose messages go to a folder. */
    public PostgresqlStore(Path logs) {
        this(logs, Machine.LOOPBACK.address());
    }

    /** A server at an address of this process. It trusts everybody in that subnet. */
    public PostgresqlStore(Path logs, String address) {
        this(logs, address, DEFAULT_MAX_CONNECTIONS);
    }

    /** The same with another limit of connections, for several systems at once. */
    public PostgresqlStore(Path logs, String address, int maxConnections) {
        this.address = address;
        this.maxConnections = maxConnections;
        output = logs.resolve("postgresql.log").toFile();
        Runtime.getRuntime()
                .addShutdownHook(new Thread(this::close)); // the server is no child, and would outlive Ctrl-C
    }

    /**
     * Starts a new server, and stops that of the measurement before.
     *
     * @throws BenchException if PostgreSQL is not installed, or does not start
     */
    public void empty() {
        if (!Files.isDirectory(INSTALLED)) {
            throw new BenchException("PostgreSQL is not installed; on Debian: apt-get install postgresql");
        }
        close();
        Path created = createFolder();
        folder = created;
        if (ROOT) {
            // PostgreSQL refuses to run as root; the package has made this user
            run(List.of("chown", "postgres", created.toString()));
        }
        run(command(created, "initdb", "-A", "trust", "-U", USER, "-E", "UTF8", "--locale=C.UTF-8"));
        trustSubnet(created);
        String options = "-c listen_addresses=%s -c unix_socket_directories= -c max_connections=%d -p %d"
                .formatted(address, maxConnections, PORT);
        run(command(
                created, "pg_ctl", "start", "-w", "-l", created.resolve("log").toString(), "-o", options));
    }

    private static void trustSubnet(Path folder) {
        try {
            Files.writeString(folder.resolve("data/pg_hba.conf"), "host all all samenet trust\n");
        } catch (IOException e) {
            throw new BenchException("cannot configure PostgreSQL in " + folder, e);
        }
    }

    private String url() {
        return url("postgres");
    }

    private String url(String database) {
        return "jdbc:postgresql://%s:%d/%s".formatted(address, PORT, database);
    }

    public String urlWithUser() {
        return url() + "?user=" + USER;
    }

    /** Adds a database to the server, and returns its URL with the user. */
    public String createDatabase(String name) {
        execute("CREATE DATABASE " + name);
        return url(name) + "?user=" + USER;
    }

    /**
     * A counter of the transactions that have written, in all databases. It is exact at once, whereas the statistics of
     * PostgreSQL lag by seconds.
     */
    public long writingTransactions() {
        try (Connection connection = DriverManager.getConnection(urlWithUser());
                Statement statement = connection.createStatement();
                ResultSet next = statement.executeQuery("SELECT txid_snapshot_xmax(txid_current_snapshot())")) {
            next.next();
            return next.getLong(1);
        } catch (SQLException e) {
            throw new BenchException("cannot count the transactions of PostgreSQL: " + e.getMessage(), e);
        }
    }

    /** Processor time of the server, with all its processes. */
    public double cpuSeconds() {
        try (Stream<String> lines = Files.lines(Objects.requireNonNull(folder).resolve("data/postmaster.pid"))) {
            ProcessHandle server = ProcessHandle.of(
                            Long.parseLong(lines.findFirst().orElseThrow()))
                    .orElseThrow();
            return Stream.concat(Stream.of(server), server.descendants())
                    .mapToDouble(each -> ProcessMetrics.cpuSecondsWithEndedChildren(each.pid()))
                    .sum();
        } catch (IOException e) {
            throw new BenchException("cannot find the processes of PostgreSQL", e);
        }
    }

    /** Runs statements as the owner of the database. */
    public void execute(String statements) {
        run(List.of(
                binaries().resolve("psql").toString(),
                "postgresql://%s@%s:%d/postgres".formatted(USER, address, PORT),
                "-v",
                "ON_ERROR_STOP=1",
                "-c",
                statements));
    }

    @Override
    public synchronized void close() {
        if (folder != null) {
            run(command(folder, "pg_ctl", "stop", "-m", "immediate", "-w"));
            run(List.of("rm", "-rf", folder.toString()));
            folder = null;
        }
    }

    private static Path createFolder() {
        try {
            return Files.createTempDirectory("postgresql");
        } catch (IOException e) {
            throw new BenchException("cannot create a folder for PostgreSQL", e);
        }
    }

    private static List<String> command(Path folder, String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (ROOT) {
            command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"));
        }
        command.addAll(List.of(
                binaries().resolve(program).toString(),
                "-D",
                folder.resolve("data").toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    private void run(List<String> command) {
        try {
            Files.createDirectories(output.toPath().toAbsolutePath().getParent());
            Process process = new ProcessBuilder(command)
                    .directory(new File("/"))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output))
                    .start();
            if (process.waitFor() != 0) {
                throw new BenchException("%s failed; see %s".formatted(String.join(" ", command), output));
            }
        } catch (IOException e) {
            throw new BenchException("cannot run " + command.get(0), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        }
    }

    /** Of the newest version; Debian keeps them off the {@code PATH}. */
    private static Path binaries() {
        try (Stream<Path> versions = Files.list(INSTALLED)) {
            return versions.max(Comparator.comparingInt(
                            version -> Integer.parseInt(version.getFileName().toString())))
                    .orElseThrow()
                    .resolve("bin");
        } catch (IOException e) {
            throw new BenchException("cannot read " + INSTALLED, e);
        }
    }
}
