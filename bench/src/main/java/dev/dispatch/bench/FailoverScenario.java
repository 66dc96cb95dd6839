package dev.dispatch.bench;

import dev.dispatch.bench.FailoverRun.Fault;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.HeroCreation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Measures the turns of three centers before and after the end of one or two of them. */
final class FailoverScenario extends Scenario {

    FailoverScenario() {
        super(
                "failover",
                "Three centers with SQLite and immortal heroes; a page that is sorted by health is open. Then centers end.",
                List.of(
                        new Column("share", "before: share of the due turns", 3),
                        new Column("p99", "before: late p99 ms", 0),
                        new Column("cores", "before: cores", 2),
                        new Column("latest", "latest turn s", 2),
                        new Column("worst", "in the worst run s", 2),
                        new Column("gap", "gap of the takeover s", 2),
                        new Column("safe", "backups safe after s", 1),
                        new Column("lost", "heroes lost", 0),
                        new Column("wentBack", "heroes with fewer turns", 0),
                        new Column("overdue", "heroes overdue afterwards", 0),
                        new Column("sample", "sampled heroes", 0)),
                "Each run has a new cluster. The figures before the fault are those of one window after the warm-up.",
                WarmUp.RULE,
                "Late p99 is interpolated between the buckets of dispatch_turn_lateness_seconds. Latest turn is an upper"
                        + " bound from the same metric. The gap covers only the heroes that have moved.",
                "The counts of heroes are the sums of all runs.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Row> rows = new ArrayList<>();
        for (Size size : context.sizes(List.of(Size.ONE_THOUSAND, Size.HUNDRED_THOUSAND))) {
            for (Fault fault : Fault.values()) {
                context.alternate(
                                Row.labels("heroes", size, "end", fault),
                                checkout -> run(context, checkout, size, fault))
                        .forEach(row -> rows.add(row.runs().isEmpty() ? row : withWorstRunAndSums(row)));
            }
        }
        return rows;
    }

    private static Measurements run(BenchContext context, Path checkout, Size size, Fault fault) {
        try (Cluster cluster = context.start(context.immortalCentersWithStore(checkout))) {
            HeroCreation.run(cluster, size.heroes()).requireComplete();
            var _ = new Viewers(cluster, 1, "sort=health,asc");
            context.warmUp(cluster);
            FailoverRun run = new FailoverRun(cluster, size);
            return run.before(context.window()).and(run.after(fault));
        }
    }

    /** A median would hide single errors. */
    private static Row withWorstRunAndSums(Row row) {
        Measurements more =
                new Measurements().with("worst", row.values("latest").max().orElse(Double.NaN));
        for (String key : List.of("lost", "wentBack", "overdue", "sample")) {
            more = more.with(key, row.values(key).sum());
        }
        return row.with(more);
    }
}
