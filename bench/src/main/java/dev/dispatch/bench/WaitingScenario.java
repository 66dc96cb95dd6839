package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Window;
import dev.dispatch.bench.workers.SlowServer;
import dev.dispatch.bench.workers.TurnChecker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Measures thousands of turns that wait for an HTTP response at once. */
final class WaitingScenario extends Scenario {
    private static final Duration WARM_UP = Duration.ofMinutes(1);

    WaitingScenario() {
        super(
                "waiting",
                "Three instances of an application, with turns that each wait 1 s for an HTTP response.",
                List.of(
                        new Column("running", "turns at once", 0),
                        new Column("turns", "turns/s", 0),
                        new Column("share", "share of those due", 3),
                        new Column("cores", "cores", 2),
                        new Column("p50", "late p50 ms", 0),
                        new Column("p99", "late p99 ms", 0),
                        new Column("latest", "latest ms", 0),
                        new Column("violations", "violations", 0)),
                WaitingCluster.LOAD_NOTE,
                "Turns at once: the average number of open requests at the server. Cores: the three instances, without the server.",
                WaitingCluster.VIOLATIONS_NOTE);
    }

    @Override
    List<Row> rows(BenchContext context) {
        return WaitingCluster.attemptEach(
                context,
                WARM_UP,
                WaitingScenario::labels,
                waiting -> List.of(waiting.repeat(labels(waiting.size()), () -> measure(waiting))));
    }

    private static Map<String, String> labels(Size size) {
        return Row.labels("workers", size);
    }

    private static Measurements measure(WaitingCluster waiting) {
        waiting.checker().takeFigures();
        long start = System.nanoTime();
        Window window = waiting.cluster().measure(waiting.context().window());
        TurnChecker.Figures figures = waiting.checker().takeFigures();
        double seconds = (System.nanoTime() - start) / 1e9;
        Histogram lateness = figures.lateMillis();
        double turns = lateness.getTotalCount() / seconds;
        return new Measurements()
                .with("running", figures.waitedSeconds() / seconds)
                .with("turns", turns)
                .with(
                        "share",
                        turns * SlowServer.INTERVAL.toSeconds() / waiting.size().heroes())
                .with("cores", window.cores())
                .with("p50", lateness.getValueAtPercentile(50))
                .with("p99", lateness.getValueAtPercentile(99))
                .with("latest", lateness.getMaxValue());
    }
}
