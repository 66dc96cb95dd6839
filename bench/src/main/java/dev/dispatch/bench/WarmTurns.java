package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.CpuUsage;
import java.util.List;
import java.util.Map;

/** Warms up a cluster that has heroes, and measures what their turns cost. */
record WarmTurns(BenchContext context, Cluster cluster, Size size) {

    static final List<Column> COLUMNS = List.of(
            Column.TURNS,
            new Column("share", "share of those due", 3),
            new Column("cpu", "CPU µs per turn", 2),
            Column.JVMS,
            Column.BUSIEST,
            Column.COMPILERS,
            WarmUp.COLUMN);

    Row row(Map<String, String> labels) {
        WarmUp warmUp = context.warmUp(cluster);
        return warmUp.addTo(context.repeat(labels, this::window));
    }

    private Measurements window() {
        CpuUsage before = CpuUsage.of(cluster, 0);
        double turns = cluster.measure(context.window()).turnsPerSecond();
        CpuUsage cores = CpuUsage.of(cluster, 0).coresSince(before);
        return new Measurements()
                .with("turns", turns)
                .with("share", turns * Cluster.TURN_INTERVAL.toSeconds() / size.heroes())
                .with("cpu", cores.jvms().getSum() / turns * 1e6)
                .with("cores", cores.jvms().getSum())
                .with("busiest", cores.jvms().getMax())
                .with("compilers", cores.compilers());
    }
}
