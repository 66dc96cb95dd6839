package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Measures whether the cost of one instance follows its work, with many kinds, workers or dead letters. */
final class ScaleScenario extends Scenario {
    private static final int CHUNK = 100_000;

    /** A job, with its name in the report. */
    private record Job(String name, Function<ScaleInstance, Measurements> measurement) {}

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
                        own.add(job.measurement().apply(ScaleInstance.withEmptyStore(context, classPath)));
                        context.log(labels, own.getLast());
                        return Row.ofRuns(labels, own);
                    }));
                }
            });
        }
        return List.copyOf(rows.values());
    }

    private static Measurements idle(ScaleInstance application, int kinds) {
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

    private static Measurements enlist(ScaleInstance application) {
        try (Node node = application.start()) {
            return application.post(node, "/items?from=0&asleep=false&count=" + CHUNK, "");
        }
    }

    private static Measurements discard(ScaleInstance application, int letters) {
        try (Node node = application.start()) {
            application.post(node, "/letters?count=" + letters, "");
            return application.post(node, "/dispatch/api/kinds/inboxes/dead-letters/discard", "{\"all\": true}");
        }
    }

    private static Measurements restart(ScaleInstance application, int workers) {
        try (Node node = application.start()) {
            for (int from = 0; from < workers; from += CHUNK) {
                application.post(node, "/items?asleep=true&from=%d&count=%d".formatted(from, CHUNK), "");
            }
            node.terminate();
            node.awaitEnd(ScaleInstance.LIMIT);
        }
        long start = System.nanoTime();
        try (Node node = application.start()) {
            Measurements started = new Measurements().with("seconds", Wait.secondsSince(start));
            Wait.sleep(application.context().window());
            return started.with("cpu", node.cpuSeconds());
        }
    }
}
