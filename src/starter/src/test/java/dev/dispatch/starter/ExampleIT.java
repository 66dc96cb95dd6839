package dev.dispatch.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.jayway.jsonpath.JsonPath;
import com.sun.net.httpserver.HttpServer;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.client.RestClient;

/** The example Site watch as others build and run it: in a folder of its own, with Dispatch from a clone. */
@Nightly
class ExampleIT {
    private static final int SITES = 20;

    @TempDir
    static Path folder;

    private final int port = FreePorts.first();
    private final UUID password = UUID.randomUUID();
    private final List<Program> instances = new ArrayList<>();
    private final HttpServer watched;

    /** The number of checks of each site. */
    private final Map<String, Integer> checks = new ConcurrentHashMap<>();

    private final Set<String> present = ConcurrentHashMap.newKeySet();
    private final Set<String> checkedTwiceAtOnce = ConcurrentHashMap.newKeySet();

    ExampleIT() throws IOException {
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
        instances.forEach(Program::close);
        watched.stop(0);
    }

    @BeforeAll
    static void buildWithAClone() throws Exception {
        Path clone = folder.resolve("dispatch");
        Builds.cloneProject(clone);
        Maven maven = Maven.withoutDispatch(folder.resolve("repository"));
        maven.run(clone, "-Dmaven.test.skip=true", "install");

        Path example = folder.resolve("installed");
        FileSystemUtils.copyRecursively(clone.resolve("examples/site-watch"), example);
        maven.run(example, "package");
    }

    @Test
    void everySiteIsStillWatchedWhenAnInstanceIsKilled() throws Exception {
        start(port);
        start(port + 1);

        for (Program instance : instances) {
            instance.awaitOutput("Started WatchApplication");
        }
        for (int site = 0; site < SITES; site++) {
            watch(port + site % 2, site, watched.getAddress().getPort());
        }
        awaitChecks();

        instances.get(0).close();
        awaitChecks();
        assertThat(checkedTwiceAtOnce).isEmpty();
    }

    @Test
    void containersFindEachOtherByTheDatabaseAndTakeOverTheSitesOfOneThatStops() throws Exception {
        assumeTrue(succeeds("docker version"), "Needs a Docker engine: run Maven through .ci/engine");
        try {
            compose("up --build --detach --scale watch=2");
            List<String> containers = compose("ps -q watch").lines().toList();
            for (String container : containers) {
                await().atMost(Duration.ofMinutes(3))
                        .pollInterval(Duration.ofSeconds(1))
                        .until(
                                () -> shell(
                                        "docker inspect -f '{{.State.Health.Status}} {{.RestartCount}}' " + container),
                                "healthy 0\n"::equals);
            }
            int staying = Integer.parseInt(shell("docker port %s 8080 | cut -d : -f 2".formatted(containers.get(1)))
                    .strip());
            for (int site = 0; site < SITES; site++) {
                watch(staying, site, 8080); // each container checks itself
            }
            await().untilAsserted(() -> assertThat(checkers(staying))
                    .hasSize(SITES)
                    .allMatch(name -> name.endsWith(":5701"))
                    .matches(names -> names.stream().distinct().count() == 2));

            shell("docker stop " + containers.get(0));

            assertThat(shell("docker inspect -f {{.State.ExitCode}} " + containers.get(0)))
                    .isEqualTo("143\n");
            await().untilAsserted(() -> assertThat(checkers(staying))
                    .hasSize(SITES)
                    .matches(names -> Set.copyOf(names).size() == 1));
        } finally {
            System.out.println(compose("logs --tail 40 watch"));
            compose("down --volumes --rmi local");
        }
    }

    /** Runs Compose v2, or v1 where v2 is not installed. */
    private String compose(String arguments) throws IOException, InterruptedException {
        String compose = succeeds("docker compose version") ? "docker compose" : "docker-compose";
        return shell("DATABASE_PASSWORD=%s WATCH_PORTS=%d-%d %s -p watch-%d %s"
                .formatted(password, port, port + 9, compose, port, arguments));
    }

    private static boolean succeeds(String command) throws IOException, InterruptedException {
        return shell(command + " >/dev/null 2>&1; echo $?").equals("0\n");
    }

    private static String shell(String command) throws IOException, InterruptedException {
        return Program.start(folder.resolve("installed"), List.of("sh", "-c", command))
                .awaitExit(0);
    }

    private static void watch(int instance, int site, int server) {
        RestClient.create()
                .post()
                .uri("http://localhost:%d/sites?name=Site%d&url=http://localhost:%d/%d"
                        .formatted(instance, site, server, site))
                .retrieve()
                .toBodilessEntity();
    }

    /** The instance of each site that has been checked. */
    private static List<String> checkers(int instance) {
        String sites = RestClient.create()
                .get()
                .uri("http://localhost:%d/sites".formatted(instance))
                .retrieve()
                .requiredBody(String.class);
        return JsonPath.read(sites, "$[?(@.state.answer == 'Status 404')].instance");
    }

    /** The instances share one store. */
    private void start(int port) throws IOException {
        instances.add(Program.java(
                folder,
                List.of(
                        "-jar",
                        "installed/target/site-watch.jar",
                        "--server.port=" + port,
                        "--watch.interval=1s",
                        "--dispatch.cluster.name=" + folder.getFileName())));
    }

    /** Waits until each site was checked three times from now on. */
    private void awaitChecks() {
        checks.clear();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(checks.values()).hasSize(SITES).allMatch(count -> count >= 3));
    }
}
