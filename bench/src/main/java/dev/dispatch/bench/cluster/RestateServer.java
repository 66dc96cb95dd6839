package dev.dispatch.bench.cluster;

import dev.dispatch.bench.peer.PeerOptions;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** One node of Restate on loopback, which flushes its log before it answers. {@code close()} kills the server and deletes its data. */
public final class RestateServer implements AutoCloseable {
    private static final int INGRESS_PORT = 4991;
    private static final int ADMIN_PORT = 4992;
    private static final int NODE_PORT = 4993;
    private static final Duration START_LIMIT = Duration.ofMinutes(1);

    public static final String INGRESS = "http://%s:%d".formatted(PeerOptions.HOST, INGRESS_PORT);

    private static final Map<String, String> SETTINGS = Map.of(
            "RESTATE_DISABLE_TELEMETRY",
            "true",
            "RESTATE_LISTEN_MODE",
            "tcp",
            "RESTATE_BIND_IP",
            PeerOptions.HOST,
            "RESTATE_ADVERTISED_HOST",
            PeerOptions.HOST,
            "RESTATE_BIND_PORT",
            "" + NODE_PORT,
            "RESTATE_ADMIN__BIND_PORT",
            "" + ADMIN_PORT,
            "RESTATE_INGRESS__BIND_PORT",
            "" + INGRESS_PORT,
            "RESTATE_LOG_FILTER",
            "warn",
            // By default, Restate keeps the journal of each finished invocation for a day
            "RESTATE_DEFAULT_JOURNAL_RETENTION",
            "0s",
            // Each partition has a thread and batches its own writes, so the default of 24 is for larger machines
            "RESTATE_DEFAULT_NUM_PARTITIONS",
            "" + Runtime.getRuntime().availableProcessors());

    private final Path folder;
    private final Node server;

    /**
     * Starts the {@code restate-server} of the {@code PATH}, without waiting until it is ready.
     *
     * @throws BenchException if the server is not installed, or could reach other hosts
     */
    public RestateServer(Path log) {
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
        ProcessBuilder command = new ProcessBuilder(program(path).toString(), "--no-logo");
        requireOnlyLoopback();
        Ports.requireFree(List.of(INGRESS_PORT, ADMIN_PORT, NODE_PORT));
        command.environment().keySet().retainAll(List.of("PATH", "HOME"));
        command.environment().putAll(SETTINGS);
        try {
            folder = Files.createTempDirectory("restate"); // on the same disk as PostgreSQL
        } catch (IOException e) {
            throw new BenchException("cannot create a folder for Restate", e);
        }
        server = Node.start("restate-server", Machine.LOOPBACK, ADMIN_PORT, command.directory(folder.toFile()), log);
    }

    static Path program(String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator))
                .map(folder -> Path.of(folder, "restate-server").toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new BenchException("restate-server is not on the PATH; install it with:"
                        + " npm install --global --ignore-scripts @restatedev/restate-server@1.7.12"));
    }

    /** Restate asks GitHub for its latest release at each start, and no setting turns that off. */
    private static void requireOnlyLoopback() {
        try {
            if (!NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .allMatch(InetAddress::isLoopbackAddress)) {
                throw new BenchException("Restate would contact GitHub, so it runs only in the network namespace of"
                        + " bench/run; that needs unshare and ip, and root or user namespaces");
            }
        } catch (SocketException e) {
            throw new BenchException("cannot list the network interfaces", e);
        }
    }

    /** Waits until the server is ready, and registers the service of each instance. */
    public void register(Http http) {
        Wait.until("Restate is ready", START_LIMIT, () -> {
            server.requireAlive();
            return http.isOk(server.uri("/health")) && http.isOk(URI.create(INGRESS + "/restate/health"));
        });
        for (int node = 0; node < Cluster.NODES; node++) {
            String deployment = "{\"uri\": \"http://%s:%d\"}".formatted(PeerOptions.HOST, Ports.cluster(node));
            http.send(Http.post(server.uri("/deployments"), deployment));
        }
    }

    /** Processor time of the server, which the launcher from npm runs as its child. */
    public double cpuSeconds() {
        server.requireAlive();
        return server.treeCpuSeconds();
    }

    @Override
    public void close() {
        server.close();
        try {
            FileSystemUtils.deleteRecursively(folder);
        } catch (IOException e) {
            throw new BenchException("cannot delete " + folder, e);
        }
    }
}
