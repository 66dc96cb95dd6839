package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.web.Visitor;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.json.JsonMapper;

/** Starts of centers that are refused, fail, or have unusual settings or surroundings. */
class StartIT {
    private static final Pattern LINKED_FILE = Pattern.compile("(?:href|src)=\"(/[^\"]+\\.(?:css|js|svg))\"");
    private static final String PASSWORD = "correct horse battery";

    @RegisterExtension
    static final ProcessCluster cluster = new ProcessCluster();

    @AfterEach
    void kill() {
        cluster.kill();
    }

    /** Also with the language and variables of other programs, and a locale in which Java cannot read the city. */
    @Test
    void refusedStartIsOneLineInEveryEnvironment() {
        Map<String, String> environment =
                Map.of("LC_ALL", "C", "DEBUG", "1", "TRACE", "1", "PORT", "-1", "CITY_NAME", "Blüdhaven");
        CenterProcess center = cluster.startIn(
                Path.of("."), "java -XX:TieredStopAtLevel=1 -Duser.language=ar -jar target/dispatch.jar", environment);

        assertRefused(center, "has characters that cannot be read in this locale; set LC_ALL=C.UTF-8");
        assertThat(center.output()).contains("PORT=-1: must be greater than or equal to 0");
    }

    @Test
    @Nightly
    void libraryOfSqliteThatCannotBeUnpackedIsRefused() {
        CenterProcess center =
                cluster.start(Map.of("DISPATCH_STORE", "sqlite", "DISPATCH_JAVA_OPTS", "-Dorg.sqlite.tmpdir=/proc"));

        assertRefused(center, "DISPATCH_STORE=sqlite: cannot unpack or load the library of SQLite in /proc");
    }

    @Test
    void centerThatRunsOutOfMemoryEndsWithStatusThree() {
        CenterProcess center = cluster.start(Map.of("DISPATCH_JAVA_OPTS", "-Xmx8m -XX:+UseSerialGC"));

        assertThat(center.exitStatus()).isEqualTo(3);
        assertThat(center.output()).contains("java.lang.OutOfMemoryError");
    }

    /** Bean definitions of the build know neither a management server of its own nor a filter for forwarded headers. */
    @Test
    void settingsOfSpringBootAreUsed() throws IOException {
        int port = FreePorts.first();
        CenterProcess center = cluster.start(Map.of(
                "PORT", "0",
                "DISPATCH_PASSWORD", PASSWORD,
                "MANAGEMENT_SERVER_PORT", "" + port,
                "SERVER_FORWARD_HEADERS_STRATEGY", "framework",
                "LOGGING_STRUCTURED_FORMAT_CONSOLE", "ecs"));
        await().atMost(Duration.ofSeconds(150)).until(new CenterApi(URI.create("http://localhost:" + port))::isReady);
        URI url = center.url();

        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.2"))) {
            assertThat(other.isBound()).isTrue();
        }
        HttpResponse<String> forwarded =
                new Visitor(url.getPort()).get("/api/centers", "X-Forwarded-Host", "unknown.example");
        assertThat(forwarded.statusCode()).isEqualTo(421);

        String[] browser = {"Accept", "text/html", "Accept-Language", "en", "User-Agent", "Mozilla/5.0 (X11)"};
        assertThat(new Visitor(port).get("/actuator/metrics", browser).body())
                .contains("Log in on the page of this center");

        new CenterApi(url, PASSWORD).send("POST", "/api/heroes", "{\"name\": \"Batman\"}");
        await().untilAsserted(() -> assertThat(center.output().lines().map(new JsonMapper()::readTree))
                .anySatisfy(line -> {
                    assertThat(line.path("message").asString()).isEqualTo("dispatcher from 127.0.0.1 enlisted Batman");
                    assertThat(line.at("/user/name").asString()).isEqualTo("dispatcher");
                    assertThat(line.at("/client/address").asString()).isEqualTo("127.0.0.1");
                    assertThat(line.at("/event/action").asString()).isEqualTo("enlisted");
                    assertThat(line.at("/event/outcome").asString()).isEqualTo("success");
                    assertThat(Instant.parse(line.path("@timestamp").asString()))
                            .isNotNull();
                }));

        CenterProcess other = cluster.start(Map.of("PORT", "0", "DISPATCH_PASSWORD", "open sesame, open sesame"));
        assertRefused(other, "DISPATCH_PASSWORD differs from that of the instance at http://localhost:");
        assertThat(other.output() + center.output()).doesNotContain(PASSWORD).doesNotContain("sesame");
    }

    /** A build replaces the files of running centers, and a clean deletes them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "bin/center",
                "java -XX:TieredStopAtLevel=1 -Duser.language=ar -Duser.country=EG -jar target/dispatch.jar"
            })
    @Nightly
    void centerGoesOnWithoutItsFilesAndInEveryLanguage(String command, @TempDir Path project) throws Exception {
        // with their times, which the archive of classes knows
        Process copy = new ProcessBuilder(
                        "cp", "-Rp", "--parents", "bin", "target/center", "target/dispatch.jar", "" + project)
                .start();
        assertThat(copy.waitFor()).isZero();
        CenterProcess center = cluster.startIn(
                project,
                command,
                Map.of("CITY_NAME", "Smallville", "PORT", "0", "DISPATCH_TRUSTED_PROXIES", "127.0.0.0/8"));
        CenterApi api = center.api();

        FileSystemUtils.deleteRecursively(project.resolve("target"));

        api.send("POST", "/api/heroes", "{\"name\": \"Batman\"}");
        String page = api.send("GET", "/").body();
        Stream<String> files = LINKED_FILE.matcher(page).results().map(file -> file.group(1));
        Stream<String> pages =
                Stream.of("/", "/heroes/Batman", "/v3/api-docs", "/swagger-ui/index.html", "/swagger-ui/index.css");
        assertThat(Stream.concat(pages, files))
                .hasSizeGreaterThan(20)
                .allSatisfy(path ->
                        assertThat(api.send("GET", path).statusCode()).as(path).isEqualTo(200));

        // programs read these numbers
        assertThat(page).contains("{&quot;count&quot;: 1000}");
        assertThat(api.send("POST", "/api/heroes", "{").body()).contains("at line 1, column 2");
        assertThat(api.send("POST", "/api/heroes/batch", "{\"count\": 0}").body())
                .contains("count must be greater than or equal to 1");

        HttpResponse<String> proxied =
                new Visitor(api.url().getPort()).get("/", "X-Forwarded-Proto", "https", "Accept", "text/html");
        assertThat(proxied.headers().allValues("Set-Cookie"))
                .singleElement()
                .asString()
                .contains("; Secure");

        center.terminate();
        assertThat(center.exitStatus()).as(center.output()).isEqualTo(143);
    }

    /**
     * Its log is longer than a pipe holds. Standard error goes into the same pipe, and Logback warns there during the
     * stop.
     */
    @Test
    void centerStartsAndStopsWhileNobodyReadsItsLog(@TempDir Path folder) throws IOException {
        Path pipe = folder.resolve("pipe");
        Path script = Files.writeString(
                folder.resolve("unread"), "mkfifo %1$s; exec bin/center 1<>%1$s 2>&1".formatted(pipe));
        int port = FreePorts.first();
        CenterProcess center = cluster.startIn(
                Path.of("."),
                "bash " + script,
                Map.of("PORT", "" + port, "LOGGING_LEVEL_ORG_SPRINGFRAMEWORK", "trace"));
        CenterApi api = new CenterApi(URI.create("http://localhost:" + port));
        await().atMost(Duration.ofSeconds(150)).until(api::isReady);

        assertThat(api.metric("dispatch_log_dropped_lines_total")).isPositive();
        // A short line could still fit into the pipe
        Answer filled = Answer.of(Map.of("LC_ALL", "C"), "dd", "if=/dev/zero", "of=" + pipe, "bs=1", "oflag=nonblock");
        assertThat(filled.output()).contains("Resource temporarily unavailable");

        center.terminate();
        assertThat(center.exitStatus()).isEqualTo(143);
    }

    /** The file was locked at the start, so only later could the center see what is in it. */
    @Test
    void centerEndsIfStoreRefusesItAfterItsStart(@TempDir Path folder) throws SQLException {
        Path file = folder.resolve("heroes.db");
        try (Connection stranger = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = stranger.createStatement()) {
            statement.execute("BEGIN EXCLUSIVE");
            statement.execute("CREATE TABLE recipes (name TEXT)");
            CenterProcess gotham = cluster.start(
                    Map.of("PORT", "0", "DISPATCH_STORE", "sqlite", "DISPATCH_STORE_FILE", file.toString()));
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> gotham.output().contains(file + " is locked by another program; retrying"));
            await().atMost(Duration.ofSeconds(60)).until(() -> gotham.output().contains("but is not ready yet"));
            assertThat(gotham.output()).doesNotContain("is ready");
            statement.execute("COMMIT");

            assertThat(gotham.exitStatus()).isEqualTo(1);
            assertThat(gotham.output())
                    .contains(file + " has the tables of another program")
                    .doesNotContain("\tat ");
        }
    }

    @Test
    @Nightly
    void newcomerJoinsWhileOldestCenterIsFrozen() {
        CenterProcess gotham = cluster.start("Gotham").get(0);
        gotham.api();
        CenterApi metropolis = cluster.start("Metropolis").get(0).api();

        gotham.freeze();

        CenterProcess newcomer = cluster.start("Capitol").get(0);
        CenterApi capitol = newcomer.api();
        assertThat(newcomer.output())
                .contains("127.0.0.1:" + cluster.firstMemberPort() + " is in use but does not answer");
        await().untilAsserted(() -> assertThat(capitol.get("/api/centers").findValuesAsString("city"))
                .containsExactly("Metropolis", "Capitol"));
        assertThat(metropolis.idOf("Capitol")).isEqualTo(capitol.idOf("Capitol"));
    }

    @Test
    void stopWhileTheMemberStartsIsQuiet() {
        assertStopsQuietly(Duration.ZERO);
    }

    @Test
    @Nightly
    void stopAtAnyMomentOfAJoinIsQuiet() {
        CenterProcess gotham = cluster.start("Gotham").get(0);
        gotham.api();

        for (int millis = 0; millis <= 6_000; millis += 500) {
            assertStopsQuietly(Duration.ofMillis(millis));
        }

        assertThat(gotham.output()).doesNotContain(" ERROR ", "\tat ", "Lost ");
    }

    /** Stops a center this long after its member has begun to start. */
    private static void assertStopsQuietly(Duration delay) {
        CenterProcess center = cluster.start(Map.of("PORT", "0", "LOGGING_LEVEL_COM_HAZELCAST_CORE", "info"));
        await().atMost(Duration.ofSeconds(150))
                .during(delay)
                .until(() -> center.output().contains("is STARTING"));

        center.terminate();

        assertThat(center.exitStatus()).as(center.output()).isEqualTo(143);
        assertThat(center.output())
                .containsAnyOf("Stopped during the start", "is shutting down")
                .doesNotContain(" ERROR ", "\tat ");
    }

    private static void assertRefused(CenterProcess center, String reason) {
        assertThat(center.exitStatus()).isEqualTo(1);
        // On a busy machine, a running center can answer too late
        assertThat(center.output().lines().filter(line -> !line.contains("is in use but does not answer")))
                .singleElement()
                .asString()
                .contains(reason);
    }
}
