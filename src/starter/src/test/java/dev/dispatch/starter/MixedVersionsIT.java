package dev.dispatch.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.ledger.LedgerApplication;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;

/** A released starter with another protocol and today's never act beside each other, whichever starts first. */
@Nightly
class MixedVersionsIT {
    private static final String RELEASE_WITH_SAME_TABLES = "5596eab3";
    private static final String OTHER_PROTOCOL = "The protocol of this version is";
    private static final String WAITS = "This instance takes no turns and no changes";
    private static final String ACTS = "This instance takes turns and changes";
    private static final String MEETS = "--dispatch.cluster.discovery=database";
    private static final String LIST = "SELECT epoch, voters FROM dispatch_cluster";

    /** One turn a second. After so many, each timeout of the member list has passed. */
    private static final int WATCHED_TURNS = 17;

    private final Path folder;
    private final String database = PostgresqlServer.shared().createDatabase();
    private final JdbcTemplate sql =
            new JdbcTemplate(new DriverManagerDataSource(database, PostgresqlServer.USER, PostgresqlServer.PASSWORD));
    private final int firstPorts = FreePorts.first();

    /** Beyond the ports at which the instances look for each other. */
    private final int secondPorts = IntStream.generate(FreePorts::first)
            .filter(port -> Math.abs(port - firstPorts) > 200)
            .findFirst()
            .orElseThrow();

    MixedVersionsIT(@TempDir Path folder) {
        this.folder = folder;
    }

    /** {@link ReleasedProgramIT} has the refusal of today's version if the two meet. */
    @Test
    void todaysVersionWaitsForTheReleasedOne() throws Exception {
        try (Program first = start(Builds.starter(ReleasedProgramIT.RELEASE, folder), firstPorts)) {
            first.awaitOutput(LedgerApplication.READY);
            sql.execute("DROP TABLE dispatch_history");

            assertWaitsFor(first, Host.JAR);
        }
    }

    @Test
    void releasedVersionIsRefusedOrWaitsForTodaysOne() throws Exception {
        Path released = Builds.starter(ReleasedProgramIT.RELEASE, folder);
        try (Program first = start(Host.JAR, firstPorts)) {
            first.awaitOutput(LedgerApplication.READY);
            assertThat(start(released, secondPorts).awaitExit(1)).contains("written by a newer version");
            sql.execute("DROP TABLE dispatch_history");
            assertThat(start(released, secondPorts, MEETS).awaitExit(1)).contains("stop all");

            assertWaitsFor(first, released);
        }
    }

    /**
     * That release has today's tables, so a start that misses the other version joins it later, at its stored address.
     */
    @Test
    void todaysVersionIsRefusedBeside5596eab3() throws Exception {
        try (Program first = start(Builds.starter(RELEASE_WITH_SAME_TABLES, folder), firstPorts)) {
            first.awaitOutput(LedgerApplication.READY);
            Map<String, Object> list = sql.queryForMap(LIST);

            assertThat(start(Host.JAR, secondPorts, MEETS).awaitExit(1)).contains(OTHER_PROTOCOL);
            try (Program second = start(Host.JAR, secondPorts)) {
                second.awaitOutput(OTHER_PROTOCOL);
            }

            book(firstPorts, "beside");
            assertThat(sql.queryForMap(LIST)).isEqualTo(list);
        }
    }

    @Test
    void starterOf5596eab3WaitsForTodaysVersion() throws Exception {
        Path released = Builds.starter(RELEASE_WITH_SAME_TABLES, folder);
        try (Program first = start(Host.JAR, firstPorts)) {
            first.awaitOutput(LedgerApplication.READY);
            assertWaitsFor(first, released);
        }
    }

    /** Starts an instance that shares only the database with the first one. */
    private void assertWaitsFor(Program first, Path starter) throws IOException {
        book(firstPorts, "before");
        Map<String, Object> list = sql.queryForMap(LIST);
        try (Program second = start(starter, secondPorts)) {
            second.awaitOutput(WAITS);

            int turns = turns();
            await().atMost(Duration.ofMinutes(2)).until(() -> turns() >= turns + WATCHED_TURNS);
            second.awaitOutput("Started LedgerApplication");

            assertThatThrownBy(() -> book(secondPorts, "refused")).isInstanceOf(HttpServerErrorException.class);
            book(firstPorts, "beside");
            assertThat(second.output()).doesNotContain(ACTS);
            assertThat(sql.queryForMap(LIST)).isEqualTo(list);

            first.process().destroy();
            second.awaitOutput(ACTS);
            second.awaitOutput(LedgerApplication.READY);
            book(secondPorts, "after");
            await().untilAsserted(
                            () -> assertThat(sql.queryForObject("SELECT state FROM dispatch_workers", String.class))
                                    .contains("[\"before\",\"beside\",\"after\"]"));
        }
    }

    private int turns() {
        return Objects.requireNonNull(
                sql.queryForObject("SELECT coalesce(max(turn), 0) FROM dispatch_workers", Integer.class));
    }

    private static void book(int ports, String entry) {
        RestClient.create("http://127.0.0.1:" + webPort(ports))
                .post()
                .uri("/Ada/" + entry)
                .retrieve()
                .toBodilessEntity();
    }

    private static int webPort(int ports) {
        return ports + 20;
    }

    private Program start(Path starter, int ports, String... settings) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-cp",
                Builds.classPath(Host.CLASSES, starter),
                LedgerApplication.class.getName(),
                "--spring.profiles.active=first",
                "--server.address=127.0.0.1",
                "--server.port=" + webPort(ports),
                "--spring.datasource.url=" + database,
                "--spring.datasource.username=" + PostgresqlServer.USER,
                "--spring.datasource.password=" + PostgresqlServer.PASSWORD,
                "--dispatch.store.type=application",
                "--dispatch.workers.accounts.await-store=true",
                "--dispatch.bind-address=127.0.0.1",
                "--dispatch.cluster.port=" + ports,
                // So that a busy machine does not count as frozen
                "--dispatch.cluster.failure-detection=20s"));
        arguments.addAll(List.of(settings));
        return Program.java(folder, arguments);
    }
}
