package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Machine;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Ports;
import dev.dispatch.bench.cluster.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Measures whether the cost of one instance follows its work, with many kinds, workers or dead letters. */
final class ScaleScenario extends Scenario {
    private static final Pattern JARS = Pattern.compile(WebApplication.DISPATCH + "|sqlite-jdbc-.*");
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final int CHUNK = 100_000;

    /** A job, with its name in the report. */
    private record Job(String name, Function<Application, Measurements> measurement) {}

    private static final Map<String, List<Job>> JOBS = Map.of(
            "idle",
            List.of(new Job("20 idle kinds", app -> idle(app, 20)), new Job("200 idle kinds", app -> idle(app, 200))),
            "enlist",
            List.of(new Job("enlist 100,000 repeating workers", ScaleScenario::enlist)),
            "discard",
            List.of(
                    new Job("discard 30,000 dead letters", app -> discard(app, 30_000)),
                    new Job("discard 300,000 dead letters", app -> discard(app, 300_000))),
            "asleep",
            List.of(
                    new Job("start without workers", app -> restart(app, 0)),
                    new Job("start with 2,000,000 sleeping workers", app -> restart(app, 2_000_000))));

    private final List<Job> jobs;

    private ScaleScenario(String name, List<Job> jobs) {
        super(
                name,
                "One instance of a web application on a new SQLite file. The builds run alternately.",
                List.of(
                        new Column("seconds", "took s", 2),
                        new Column("cpu", "CPU s", 1),
                        new Column("cores", "cores while idle", 3)),
                "Processor time includes the JIT compilers. That of a start includes the window after it, in which the instance"
                        + " reviews its schedules. Idle cores are those of the second window after the start.");
        this.jobs = jobs;
    }

    static List<Scenario> all() {
        return JOBS.keySet().stream()
                .sorted()
                .<Scenario>map(name -> new ScaleScenario(name, JOBS.getOrDefault(name, List.of())))
                .toList();
    }

    @Override
    List<Row> rows(BenchContext context) {
        return jobs.stream().flatMap(job -> alternate(context, job).stream()).toList();
    }

    private static List<Row> alternate(BenchContext context, Job job) {
        Map<String, List<Measurements>> runs = new LinkedHashMap<>();
        Map<String, Row> rows = new LinkedHashMap<>();
        for (int run = 0; run < context.repeat(); run++) {
            int done = run;
            context.workers().builds(context.project()).forEach((build, classPath) -> {
                List<Measurements> own = runs.computeIfAbsent(build, key -> new ArrayList<>());
                Map<String, String> labels = Row.labels("job", job.name(), "Dispatch", build);
                if (own.size() == done) { // a failed run ends the row
                    rows.put(build, context.attempt(labels, () -> {
                        own.add(job.measurement().apply(Application.withEmptyStore(context, classPath)));
                        context.log(labels, own.getLast());
                        return Row.ofRuns(labels, own);
                    }));
                }
            });
        }
        return List.copyOf(rows.values());
    }

    private static Measurements idle(Application application, int kinds) {
        long start = System.nanoTime();
        try (Node node = application.start("--bench.kinds=" + kinds)) {
            Measurements started = new Measurements().with("seconds", Wait.secondsSince(start));
            Duration window = application.context().window();
            Wait.sleep(window);
            double before = node.cpuSeconds();
            Wait.sleep(window);
            return started.with("cpu", before).with("cores", (node.cpuSeconds() - before) * 1e3 / window.toMillis());
        }
    }

    private static Measurements enlist(Application application) {
        try (Node node = application.start()) {
            return application.post(node, "/items?from=0&asleep=false&count=" + CHUNK, "");
        }
    }

    private static Measurements discard(Application application, int letters) {
        try (Node node = application.start()) {
            application.post(node, "/letters?count=" + letters, "");
            return application.post(node, "/dispatch/api/kinds/inboxes/dead-letters/discard", "{\"all\": true}");
        }
    }

    private static Measurements restart(Application application, int workers) {
        try (Node node = application.start()) {
            for (int from = 0; from < workers; from += CHUNK) {
                application.post(node, "/items?asleep=true&from=%d&count=%d".formatted(from, CHUNK), "");
            }
            node.terminate();
            node.awaitEnd(LIMIT);
        }
        long start = System.nanoTime();
        try (Node node = application.start()) {
            Measurements started = new Measurements().with("seconds", Wait.secondsSince(start));
            Wait.sleep(application.context().window());
            return started.with("cpu", node.cpuSeconds());
        }
    }

    private record Application(BenchContext context, String jars, Path store) {

        static Application withEmptyStore(BenchContext context, String classPath) {
            Path store = context.logs().toAbsolutePath().resolve("scale.db");
            try {
                for (String part : List.of("", "-wal", "-shm")) {
                    Files.deleteIfExists(Path.of(store + part));
                }
            } catch (IOException e) {
                throw new BenchException("cannot delete " + store, e);
            }
            return new Application(context, WebApplication.jars(classPath, JARS), store);
        }

        Node start(String... settings) {
            List<String> arguments = new ArrayList<>(List.of(
                    "--dispatch.store.type=sqlite",
                    "--dispatch.store.file=" + store,
                    "--dispatch.web.local=true",
                    "--logging.level.dev.dispatch=error")); // each dead letter has a line
            arguments.addAll(List.of(settings));
            ProcessBuilder process = WebApplication.process(context, jars, List.of(), "ScaleApplication", arguments);
            Node node =
                    Node.start("scale", Machine.LOOPBACK, Ports.http(0), process, store.resolveSibling("scale.log"));
            try {
                Wait.until("the application has started", LIMIT, () -> {
                    node.requireAlive();
                    return context.http().isOk(node.uri("/ready"));
                });
                return node;
            } catch (BenchException e) {
                node.close();
                throw e;
            }
        }

        Measurements post(Node node, String path, String body) {
            double cpu = node.cpuSeconds();
            long start = System.nanoTime();
            context.http().send(Http.post(node.uri(path), body, LIMIT));
            return new Measurements().with("seconds", Wait.secondsSince(start)).with("cpu", node.cpuSeconds() - cpu);
        }
    }
}
