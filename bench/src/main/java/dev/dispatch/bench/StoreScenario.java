package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.DispatchCenters;
import dev.dispatch.bench.cluster.HeroCreation;
import dev.dispatch.bench.cluster.HeroStore;
import dev.dispatch.bench.cluster.Metrics;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.cluster.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures what a store costs, and how fast heroes come back from it. */
final class StoreScenario extends Scenario {
    // Then heroes of all ages exist
    private static final Duration WARM_UP = Duration.ofMinutes(2);
    private static final Duration LIMIT = Duration.ofMinutes(3);
    // Of a million, some 9,000 would fall each second
    private static final long MAX_MORTALS = 100_000;
    // Heroes that act already cause some changes all the time
    private static final double MAX_UNSAVED = 0.001;

    StoreScenario() {
        super(
                "store",
                "Three centers without a store, with SQLite and with PostgreSQL; PostgreSQL runs on the same machine.",
                List.of(
                        new Column("stored", "batch stored after s", 1),
                        new Column("ready", "cold start: ready after s", 1),
                        new Column("restored", "… and all heroes back after s more", 1),
                        new Column("missing", "heroes missing", 0),
                        new Column("oldest", "oldest unsaved change s", 2)),
                "Batch: one request for all heroes, until less than 0.1 % of them have an unsaved change. Then all centers are killed at once"
                        + " with kill -9 and started again: the cold start.",
                "Oldest unsaved change: the largest of values taken once a second, while a batch of new heroes replaces the fallen ones.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Row> rows = new ArrayList<>();
        for (Size size : context.sizes(List.of(Size.HUNDRED_THOUSAND, Size.ONE_MILLION))) {
            for (boolean mortal : new boolean[] {false, true}) {
                if (mortal && size.heroes() > MAX_MORTALS) {
                    continue;
                }
                for (HeroStore each : List.of(
                        HeroStore.none(), HeroStore.sqlite(context.logs()), new PostgresqlStore(context.logs()))) {
                    Map<String, String> labels =
                            Row.labels("heroes", size + (mortal ? " mortal" : " immortal"), "store", each.name());
                    rows.add(context.attempt(labels, () -> {
                        try (HeroStore store = each) {
                            return mortal
                                    ? mortal(context, labels, store, size)
                                    : Row.ofOne(labels, batchAndColdStart(context, labels, store, size));
                        }
                    }));
                }
            }
        }
        return rows;
    }

    private static Row mortal(BenchContext context, Map<String, String> labels, HeroStore store, Size size) {
        try (Cluster cluster = context.start(context.mortalCenters().with(store.empty()))) {
            HeroCreation.run(cluster, size.heroes()).requireComplete();
            replaceFallen(cluster, size, context.scaled(WARM_UP));
            return context.repeat(labels, () -> replaceFallen(cluster, size, context.window()));
        }
    }

    /** Once a second, creates as many heroes as are missing, and looks at the oldest unsaved change. */
    private static Measurements replaceFallen(Cluster cluster, Size size, Duration time) {
        double oldest = 0;
        long start = System.nanoTime();
        for (long second = 0; System.nanoTime() - start < time.toNanos(); second++) {
            Node node = cluster.node(second);
            long missing = size.heroes()
                    - cluster.http()
                            .json(node.uri("/api/cluster"))
                            .path("heroes")
                            .asLong();
            if (missing > 0) {
                cluster.http().send(cluster.system().creationRequest(node, 0, (int) missing));
            }
            oldest = Math.max(oldest, largest(cluster, "dispatch_store_oldest_unsaved_seconds"));
            Wait.sleepUntil(start + Duration.ofSeconds(second + 1).toNanos());
        }
        return new Measurements().with("oldest", oldest);
    }

    private static Measurements batchAndColdStart(
            BenchContext context, Map<String, String> labels, HeroStore store, Size size) {
        DispatchCenters centers = context.immortalCenters().with(store.empty());
        Measurements measurements = new Measurements();
        try (Cluster cluster = context.start(centers)) {
            long start = System.nanoTime();
            cluster.http().send(centers.creationRequest(cluster.node(0), 0, (int) size.heroes()));
            Wait.until(
                    "all heroes are stored",
                    LIMIT,
                    () -> sum(cluster, "dispatch_heroes") == size.heroes()
                            && sum(cluster, "dispatch_store_unsaved") <= size.heroes() * MAX_UNSAVED);
            measurements = measurements.with("stored", Wait.secondsSince(start));
        }
        if (store.name().equals("none")) {
            return measurements;
        }
        long exec = System.nanoTime();
        try (Cluster cluster = context.start(centers)) {
            double ready = Wait.secondsSince(exec);
            long start = System.nanoTime();
            Wait.isTrueWithin(LIMIT, Duration.ofMillis(100), () -> sum(cluster, "dispatch_heroes") >= size.heroes());
            measurements = measurements
                    .with("ready", ready)
                    .with("restored", Wait.secondsSince(start))
                    .with("missing", size.heroes() - sum(cluster, "dispatch_heroes"));
        }
        context.log(labels, measurements);
        return measurements;
    }

    private static double sum(Cluster cluster, String gauge) {
        return Metrics.sum(cluster.snapshot().metrics()).total(gauge);
    }

    private static double largest(Cluster cluster, String gauge) {
        return cluster.snapshot().metrics().stream()
                .mapToDouble(metrics -> metrics.total(gauge))
                .max()
                .orElseThrow();
    }
}
