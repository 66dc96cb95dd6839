package dev.dispatch.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.dispatch.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.client.RestClient;

/** The example as others build and run it: in a folder of its own, with Dispatch from a clone and from a release. */
class ExampleIT {
    private static final int SITES = 20;

    private final Path folder;
    private final List<Program> instances = new ArrayList<>();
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
        instances.forEach(Program::close);
        watched.stop(0);
    }

    @Test
    void everySiteIsStillWatchedWhenAnInstanceIsKilled() throws Exception {
        Path clone = folder.resolve("dispatch");
        Path release = folder.resolve("release");
        Program.start(
                        folder,
                        List.of(
                                "git",
                                "clone",
                                "-q",
                                Path.of("").toAbsolutePath().toString(),
                                "dispatch"))
                .awaitExit(0);
        Maven maven = Maven.withoutDispatch(folder.resolve("repository"));
        maven.run(clone, "-Dmaven.test.skip=true", "install");
        int port = FreePorts.first();
        buildAndStart(maven, "installed", "", port);

        maven.run(clone, "-Dmaven.test.skip=true", "-Drelease.folder=" + release, "-pl", "src/bundle", "-am", "deploy");
        assertComplete(
                release.resolve("dev/dispatch/dispatch-spring-boot-starter").resolve(Maven.VERSION));
        String repository = "<repositories><repository><id>dispatch</id><url>%s</url></repository></repositories>"
                .formatted(release.toUri());
        buildAndStart(Maven.withoutDispatch(folder.resolve("another-repository")), "released", repository, port + 1);

        for (Program instance : instances) {
            instance.awaitOutput("Started WatchApplication");
        }
        for (int site = 0; site < SITES; site++) {
            RestClient.create()
                    .post()
                    .uri("http://localhost:%d/sites?name=Site%d&url=http://localhost:%d/%d"
                            .formatted(
                                    port + site % 2, site, watched.getAddress().getPort(), site))
                    .retrieve()
                    .toBodilessEntity();
        }
        awaitChecks();

        instances.get(0).close();
        awaitChecks();
        assertThat(checkedTwiceAtOnce).isEmpty();
    }

    /** Builds a copy of the example, whose pom gets {@code repositories}. The instances of all copies share one store. */
    private void buildAndStart(Maven maven, String name, String repositories, int port) throws Exception {
        Path example = folder.resolve(name);
        FileSystemUtils.copyRecursively(folder.resolve("dispatch/examples/site-watch"), example);
        Path pom = example.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replace("<build>", repositories + "<build>"));
        maven.run(example, "package");
        instances.add(Program.java(
                folder,
                List.of(
                        "-jar",
                        name + "/target/site-watch.jar",
                        "--server.port=" + port,
                        "--watch.interval=1s",
                        "--dispatch.cluster.name=" + folder.getFileName())));
    }

    private static void assertComplete(Path release) throws IOException {
        assertThat(entries(file(release, "-sources.jar"))).contains("dev/dispatch/worker/Worker.java");
        assertThat(entries(file(release, "-javadoc.jar")))
                .contains("dev/dispatch/worker/Worker.html", "dev/dispatch/registry/RegistryUnavailableException.html")
                .noneMatch(name -> name.contains("engine"));
        assertThat(file(release, "-cyclonedx.json")).content().contains("pkg:maven/com.hazelcast/hazelcast@");
    }

    private static Path file(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    /** Waits until each site was checked three times from now on. */
    private void awaitChecks() {
        checks.clear();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(checks.values()).hasSize(SITES).allMatch(count -> count >= 3));
    }
}
