package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.dispatch.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example as others build and run it: with Dispatch from a clone that is installed, and in a folder of its own. */
class ExampleIT {
    private static final int SITES = 20;

    private final Path folder;
    private final List<Process> instances = new ArrayList<>();
    private final HttpServer watched;

    /** The number of checks of each site. */
    private final Map<String, Integer> checks = new ConcurrentHashMap<>();

    private final Set<String> present = ConcurrentHashMap.newKeySet();
    private final Set<String> checkedTwiceAtOnce = ConcurrentHashMap.newKeySet();

    ExampleIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.watched = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    }

    @BeforeEach
    void serveSites() {
        watched.setExecutor(Executors.newCachedThreadPool());
        watched.createContext("/", exchange -> {
            String site = exchange.getRequestURI().getPath();
            if (!present.add(site)) {
                checkedTwiceAtOnce.add(site);
            }
            exchange.sendResponseHeaders(200, -1);
            checks.merge(site, 1, Integer::sum);
            present.remove(site);
            exchange.close();
        });
        watched.start();
    }

    @AfterEach
    void stop() {
        instances.forEach(Process::destroyForcibly);
        instances.forEach(instance -> instance.onExit().join());
        watched.stop(0);
    }

    @Test
    void everySiteIsStillWatchedWhenAnInstanceIsKilled() throws Exception {
        String project = Path.of("").toAbsolutePath().toUri().toString();
        run("git", "clone", "-q", project.replaceFirst("^file:/(?!/)", "file:///"), folder + "/dispatch");
        run("cp", "-R", folder + "/dispatch/examples/site-watch", folder.toString());
        maven("dispatch", "-Dmaven.test.skip=true", "-Dcyclonedx.skip=true", "install");
        maven("site-watch", "package");

        int first = FreePorts.first();
        int[] ports = {first, first + 1};
        for (int port : ports) {
            start(port);
        }
        IntStream.range(0, SITES)
                .forEach(site -> run(
                        "curl",
                        "--fail-with-body",
                        "--silent",
                        "--show-error",
                        "--retry",
                        "60",
                        "--retry-connrefused",
                        "--retry-delay",
                        "1",
                        "http://localhost:%d/sites?name=Site%d&url=http://localhost:%d/%d"
                                .formatted(
                                        ports[site % 2],
                                        site,
                                        watched.getAddress().getPort(),
                                        site),
                        "--request",
                        "POST"));
        awaitChecks();

        instances.get(0).destroyForcibly();
        awaitChecks();
        assertThat(checkedTwiceAtOnce).isEmpty();
    }

    private void start(int port) throws IOException {
        instances.add(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-jar",
                        "target/site-watch.jar",
                        "--server.port=" + port,
                        "--watch.interval=1s",
                        "--dispatch.cluster.name=" + folder.getFileName())
                .directory(folder.resolve("site-watch").toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(port + ".log").toFile())
                .start());
    }

    /** Waits until each site was checked three times from now on. */
    private void awaitChecks() {
        checks.clear();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(checks.values()).hasSize(SITES).allMatch(count -> count >= 3));
    }

    private void maven(String project, String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(folder + "/dispatch/mvnw", "-B", "-q", "-ntp", "-f", folder + "/" + project + "/pom.xml"));
        command.addAll(List.of(arguments));
        run(command.toArray(String[]::new));
    }

    private static void run(String... command) {
        Answer answer = Answer.of(Map.of(), command);
        assertThat(answer.status()).as(answer.output()).isZero();
    }
}
