package dev.dispatch.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that was compiled against a released starter runs on today's, and continues with what it stored. */
class ReleasedProgramIT {
    static final String RELEASE = "732c7881";
    private static final Path SOURCES = Path.of("src/starter/src/test/resources/released", RELEASE);
    private static final String OPEN = "The shop is open";
    private static final String TESTED = "Tested [at=1, cron=3, every=3, fail=0, later=2, never=0, once=1]";
    private static final int SIGTERM_STATUS = 143;

    private final Path folder;
    private final int port = FreePorts.first();

    ReleasedProgramIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void programStillCompiles() throws IOException {
        Builds.compile(SOURCES, Builds.classPath(folder, Host.JAR), folder);
    }

    @Test
    void compiledProgramContinuesAfterAFullStop() throws Exception {
        String database = PostgresqlServer.shared().createDatabase();
        Path released = Builds.starter(RELEASE, folder);
        Builds.compile(SOURCES, Builds.classPath(folder, released), folder);

        try (Program before = start(released, database)) {
            before.awaitOutput(OPEN);
            assertThat(start(Host.JAR, database).awaitExit(1))
                    .as("today's version beside the released one")
                    .contains("stop all")
                    .doesNotContain("Enlisted");
            assertThat(stop(before))
                    .contains(TESTED, "Enlisted 3", "[Ada 1 3.00 paused, Bob 1 1.50 asleep, Cy 1 1.50 scheduled]");
        }
        try (Program after = start(Host.JAR, database)) {
            after.awaitOutput(OPEN);
            assertThat(stop(after))
                    .contains(TESTED, "Enlisted 0", "[Ada 2 6.00 paused, Bob 1 1.50 asleep, Cy 1 1.50 scheduled]");
        }
    }

    private Program start(Path starter, String database) throws IOException {
        return Program.java(
                folder,
                List.of(
                        "-cp",
                        Builds.classPath(folder, starter),
                        "com.example.shop.Shop",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--spring.datasource.url=" + database,
                        "--spring.datasource.username=" + PostgresqlServer.USER,
                        "--spring.datasource.password=" + PostgresqlServer.PASSWORD,
                        "--dispatch.store.type=application",
                        "--dispatch.cluster.discovery=database",
                        "--dispatch.bind-address=127.0.0.1",
                        "--dispatch.cluster.port=" + port));
    }

    private static String stop(Program program) throws IOException, InterruptedException {
        program.process().destroy();
        return program.awaitExit(SIGTERM_STATUS);
    }
}
