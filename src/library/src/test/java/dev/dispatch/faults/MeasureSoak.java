package dev.dispatch.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dispatch.faults.Setup.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.springframework.boot.convert.DurationStyle;

/** The program behind {@code bin/measure soak}. Its exit code is 1 after a violation, and 2 after a wrong argument. */
@SuppressWarnings("SystemOut") // the report
public final class MeasureSoak {
    /**
     * Keys are deleted ten minutes after their expiry. In a shorter run, their table can still grow in the second half.
     */
    private static final Duration SHORTEST_FOR_LEVELS = Duration.ofMinutes(40);

    private MeasureSoak() {}

    public static void main(String[] arguments) throws IOException {
        Duration duration = Duration.ofHours(1);
        Duration interval = Duration.ofMinutes(1);
        long seed = new Random().nextInt(1_000_000);
        for (int index = 0; index < arguments.length; index += 2) {
            String option = arguments[index];
            String value = index + 1 < arguments.length ? arguments[index + 1] : "";
            switch (option) {
                case "--duration" -> duration = time(option, value);
                case "--fault-interval" -> interval = time(option, value);
                case "--seed" -> {
                    require(value.matches("\\d{1,18}"), "--seed " + value + ": must be a number such as 7");
                    seed = Long.parseLong(value);
                }
                default -> require(false, "unknown argument " + option + "; see bin/measure --help");
            }
        }
        require(System.getProperty("user.name").equals("root"), "network namespaces need root");
        System.exit(run(duration, interval, seed) ? 0 : 1);
    }

    private static boolean run(Duration duration, Duration interval, long seed) throws IOException {
        Path logs = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "soak-");
        System.out.printf("The seed is %d. Faults and samples are logged in %s%n", seed, logs.resolve("harness.log"));
        List<String> command = new ArrayList<>(InstanceCommand.accounts(AccountCluster.HEAP_MEGABYTES));
        // By default, a full collection leaves some garbage in place, which would count as used heap
        command.add(1, "-XX:MarkSweepDeadRatio=0");
        command.addAll(Soak.SETTINGS);
        try (AccountCluster cluster = new AccountCluster(Database.POSTGRESQL, command, logs)) {
            Soak soak = new Soak(cluster, seed);
            String heading = heading(duration, interval, seed);
            soak.run(duration, interval);
            Files.writeString(logs.resolve("soak.svg"), soak.chart());
            String report = heading + soak.report();
            Files.writeString(logs.resolve("results.md"), report);
            System.out.printf("%s%nWrote results.md and soak.svg to %s%n", report, logs);
            soak.verify();
            if (duration.compareTo(SHORTEST_FOR_LEVELS) < 0) {
                System.out.printf("Growth fails only a run of %d minutes or more.%n", SHORTEST_FOR_LEVELS.toMinutes());
                return true;
            }
            System.out.println(soak.isLevel() ? "All resources are level." : "A resource grows in the second half.");
            return soak.isLevel();
        }
    }

    private static String heading(Duration duration, Duration interval, long seed) throws IOException {
        Process git = new ProcessBuilder("git", "describe", "--always", "--dirty").start();
        return """
                # Soak of Dispatch

                - date: %s
                - machine: %d cores
                - JDK: %s
                - Dispatch: %s
                - arguments: --duration %ds --fault-interval %ds --seed %d
                - instances: -Xmx%dm %s
                """.formatted(
                        Instant.now().truncatedTo(ChronoUnit.SECONDS),
                        Runtime.getRuntime().availableProcessors(),
                        Runtime.version(),
                        git.inputReader(UTF_8).lines().findFirst().orElse("unknown"),
                        duration.toSeconds(),
                        interval.toSeconds(),
                        seed,
                        AccountCluster.HEAP_MEGABYTES,
                        String.join(" ", Soak.SETTINGS));
    }

    private static Duration time(String option, String value) {
        require(value.matches("[1-9]\\d{0,5}[smh]"), option + " " + value + ": must be a time such as 90s, 10m or 1h");
        return DurationStyle.SIMPLE.parse(value);
    }

    private static void require(boolean condition, String mistake) {
        if (!condition) {
            System.err.println("dispatch: " + mistake);
            System.exit(2);
        }
    }
}
