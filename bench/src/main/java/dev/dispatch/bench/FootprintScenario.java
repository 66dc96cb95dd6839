package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Machine;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Ports;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.cluster.SystemUnderTest;
import dev.dispatch.bench.cluster.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures what Dispatch adds to the start, the memory and the threads of an ordinary application. */
final class FootprintScenario extends Scenario {

    private static final String PACKAGE = "dev.dispatch.bench.footprint.";

    /** What the starter brings to an application, or the starter itself. */
    private static final Pattern DISPATCH = Pattern.compile("(dispatch-|hazelcast-\\d).*(?<!-tests)\\.jar");

    private static final Duration LIMIT = Duration.ofMinutes(3);

    FootprintScenario() {
        super(
                "footprint",
                "One application with Spring MVC, JDBC and PostgreSQL, without Dispatch, with one kind, and with that kind and a CDS archive. They start alternately.",
                List.of(
                        new Column("seconds", "started after s", 1),
                        new Column("start", "CPU s to start", 2),
                        new Column("cpu", "CPU s after the window", 2),
                        new Column("resident", "resident MB", 0),
                        new Column("threads", "threads", 0)),
                "After its start, the application answers one request, and one worker takes a turn each second. Memory and threads are"
                        + " those after the window. Processor time includes the JIT compilers, but not the database. The first start creates the tables.");
    }

    @Override
    Duration defaultWindow() {
        return Duration.ofSeconds(3);
    }

    @Override
    List<Row> rows(BenchContext context) {
        return context.attemptAll(Row.labels("Dispatch", "–"), () -> {
            try (PostgresqlStore database = new PostgresqlStore(context.logs())) {
                database.empty();
                return alternate(context, database);
            }
        });
    }

    private static List<Row> alternate(BenchContext context, PostgresqlStore database) {
        Map<String, ProcessBuilder> processes = new LinkedHashMap<>();
        processes.put("none", process(context, "", database.urlWithUser()));
        context.workers().builds(context.project()).forEach((build, classPath) -> {
            // An older build could not open the tables of a newer one
            String schema = "build" + processes.size();
            database.execute("CREATE SCHEMA " + schema);
            String url = database.urlWithUser() + "&currentSchema=" + schema;
            String jars = jarsOfDispatch(classPath);
            processes.put(build, process(context, jars, url));
            Path archive = train(context, jars, context.logs().resolve(schema + ".jsa"));
            processes.put(build + " with CDS", process(context, jars, url, "-XX:SharedArchiveFile=" + archive));
        });
        Map<String, List<Measurements>> runs = new LinkedHashMap<>();
        for (int run = 0; run < context.repeat(); run++) {
            processes.forEach((build, process) -> {
                Measurements measured = measure(context, process);
                context.log(Row.labels("Dispatch", build), measured);
                runs.computeIfAbsent(build, key -> new ArrayList<>()).add(measured);
            });
        }
        return runs.entrySet().stream()
                .map(build -> Row.ofRuns(Row.labels("Dispatch", build.getKey()), build.getValue()))
                .toList();
    }

    /** Archives the classes of a start by the recipe of the manual, with the URL of a database that does not exist. */
    private static Path train(BenchContext context, String jarsOfDispatch, Path archive) {
        ProcessBuilder training = process(
                context,
                jarsOfDispatch,
                "jdbc:postgresql:unused",
                "-XX:ArchiveClassesAtExit=" + archive,
                "-Dspring.context.exit=onRefresh");
        Path log = context.logs().resolve("training.log");
        try (Node node = Node.start("training", Machine.LOOPBACK, Ports.http(0), training, log)) {
            node.awaitEnd(LIMIT);
        }
        if (!Files.exists(archive)) {
            throw new BenchException("the training run has written no archive; see " + log);
        }
        return archive;
    }

    /** Leaves out the other libraries of a center, which Spring Boot would configure. */
    private static String jarsOfDispatch(String classPath) {
        String jars = Stream.of(classPath.split(File.pathSeparator))
                .flatMap(
                        entry -> entry.endsWith("*") ? filesBeside(Path.of(entry)).stream() : Stream.of(Path.of(entry)))
                .filter(file -> DISPATCH.matcher(file.getFileName().toString()).matches())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        if (jars.isEmpty()) {
            throw new BenchException("%s has no jar of Dispatch".formatted(classPath));
        }
        return jars;
    }

    private static List<Path> filesBeside(Path wildcard) {
        try (Stream<Path> files = Files.list(wildcard.toAbsolutePath().getParent())) {
            return files.toList();
        } catch (IOException e) {
            throw new BenchException("cannot read " + wildcard, e);
        }
    }

    private static ProcessBuilder process(
            BenchContext context, String jarsOfDispatch, String url, String... jvmOptions) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(context.centerOptions().options());
        command.addAll(List.of(jvmOptions));
        // The application, and the libraries of bench/footprint/pom.xml
        String plain =
                "%1$s/bench/target/dispatch-bench.jar:%1$s/bench/target/footprint/*".formatted(context.project());
        command.addAll(List.of("-cp", jarsOfDispatch.isEmpty() ? plain : plain + File.pathSeparator + jarsOfDispatch));
        command.addAll(List.of(
                PACKAGE + "PlainApplication",
                "--server.address=" + Machine.LOOPBACK.address(),
                "--server.port=" + Ports.http(0),
                "--spring.datasource.url=" + url));
        if (!jarsOfDispatch.isEmpty()) {
            command.addAll(List.of(
                    "--spring.main.sources=" + PACKAGE + "Counters",
                    "--dispatch.bind-address=127.0.0.1",
                    "--dispatch.cluster.port=" + Ports.cluster(0)));
        }
        return SystemUnderTest.process(Map.of(), command.toArray(String[]::new));
    }

    private static Measurements measure(BenchContext context, ProcessBuilder process) {
        long start = System.nanoTime();
        Path log = context.logs().resolve("footprint.log");
        try (Node node = Node.start("footprint", Machine.LOOPBACK, Ports.http(0), process, log)) {
            Wait.until("the application has started", LIMIT, () -> {
                node.requireAlive();
                return node.output().contains("Started PlainApplication");
            });
            Measurements started =
                    new Measurements().with("seconds", Wait.secondsSince(start)).with("start", node.cpuSeconds());
            context.http().send(Http.get(node.uri("/")));
            Wait.sleep(context.window());
            Measurements all = started.with("cpu", node.cpuSeconds())
                    .with("resident", node.residentBytes() / 1e6)
                    .with("threads", node.threads());
            node.terminate(); // so that the next start is no recovery from a crash
            node.awaitEnd(LIMIT);
            return all;
        }
    }
}
