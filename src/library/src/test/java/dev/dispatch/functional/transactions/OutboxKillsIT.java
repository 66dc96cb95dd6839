package dev.dispatch.functional.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.MysqlServer;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Three processes book visits while they are killed. {@code bin/measure commits} runs it in full. */
@SuppressWarnings("SystemOut") // the figures
class OutboxKillsIT {

    private static final boolean IS_FULL = Boolean.getBoolean("full");
    private static final int VISITS = IS_FULL ? 16_000 : 1_200;
    private static final int KILLS = IS_FULL ? 25 : 2;
    private static final Duration PATIENCE = Duration.ofMinutes(6);

    private final Path folder;
    private final int port = FreePorts.first();
    private final Deque<Process> instances = new ArrayDeque<>();
    private final JdbcTemplate jdbc = new JdbcTemplate();
    private String url = "";
    private int started;

    OutboxKillsIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
        this.folder = folder;
    }

    static Stream<String> databases() {
        Stream<String> postgresql = Stream.of(PostgresqlServer.shared().createDatabase());
        return IS_FULL ? Stream.concat(postgresql, Stream.of(MysqlServer.mysql().createDatabase())) : postgresql;
    }

    @AfterEach
    void killAll() {
        kill(instances.size());
    }

    @ParameterizedTest
    @MethodSource("databases")
    void eachCommitHasItsWorkerAndNoRollbackHasOne(String database) throws IOException {
        url = database;
        jdbc.setDataSource(new DriverManagerDataSource(url, PostgresqlServer.USER, PostgresqlServer.PASSWORD));
        BookingApplication.TABLES.forEach(jdbc::execute);
        jdbc.update("INSERT INTO plan VALUES (0, 0)");
        startUpTo(3);
        jdbc.execute("CREATE INDEX by_name ON dispatch_workers (name)"); // for the turns

        for (int kills = 1; kills <= KILLS; kills++) {
            int visits = VISITS * kills / KILLS;
            jdbc.update("UPDATE plan SET visits = ?", visits);
            awaitCount("visits", count -> count >= visits - VISITS / KILLS / 2);
            kill(kills % 5 == 0 || kills == KILLS ? 3 : 1);
            startUpTo(IS_FULL || kills < KILLS ? 3 : 1); // one process is enough to work off the rest
        }
        awaitSent(VISITS);

        assertThat(count("sent WHERE visit % 5 = 0"))
                .as("turns after a rollback")
                .isZero();
        assertThat(count("sent WHERE visible = 0")).as("turns before their row").isZero();
        assertThat(count("sent WHERE ended > 0"))
                .as("turns of finished workers")
                .isZero();
        // A slow process may still finish its last bookings
        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(count("(SELECT DISTINCT visit, turn FROM sent) turns"))
                    .as("ids of turns")
                    .isEqualTo(count("visits"));
            assertThat(count("dispatch_workers")).isEqualTo(count("visits"));
        });
        System.out.printf(
                "%s: %d commits, %d repeated attempts%n", url, count("visits"), count("sent") - count("visits"));
        if (IS_FULL) {
            measureAtRest(3_000, 5); // the compilers' work
            System.out.println(measureAtRest(1_000, 200));
        }
    }

    private String measureAtRest(int visits, int pauseMillis) {
        jdbc.update("DELETE FROM sent");
        int all = count("visits") + visits;
        jdbc.update("UPDATE plan SET visits = ?, pause = ?", all, pauseMillis);
        awaitSent(all);
        List<Long> micros = jdbc.query("SELECT micros FROM sent ORDER BY micros", (row, index) -> row.getLong(1));
        return "From the call to the turn: p50 %.1f ms, p99 %.1f ms"
                .formatted(micros.get(micros.size() / 2) / 1e3, micros.get(micros.size() * 99 / 100) / 1e3);
    }

    private void awaitSent(int visits) {
        awaitCount("visits", count -> count >= visits);
        await().atMost(PATIENCE)
                .during(Duration.ofSeconds(2)) // the last bookings
                .pollInterval(Duration.ofMillis(500))
                .until(() -> count("dispatch_outbox") + count("dispatch_workers WHERE ended_at IS NULL") == 0);
    }

    private int count(String rows) {
        return Objects.requireNonNull(jdbc.queryForObject("SELECT count(*) FROM " + rows, Integer.class));
    }

    private void awaitCount(String rows, Predicate<Integer> isEnough) {
        await(rows + "; the logs are in " + folder)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(200))
                .failFast(() -> !instances.stream().allMatch(Process::isAlive))
                .until(() -> count(rows), isEnough);
    }

    private void kill(int count) {
        Stream.generate(instances::remove)
                .limit(count)
                .map(Process::destroyForcibly)
                .toList()
                .forEach(process -> process.onExit().join());
    }

    private void startUpTo(int processes) throws IOException {
        while (instances.size() < processes) {
            started++;
            instances.add(new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx256m",
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            BookingApplication.class.getName(),
                            "--url=" + url,
                            "--number=" + started,
                            "--dispatch.cluster.name=bookings-" + port,
                            "--dispatch.cluster.port=" + port,
                            "--dispatch.cluster.members=127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
                                    .formatted(port, port + 1, port + 2))
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve(started + ".log").toFile())
                    .start());
        }
        awaitCount("bookers", count -> count == started);
    }
}
