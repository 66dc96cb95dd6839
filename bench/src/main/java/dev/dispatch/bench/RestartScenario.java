package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.workers.TurnChecker;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Kills or stops the instances of an application in rotation while turns are running, and restarts them. */
final class RestartScenario extends Scenario {
    private static final int RUNS = 20;
    private static final Duration WARM_UP = Duration.ofSeconds(30);
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** Workers share deadlines in steps of this length. */
    private static final int STEP_MILLIS = 250;

    RestartScenario() {
        super(
                "restart",
                "One of three instances of an application is killed or shuts down gracefully, then restarts; turns wait 1 s for HTTP.",
                List.of(
                        new Column("runs", "runs", 0),
                        new Column("running", "turns running", 0),
                        new Column("lost", "turns lost and begun again", 0),
                        new Column("again", "the last of them after s", 2),
                        new Column("againP90", "in 9 of 10 runs", 2),
                        new Column("againWorst", "worst", 2),
                        new Column("request", "its request arrived after s", 2),
                        new Column("requestWorst", "worst", 2),
                        new Column("latest", "latest turn that was not lost s", 2),
                        new Column("latestWorst", "worst", 2),
                        new Column("joinLatest", "latest turn during join s", 2),
                        new Column("joinLatestWorst", "worst", 2),
                        new Column("end", "process ended after s", 1),
                        new Column("whole", "cluster whole after s", 1),
                        new Column("overlap", "turns twice at once", 0),
                        new Column("repeat", "turns repeated without a kill", 0),
                        new Column("violations", "all violations", 0)),
                WaitingCluster.LOAD_NOTE,
                "Turns running: at all instances, at the signal. A lost turn has begun again when its method is called; its request also"
                        + " waits for a new connection. Both times count from the kill.",
                "The instance restarts when every worker has begun a turn without it. Whole: three members and all backups, counted"
                        + " from the start of the process. The next run begins when every worker has begun another turn.",
                WaitingCluster.VIOLATIONS_NOTE);
    }

    @Override
    int defaultRepeat() {
        return RUNS;
    }

    @Override
    List<Row> rows(BenchContext context) {
        Random random = new Random(context.seed());
        AtomicInteger runs = new AtomicInteger();
        return WaitingCluster.attemptEach(
                context,
                WARM_UP,
                size -> Row.labels("workers", size, "end", "all"),
                waiting -> Stream.of(ShutdownKind.values())
                        .map(kind ->
                                withWorst(waiting.repeat(Row.labels("workers", waiting.size(), "end", kind), () -> {
                                    // Otherwise the signal always comes at the same time after a deadline
                                    Wait.sleep(Duration.ofMillis(random.nextInt(STEP_MILLIS)));
                                    int victim = runs.getAndIncrement() % Cluster.NODES;
                                    return shutDown(waiting, victim, kind).and(restart(waiting, victim));
                                })))
                        .toList());
    }

    private static Measurements shutDown(WaitingCluster waiting, int victim, ShutdownKind kind) {
        waiting.cluster().nodes().forEach(Node::requireAlive);
        Node node = waiting.cluster().nodes().get(victim);
        TurnChecker checker = waiting.checker();
        checker.takeFigures();
        long running = checker.running();
        long start = System.nanoTime();
        if (kind == ShutdownKind.KILL) {
            checker.killed(node.pid(), start);
        }
        kind.shutDown(node);
        node.awaitEnd(LIMIT);
        double end = Wait.secondsSince(start);
        waiting.awaitTurns();
        TurnChecker.Figures figures = checker.takeFigures();
        return new Measurements()
                .with("running", running)
                .with("lost", figures.lost())
                .with("again", figures.recoverySeconds())
                .with("request", figures.requestSeconds())
                .with("latest", figures.lateMillis().getMaxValue() / 1e3)
                .with("end", end);
    }

    private static Measurements restart(WaitingCluster waiting, int victim) {
        Cluster cluster = waiting.cluster();
        long start = System.nanoTime();
        cluster.awaitReady(cluster.restart(victim));
        double whole = Wait.secondsSince(start);
        waiting.awaitTurns();
        // Migrations may have begun after the first check
        cluster.nodes().forEach(cluster::awaitReady);
        return new Measurements()
                .with("whole", whole)
                .with("joinLatest", waiting.checker().takeFigures().lateMillis().getMaxValue() / 1e3);
    }

    private static Row withWorst(Row row) {
        if (row.runs().isEmpty()) {
            return row;
        }
        Measurements worst = new Measurements().with("runs", row.runs().size());
        for (String key : List.of("again", "request", "latest", "joinLatest")) {
            worst = worst.with(key + "Worst", row.values(key).max().orElse(Double.NaN));
        }
        double[] again = row.values("again").sorted().toArray();
        return row.with(
                again.length == 0 ? worst : worst.with("againP90", again[(int) Math.ceil(0.9 * again.length) - 1]));
    }
}
