package dev.dispatch.starter;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.example.host.HostApplication;
import com.example.host.Inventory;
import dev.dispatch.starter.Host.With;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

/** Applications with the jar that users get, each in a process of its own. */
@Nightly
class StarterIT {

    private static final Path NGINX = Path.of("/usr/sbin/nginx");
    private static final String MAIN = HostApplication.class.getName();
    private static final String TURN = "Turn of a worker from ";
    private static final String ADMIT_LOCAL = "-Ddispatch.web.local=true";

    /** What Dispatch and the workers of the host may add to its inventory. */
    private static final String OWN = "bean (counter\\w*|scopedTarget.counter): .*|bean .*: \\w+ dev\\.dispatch\\..*"
            + "|bean dispatchWorkersRoutes: .*|(logger|clock) dev\\.dispatch\\..*"
            + "|system property dispatch\\.(web\\.local: true|store\\.type: none)"; // which the test sets

    @TempDir
    static Path folder;

    private final List<Program> programs = new ArrayList<>();

    /** The members of a test take the first 20 ports. */
    private final int ports = FreePorts.first();

    @BeforeAll
    static void resolve() throws Exception {
        Host.resolveAll(folder);
    }

    @AfterEach
    void stop() {
        programs.forEach(Program::close);
    }

    @ParameterizedTest
    @CsvSource({
        "CACHE_API,              cache pets: com.github.benmanes.caffeine.cache.",
        "CACHE_PROVIDER,         cache pets: com.github.benmanes.caffeine.jcache.",
        "OWN_HAZELCAST,          MBean com.hazelcast: HazelcastInstance",
        "CLASSIC,                route {GET [/dispatch]}",
        "CLASSIC_WITH_LIBRARIES, route {GET [/dispatch]}"
    })
    void applicationStaysAsItIs(Host host, String fact) throws IOException {
        Program before = start(host, With.NOTHING);
        Program after = start(host, With.STARTER);

        List<String> facts = inventory(before);
        assertThat(facts).anyMatch(each -> each.startsWith(fact));
        assertThat(inventory(after)).contains("clock dev.dispatch.shaded.com.hazelcast: SteadyClock");
        assertThat(inventory(after))
                .filteredOn(each -> !each.matches(OWN))
                .hasSameElementsAs(
                        facts.stream().filter(each -> !each.matches(OWN)).toList());
        after.awaitOutput(TURN);
        assertThat(get(after, "/dispatch")).isEqualTo("parcels");
        assertThat(get(after, "/dispatch/api/workers")).contains("\"counter\"");
    }

    @Test
    void starterAddsOneJarOfAtMost25Megabytes() throws IOException {
        List<Path> added = new ArrayList<>(Host.MINIMAL.jars(folder, With.STARTER));
        added.removeAll(Host.MINIMAL.jars(folder, With.NOTHING));

        assertThat(added.stream().mapToLong(jar -> jar.toFile().length()).sum()).isLessThan(25_000_000);
        assertThat(added).map(StarterIT::artifact).containsExactly("dispatch-spring-boot-starter");
    }

    @Test
    void storeWithoutItsLibraryIsRefusedInOneLine() throws Exception {
        assertThat(start(classPath(Host.MINIMAL, With.STARTER), "-Ddispatch.store.type=sqlite")
                        .awaitExit(1))
                .contains("add the dependency org.springframework:spring-jdbc")
                .doesNotContain("\tat ");
    }

    @Test
    void applicationWithoutADatabaseIsRefusedInOneLine() throws Exception {
        assertThat(Program.java(folder, arguments(classPath(Host.MINIMAL, With.STARTER)))
                        .awaitExit(1))
                .contains("The application has no DataSource bean", "dispatch.store.type=none")
                .doesNotContain("\tat ");
    }

    @Test
    void allVersionsOfSpringBoot4ShareOneCluster() throws IOException {
        List<Program> instances = new ArrayList<>();
        for (Host host : List.of(Host.CACHE_API, Host.OWN_HAZELCAST, Host.MINIMAL)) {
            Program instance = start(host, With.STARTER);
            instance.awaitOutput(HostApplication.READY);
            instances.add(instance);
        }

        for (Program instance : instances) {
            for (String version : List.of("4.0.0", "4.1.0", SpringBootVersion.getVersion())) {
                instance.awaitOutput(TURN + version);
            }
        }
        assertThat(get(instances.get(0), "/actuator/health/dispatch")).contains("\"kinds\":{\"counter\":");
    }

    @ParameterizedTest
    @CsvSource({"CACHE_API", "OWN_HAZELCAST", "MINIMAL"})
    void statesAreCheckedOnAllVersionsOfSpringBoot4(Host host) throws IOException {
        Program instance = start(host, With.STARTER);
        instance.awaitOutput(HostApplication.READY);

        assertThat(instance.output()).contains("Count: unit is stored by its toString()");
    }

    /** A start takes only some of the paths through the code. */
    @Test
    void coreCompilesAgainstTheOldestSpringBoot(@TempDir Path classes) throws IOException {
        String oldest =
                classPath(Host.CACHE_API, With.STARTER) + File.pathSeparator + classPath(Host.MINIMAL, With.CORE);

        Builds.compile(Path.of("src/library/src/main/java"), oldest, classes);
    }

    @Test
    void springBoot3IsRefusedBeforeAnyBeanExists() throws Exception {
        assertThat(start(Host.BOOT_3, With.STARTER).awaitExit(1))
                .contains("Dispatch needs Spring Boot 4.0 or later, but this application has 3.5.0")
                .doesNotContain(HostApplication.CREATED, "\tat ");
    }

    @Test
    void applicationRunsAfterAheadOfTimeProcessing(@TempDir Path generated) throws Exception {
        String classPath = classPath(Host.MINIMAL, With.STARTER) + File.pathSeparator + generated;
        String to = generated.toString();
        String processor = "org.springframework.boot.SpringApplicationAotProcessor";
        Program.java(
                        folder,
                        List.of(
                                "-Ddispatch.store.type=none",
                                "-cp",
                                classPath,
                                processor,
                                MAIN,
                                to,
                                to,
                                to,
                                "com.example",
                                "host"))
                .awaitExit(0);
        Builds.compile(generated, classPath, generated);

        Program application = start(classPath, "-Dspring.aot.enabled=true");

        application.awaitOutput("Starting AOT-processed");
        application.awaitOutput(TURN);
    }

    @ParameterizedTest
    @CsvSource({"CORE, STARTER", "STARTER, CORE"})
    void plainAndRelocatedMembersRefuseEachOther(With first, With second) throws Exception {
        Program running = start(Host.MINIMAL, first);
        running.awaitOutput(HostApplication.READY);

        assertThat(start(Host.MINIMAL, second).awaitExit(1))
                .contains("belongs to another program")
                .doesNotContain(TURN, "\tat ");
        assertThat(get(running, "/dispatch/api/workers")).contains("\"workers\":50");
    }

    /**
     * A proxy on this machine must not get what {@code dispatch.web.local} admits. HTTP/1.0 is the only sign of a plain
     * nginx, and its default only before version 1.29.7.
     */
    @ParameterizedTest
    @CsvSource({
        "false, 1.1, server.forward-headers-strategy=none",
        "true,  1.0, server.forward-headers-strategy=none",
        "true,  1.1, spring.main.cloud-platform=kubernetes",
        "true,  1.0, server.tomcat.remoteip.remote-ip-header=X-Forwarded-For"
    })
    void consoleRefusesAnonymousRequestsThroughAProxy(boolean admitsLocal, String http, String setting)
            throws IOException {
        assumeTrue(Files.isExecutable(NGINX), "needs Debian's package nginx-light");
        String[] flags = admitsLocal ? new String[] {"-D" + setting, ADMIT_LOCAL} : new String[] {"-D" + setting};
        start(classPath(Host.MINIMAL, With.STARTER), flags).awaitOutput(HostApplication.READY);
        Path settings = Files.writeString(folder.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; events {}
                http {
                  access_log off;
                  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                  server { listen 127.0.0.1:%d; location / { proxy_pass http://127.0.0.1:%d; proxy_http_version %s; } }
                }""".formatted(port(1), port(0), http));
        programs.add(
                Program.start(folder, List.of("" + NGINX, "-p", "" + folder, "-e", "stderr", "-c", "" + settings)));

        int proxied = await().ignoreException(ResourceAccessException.class)
                .until(() -> terminateAll(port(1), "Accept", "*/*"), status -> true);
        assertThat(proxied).isEqualTo(403);
        // Tomcat trusts this header from all private addresses, and then removes it
        assertThat(terminateAll(port(0), "X-Forwarded-For", "127.0.0.1")).isEqualTo(403);
    }

    private static int terminateAll(int port, String header, String value) {
        return RestClient.create("http://127.0.0.1:" + port)
                .delete()
                .uri("/dispatch/api/workers/counter?all=true")
                .header(header, value)
                .exchangeForRequiredValue(
                        (request, response) -> response.getStatusCode().value());
    }

    private Program start(Host host, With with) throws IOException {
        List<String> flags = new ArrayList<>(List.of(ADMIT_LOCAL));
        if (host == Host.OWN_HAZELCAST) {
            // Only the application's own Hazelcast must obey hazelcast.jmx
            flags.addAll(List.of("-Dhazelcast.jmx=true", "-Dhost.hazelcast.port=" + (ports + 30)));
        }
        return start(classPath(host, with), flags.toArray(String[]::new));
    }

    private Program start(String classPath, String... flags) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-Ddispatch.store.type=none"));
        arguments.addAll(List.of(flags));
        arguments.addAll(arguments(classPath));
        Program program = Program.java(folder, arguments);
        programs.add(program);
        return program;
    }

    private List<String> arguments(String classPath) {
        return List.of(
                "-cp",
                classPath,
                MAIN,
                "--server.address=127.0.0.1",
                "--server.port=" + port(programs.size()),
                "--spring.cache.cache-names=pets",
                "--management.endpoint.health.show-details=always",
                "--dispatch.cluster.name=host-" + ports,
                "--dispatch.cluster.port=" + ports);
    }

    private int port(int program) {
        return ports + 20 + program;
    }

    private String get(Program program, String path) {
        return RestClient.create("http://127.0.0.1:" + port(programs.indexOf(program)))
                .get()
                .uri(path)
                .retrieve()
                .body(String.class);
    }

    private static List<String> inventory(Program program) throws IOException {
        program.awaitOutput(HostApplication.READY);
        return program.output()
                .lines()
                .filter(line -> line.startsWith(Inventory.PREFIX))
                .map(line -> line.substring(Inventory.PREFIX.length()))
                .toList();
    }

    private static String classPath(Host host, With with) throws IOException {
        return Stream.concat(Stream.of(Host.CLASSES), host.jars(folder, with).stream())
                .map(Path::toString)
                .collect(joining(File.pathSeparator));
    }

    private static String artifact(Path jar) {
        return jar.getName(jar.getNameCount() - 3).toString();
    }
}
