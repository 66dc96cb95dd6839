package dev.dispatch.faults;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.function.ThrowingSupplier;

/** Prints the table of faults on real processes, and fails if a scenario misses what it must show. Arguments: {@code [RUNS] [SCENARIO...]}. */
@SuppressWarnings("SystemOut") // the table
public final class MeasureFaults {
    /** The jars of a small application. Each further one would slow its start. */
    private static final Pattern NEEDED =
            Pattern.compile("(spring-(aop|beans|context|core|expression|jdbc|tx|boot(-autoconfigure|-health)?)"
                    + "|jackson-\\w+|logback-\\w+|(jul-to-)?slf4j(-api)?|commons-logging|micrometer-(commons|observation)"
                    + "|jspecify|hazelcast|HikariCP|postgresql)-[\\d.]+jar");

    private static final String LEGEND = """
            Times are the median and the worst, in seconds. The logs are in %s.
            - lost: acknowledged changes that the final state lacks. Where more instances are killed than a worker has backups, those of the last 2 s are no miss.
            - both sides: turns that a worker began on its less active side of a cut, from 1 s after the cut until its healing; and, except after such a kill, \
            turns that began from an older state than an earlier turn. A turn that ran at the moment of the cut may be repeated.
            - goes on: from the fault until one side has begun a turn of each worker, and acknowledged a change. A worker is due every 0.5 s. A restart follows its kill at once.
            - after engine start: the same, without the start of the first JVM and its beans.
            - longest pause: between two turns of a worker, from the fault until whole.
            - whole: from the healing, or the start of the new processes, until all instances are ready, healthy members of one cluster.
            """;

    private MeasureFaults() {}

    public static void main(String[] arguments) throws IOException {
        boolean hasRuns = arguments.length > 0 && arguments[0].matches("[1-9]\\d{0,3}");
        int runs = hasRuns ? Integer.parseInt(arguments[0]) : 10;
        List<Scenario> scenarios = Stream.of(arguments)
                .skip(hasRuns ? 1 : 0)
                .map(MeasureFaults::scenario)
                .distinct()
                .toList();
        if (!System.getProperty("user.name").equals("root")) {
            exit("network namespaces need root");
        }
        Path logs = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "faults-");
        List<Row> rows =
                run(scenarios.isEmpty() ? List.of(Scenario.values()) : scenarios, runs, java(archive(logs)), logs);
        System.out.println(Row.header());
        rows.forEach(System.out::println);
        System.out.print("\n" + LEGEND.formatted(logs));
        System.exit(rows.stream().anyMatch(Row::hasMisses) ? 1 : 0);
    }

    private static Scenario scenario(String title) {
        Optional<Scenario> found = Stream.of(Scenario.values())
                .filter(each -> each.title().equals(title))
                .findAny();
        if (found.isEmpty()) {
            exit("%s is neither a number of runs nor one of %s"
                    .formatted(
                            title,
                            Stream.of(Scenario.values()).map(Scenario::title).collect(joining(", "))));
        }
        return found.orElseThrow();
    }

    private static void exit(String mistake) {
        System.err.println("dispatch: " + mistake);
        System.exit(2);
    }

    /** Runs some idle scenarios side by side, and one busy scenario beside them. */
    static List<Row> run(List<Scenario> scenarios, int runs, List<String> java, Path logs) {
        ExecutorService idle = Executors.newFixedThreadPool(3);
        ExecutorService busy = Executors.newSingleThreadExecutor();
        List<CompletableFuture<Row>> rows = scenarios.stream()
                .map(scenario -> CompletableFuture.supplyAsync(
                                ThrowingSupplier.of(() -> scenario.run(runs, java, logs)),
                                scenario.pace() == Scenario.Pace.IDLE ? idle : busy)
                        .whenComplete((row, failure) -> System.err.println(failure == null ? row : failure)))
                .toList();
        List.of(idle, busy).forEach(ExecutorService::shutdown);
        return rows.stream().map(CompletableFuture::join).toList();
    }

    /** The command of an instance. */
    static List<String> java(String... options) {
        // An archive of classes needs the jars first
        Stream<String> ownClasses = classPath()
                .filter(entry -> !entry.endsWith(".jar") || name(entry).startsWith("dispatch-"));
        List<String> command = jvm(Stream.concat(jars(), ownClasses), options);
        command.add(LedgerApplication.class.getName());
        return command;
    }

    /** Archives the classes that an instance loads from jars, and returns the option that uses the archive. */
    private static String archive(Path folder) throws IOException {
        Path classes = folder.resolve("classes.txt");
        String option = "-XX:SharedArchiveFile=" + folder.resolve("classes.jsa");
        try (Cluster cluster = new Cluster(java("-XX:DumpLoadedClassList=" + classes), folder.resolve("training"))) {
            cluster.start(1);
            new Run(cluster, new Row(Scenario.KILL_ONLY)).check();
            cluster.stop(cluster.instances());
        }
        Path log = folder.resolve("classes.log");
        Process dump = new ProcessBuilder(jvm(jars(), "-Xshare:dump", "-XX:SharedClassListFile=" + classes, option))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (dump.onExit().join().exitValue() != 0) {
            exit("the JVM cannot archive its classes; see " + log);
        }
        return option;
    }

    private static List<String> jvm(Stream<String> classPath, String... options) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms96m",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-XX:+DisplayVMOutputToStderr",
                "-Xlog:disable",
                "-cp",
                classPath.collect(joining(File.pathSeparator))));
        command.addAll(List.of(options));
        return command;
    }

    private static Stream<String> jars() {
        return classPath().filter(entry -> NEEDED.matcher(name(entry)).matches());
    }

    private static Stream<String> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
    }

    private static String name(String entry) {
        return new File(entry).getName();
    }
}
