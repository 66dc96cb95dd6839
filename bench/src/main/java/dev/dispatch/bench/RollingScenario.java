package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.DispatchCenters;
import dev.dispatch.bench.cluster.HeroCreation;
import dev.dispatch.bench.cluster.HeroStore;
import dev.dispatch.bench.cluster.SystemUnderTest;
import dev.dispatch.bench.faults.RollingRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/** Rolling restarts and drains under load. Each row has a new cluster. */
final class RollingScenario extends Scenario {
    private static final int RUNS = 20;
    private static final int SHOWN = 5;

    /** A row ends after so many runs that did not finish, as each of them takes a minute or more. */
    private static final int MAX_UNFINISHED = 3;

    enum Change {
        RESTART,
        DRAIN
    }

    private final List<Change> changes;

    RollingScenario(String name, Change... changes) {
        super(
                name,
                "Rolling restarts and drains of three centers with an SQLite store, under load.",
                List.of(
                        new Column("runs", "runs", 0),
                        new Column("unfinished", "unfinished", 0),
                        new Column("seconds", "one run s, median", 1),
                        new Column("wait", "longest wait of a hero s", 2),
                        new Column("requests", "requests", 0),
                        new Column("failed", "failed", 0),
                        new Column("uncured", "failed again after 1 s", 0),
                        new Column("lost", "lost", 0)));
        this.changes = List.of(changes);
    }

    @Override
    int defaultRepeat() {
        return RUNS;
    }

    @Override
    List<String> notes(BenchContext context) {
        return List.of(
                "A restart replaces all three centers, as a rolling upgrade does."
                        + " A drain empties one center and resumes it. Each step ends when the center has its share of the heroes,"
                        + " and backups are safe.",
                "%d clients enlist, terminate and read heroes, with at most %d requests a second in all."
                                .formatted(RollingRun.CLIENTS, RollingRun.REQUESTS_PER_SECOND)
                        + " They use the centers that are ready, and a refused connection goes to the next one. Failed: any other"
                        + " request without an answer or with a 5xx.",
                "Longest wait: the greatest lateness of a turn in all runs. Requests and losses are sums. Lost: acknowledged changes,"
                        + " heroes, and those with a turn that is missing or counts twice, in a sample of a tenth.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Row> rows = new ArrayList<>();
        for (Size size : context.sizes(List.of(Size.HUNDRED_THOUSAND))) {
            for (Change change : changes) {
                Map<String, String> labels =
                        Row.labels("heroes", size, "change", change.name().toLowerCase(Locale.ROOT));
                rows.add(context.attempt(labels, () -> row(context, labels, size, change)));
            }
        }
        return rows;
    }

    private static Row row(BenchContext context, Map<String, String> labels, Size size, Change change) {
        Path logs = context.logs().resolve(size + "-" + labels.get("change"));
        DispatchCenters today =
                context.immortalCenters().with(HeroStore.sqlite(logs).empty());
        build(today);
        try (Cluster cluster = Cluster.start(today, context.http(), logs, context.progress())) {
            HeroCreation.run(cluster, size.heroes()).requireComplete();
            try (RollingRun rolling = new RollingRun(cluster, size.heroes(), new Random(context.seed()))) {
                List<Measurements> runs = new ArrayList<>();
                int unfinished = 0;
                while (runs.size() < context.repeat() && unfinished < MAX_UNFINISHED) {
                    int run = runs.size();
                    RollingRun.Outcome outcome = rolling.measure(
                            change == Change.DRAIN
                                    ? () -> rolling.drainAndResume(run % Cluster.NODES)
                                    : () -> rolling.replaceEach(today));
                    runs.add(measurements(outcome));
                    context.log(labels, "run %d of %d: %s".formatted(run + 1, context.repeat(), runs.get(run)));
                    show(context, "failed", outcome.failures());
                    show(context, "failed again", outcome.uncured());
                    show(context, "lost", outcome.losses());
                    if (!outcome.error().isEmpty()) {
                        context.log("  unfinished: " + outcome.error());
                        unfinished++;
                    }
                }
                Row row = total(context, rolling, Row.ofRuns(labels, runs));
                context.log(labels, "all runs: " + row.measurements() + " " + row.note());
                return row;
            }
        }
    }

    private static Measurements measurements(RollingRun.Outcome outcome) {
        return new Measurements()
                .with("seconds", outcome.seconds())
                .with("wait", outcome.waitSeconds())
                .with("requests", outcome.requests())
                .with("failed", outcome.failures().size())
                .with("uncured", outcome.uncured().size())
                .with("lost", outcome.losses().size())
                .with("unfinished", outcome.error().isEmpty() ? 0 : 1);
    }

    /** Sums the runs, and adds what a check of all heroes finds. */
    private static Row total(BenchContext context, RollingRun rolling, Row row) {
        double wait = row.values("wait").max().orElseThrow();
        Measurements total = new Measurements().with("runs", row.runs().size()).with("wait", wait);
        for (String key : List.of("requests", "failed", "uncured", "lost", "unfinished")) {
            total = total.with(key, row.values(key).sum());
        }
        try {
            total = total.with("wait", Math.max(wait, rolling.lastWaitSeconds()));
            List<String> losses = rolling.checkAll();
            show(context, "lost", losses);
            return row.with(total.with("lost", row.values("lost").sum() + losses.size()));
        } catch (BenchException e) {
            return new Row(
                    row.labels(),
                    row.measurements().and(total),
                    row.runs(),
                    "not all heroes were checked: " + e.getMessage());
        }
    }

    private static void show(BenchContext context, String kind, List<String> sentences) {
        sentences.stream()
                .distinct()
                .limit(SHOWN)
                .forEach(sentence -> context.log("  %s: %s".formatted(kind, sentence)));
    }

    /** With the options of the centers, because an archive of classes fits only one set of options. */
    private static void build(DispatchCenters centers) {
        Bench.build(
                centers.project(),
                SystemUnderTest.process(
                        Map.of("DISPATCH_JAVA_OPTS", centers.jvmOptions().toString()),
                        centers.project().resolve("bin/build").toString()));
    }
}
