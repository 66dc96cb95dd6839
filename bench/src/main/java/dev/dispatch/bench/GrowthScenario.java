package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.HeroCreation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures how more centers share the turns of the same heroes. */
final class GrowthScenario extends Scenario {

    static final String NAME = "hero-growth";

    GrowthScenario() {
        super(
                NAME,
                "The same immortal heroes on 1, 2, 3 and 5 centers, a turn every 4 s.",
                WarmTurns.COLUMNS,
                WarmUp.RULE,
                "A single center keeps no backups.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Row> rows = new ArrayList<>();
        for (Size size : context.sizes(List.of(Size.ONE_MILLION))) {
            for (int centers : Cluster.SIZES) {
                Map<String, String> labels = Row.labels("heroes", size, "instances", centers);
                rows.add(context.attempt(labels, () -> row(context, size, centers, labels)));
            }
        }
        return rows;
    }

    private static Row row(BenchContext context, Size size, int centers, Map<String, String> labels) {
        try (Cluster cluster =
                context.start(context.immortalCenters().measurable().withCount(centers))) {
            HeroCreation.run(cluster, size.heroes()).requireComplete();
            return new WarmTurns(context, cluster, size).row(labels);
        }
    }
}
