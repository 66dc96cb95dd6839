package dev.dispatch.functional.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.HookedApplication;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.Slow;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An application with the shutdown hook of Spring Boot is told to stop while its engine starts. */
@Slow
class StopDuringStartTests {
    private static final int SIGTERM_STATUS = 143;

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final String cluster = "--dispatch.cluster.name=stopped-" + FreePorts.first();

    static class StoppedApplication {
        /** The first arguments are the port, and the method in which the process stops. */
        public static void main(String[] arguments) {
            SpringApplication application = new InstanceBuilder(HookedApplication.class)
                    .inCluster(Integer.parseInt(arguments[0]))
                    .beans(HookedApplication.when(arguments[1], "getCluster", () -> {
                        signal();
                        waitLikeHazelcast();
                    }))
                    .singleton("database", new SlowDatabase())
                    .build();
            // Otherwise the process can end before Spring Boot has reported the failed start
            CompletableFuture<Boolean> reported = new CompletableFuture<>();
            application.addInitializers(
                    context -> SpringApplication.getShutdownHandlers().add(reported::join));
            try {
                application.run(arguments);
            } finally {
                reported.complete(true);
            }
        }

        private static void signal() {
            new Thread(() -> System.exit(SIGTERM_STATUS)).start();
        }

        /** The process stops while the first connection is being made. */
        private static final class SlowDatabase extends DriverManagerDataSource {
            @Override
            public Connection getConnection() throws SQLException {
                signal();
                try {
                    return new CompletableFuture<Connection>()
                            .orTimeout(5, TimeUnit.SECONDS)
                            .get();
                } catch (InterruptedException | ExecutionException e) {
                    throw new SQLException("interrupted", e);
                }
            }
        }

        /** Spring interrupts only a thread that waits without a timeout. */
        private static void waitLikeHazelcast() {
            try {
                new CompletableFuture<>()
                        .completeOnTimeout("answer", 1, TimeUnit.SECONDS)
                        .get();
            } catch (InterruptedException | ExecutionException e) {
                LoggerFactory.getLogger(StoppedApplication.class).error("The wait has failed", e);
                Thread.currentThread().interrupt();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"none, ClusterClock.of", "sqlite, MembershipService.start", "application, DataSource.getConnection"})
    void stopIsQuiet(String store, String method, @TempDir Path folder) throws Exception {
        assertStopsQuietly(store, method, folder);
    }

    /** The instances share a store, but search for each other at different ports. */
    @Test
    @Nightly
    void stopOfAnInstanceThatHasMissedItsPeerIsQuiet(@TempDir Path folder) throws Exception {
        var first = dispatch.application(HookedApplication.class)
                .run(cluster, "--dispatch.store.type=sqlite", "--dispatch.store.file=" + folder.resolve("db"));
        assertStopsQuietly("sqlite", "LocalInstance.announce", folder);
        assertThat(first.isRunning()).isTrue();
    }

    private void assertStopsQuietly(String store, String method, Path folder) throws Exception {
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StoppedApplication.class.getName(),
                        String.valueOf(FreePorts.first()),
                        method,
                        cluster,
                        "--logging.level.com.hazelcast=warn",
                        "--logging.level.dev.dispatch=info",
                        "--dispatch.store.type=" + store,
                        "--dispatch.store.file=" + folder.resolve("db"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(log)
                    .content()
                    .doesNotContain(" ERROR ", "\tat ", "the store is away")
                    .contains("Stopped during the start");
            assertThat(process.exitValue()).isEqualTo(SIGTERM_STATUS);
        } finally {
            process.destroyForcibly();
        }
    }
}
