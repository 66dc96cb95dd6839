package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Machine;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Ports;
import dev.dispatch.bench.cluster.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Measures the time from the start of {@code bin/cluster} until all three centers are ready. */
final class StartScenario extends Scenario {
    private static final Duration INTERVAL = Duration.ofMillis(20);
    private static final Duration LIMIT = Duration.ofMinutes(3);

    StartScenario() {
        super(
                "start",
                "The second start of bin/cluster on a SQLite file, after a graceful stop.",
                List.of(new Column("seconds", "ready after s", 2), new Column("cpu", "CPU s, all processes", 1)));
    }

    @Override
    List<Row> rows(BenchContext context) {
        return context.alternate(Row.labels("command", "bin/cluster"), checkout -> {
            ProcessBuilder script = context.immortalCentersWithStore(checkout).clusterScript();
            startAndStop(context, script);
            return startAndStop(context, script);
        });
    }

    private static Measurements startAndStop(BenchContext context, ProcessBuilder script) {
        Ports.requireFree();
        Path log = context.logs().resolve("start.log");
        long start = System.nanoTime();
        try (Node node = Node.start("bin/cluster", Machine.LOOPBACK, Ports.http(0), script, log)) {
            boolean ready = Wait.isTrueWithin(LIMIT, INTERVAL, () -> {
                node.requireAlive();
                return node.output().contains("all three are ready");
            });
            if (!ready) {
                throw new BenchException("bin/cluster is not ready after %d s".formatted(LIMIT.toSeconds()));
            }
            Measurements measured =
                    new Measurements().with("seconds", Wait.secondsSince(start)).with("cpu", node.treeCpuSeconds());
            node.terminate();
            node.awaitEnd(LIMIT);
            return measured;
        }
    }
}
