package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.workers.Figures;
import dev.dispatch.bench.workers.Workload;
import dev.dispatch.bench.workers.Workload.Pace;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleSupplier;
import org.HdrHistogram.Histogram;

/** Steers and measures the instances that run a {@link Workload}. */
final class WorkersCluster {

    private static final int BATCH = 2_000;

    /** Every worker that is awake takes a turn within this time. */
    private static final Duration ROUND = Duration.ofSeconds(8);

    private static final Duration STOP_LIMIT = Duration.ofSeconds(90);

    /** A backlog has ended if no turn begins for this time. */
    private static final Duration QUIET = Duration.ofSeconds(1);

    private static final Duration PING_INTERVAL = Duration.ofMillis(100);

    private final Cluster cluster;
    private final Workload workload;
    private final DoubleSupplier database;
    private int stops;

    /** {@code database} tells the processor time of the store up to now, in seconds. */
    WorkersCluster(Cluster cluster, Workload workload, DoubleSupplier database) {
        this.cluster = cluster;
        this.workload = workload;
        this.database = database;
    }

    /** Enlists all workers, waits, and measures how much the heaps have grown. */
    Measurements heap(Duration wait) {
        long before = cluster.heapBytes();
        enlist();
        Wait.sleep(wait);
        double growth = cluster.heapBytes() - before;
        return new Measurements().with("heap", growth / 1e6).with("bytes", growth / workload.workers());
    }

    private void enlist() {
        for (int from = 0; from < workload.workers(); from += BATCH) {
            int to = Math.min(from + BATCH, workload.workers());
            cluster.http().send(cluster.system().creationRequest(cluster.node(from / BATCH), from, to - from));
        }
    }

    /** Enlists all workers, and starts the callers. */
    void start() {
        enlist();
        ask(cluster.nodes(), "/start");
    }

    /** Speeds up a light load, so that its code gets compiled. The last part of the time has the normal load again. */
    void warmUp(Duration length) {
        Duration settling = Collections.min(List.of(ROUND, length.dividedBy(2)));
        ask(cluster.nodes(), "/hurry");
        Wait.sleep(length.minus(settling));
        if (workload.hasRate() && workload.pace() != Pace.EVERY) {
            drain();
        }
        ask(cluster.nodes(), "/settle");
        Wait.sleep(settling);
    }

    /** Lets the system finish the backlog of the warm-up, which would otherwise count as lateness at the fixed rate. */
    private void drain() {
        ask(cluster.nodes(), "/pause");
        if (!Wait.isTrueWithin(
                STOP_LIMIT, QUIET, () -> figures(cluster.nodes()).lateness().getTotalCount() == 0)) {
            throw new BenchException(
                    "the backlog of the warm-up has not ended within %d s".formatted(STOP_LIMIT.toSeconds()));
        }
    }

    /** Stops the next instance gracefully and starts it again. Measures the latest turn of each step. */
    Measurements stopAndJoin() {
        int index = stops++ % Cluster.NODES;
        cluster.node(index).terminate();
        cluster.node(index).awaitEnd(STOP_LIMIT);
        Wait.sleep(ROUND);
        Figures stop = figures(cluster.nodesExcept(index));
        cluster.awaitReady(cluster.restart(index));
        Wait.sleep(ROUND);
        // Migrations may have begun after the first check
        cluster.nodes().forEach(cluster::awaitReady);
        return new Measurements()
                .with("stop", millis(stop.lateness(), 100))
                .with("join", millis(figures(cluster.nodes()).lateness(), 100));
    }

    Measurements window(Duration length) {
        // Reading /proc takes a while on busy cores, so the figures of the instances have a clock of their own
        Usage before = Usage.of(cluster, database);
        ask(cluster.nodes(), "/figures"); // resets them
        long start = System.nanoTime();
        Histogram roundTrips = pingUntil(start + length.toNanos());
        Figures figures = figures(cluster.nodes());
        double seconds = (System.nanoTime() - start) / 1e9;
        Usage cores = Usage.of(cluster, database).coresSince(before);
        double busy = cores.instances() - cores.compilers() + cores.database();
        double turns = figures.lateness().getTotalCount();
        return new Measurements()
                .with("roundTrip", millis(roundTrips, 50))
                .with("turns", turns / seconds)
                .with("cpu", busy * seconds / turns * 1e6)
                .with("calls", figures.calls().getTotalCount() / seconds)
                .with("callP50", millis(figures.calls(), 50))
                .with("callP99", millis(figures.calls(), 99))
                .with("failed", figures.failedCalls())
                .with("p50", millis(figures.lateness(), 50))
                .with("p99", millis(figures.lateness(), 99))
                .with("latest", millis(figures.lateness(), 100))
                .with("cores", busy)
                .with("database", cores.database())
                .with("compilers", cores.compilers());
    }

    /** Waits until a time of {@link System#nanoTime()}. On a network, measures the round trips from the database to the instances. */
    private Histogram pingUntil(long end) {
        Histogram micros = new Histogram(3);
        while (workload.roundTripMillis() > 0 && end - System.nanoTime() > PING_INTERVAL.toNanos()) {
            Wait.sleep(PING_INTERVAL);
            micros.recordValue(cluster.node(micros.getTotalCount()).ping().toNanos() / 1_000);
        }
        Wait.sleepUntil(end);
        return micros;
    }

    private static double millis(Histogram micros, double percentile) {
        return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1e3;
    }

    private Figures figures(List<Node> nodes) {
        return ask(nodes, "/figures").stream()
                .map(Figures::decode)
                .reduce(Figures::plus)
                .orElseThrow();
    }

    private List<String> ask(List<Node> nodes, String path) {
        nodes.forEach(Node::requireAlive);
        return nodes.stream()
                .map(node -> cluster.http().send(Http.post(node.uri(path), "")))
                .toList();
    }

    /** The clock and the processor time up to now, in seconds. */
    private record Usage(double seconds, double instances, double compilers, double database) {

        static Usage of(Cluster cluster, DoubleSupplier database) {
            return new Usage(
                    System.nanoTime() / 1e9,
                    cluster.nodes().stream().mapToDouble(Node::cpuSeconds).sum(),
                    cluster.nodes().stream().mapToDouble(Node::compilerSeconds).sum(),
                    database.getAsDouble());
        }

        /** The usage in an average second. */
        Usage coresSince(Usage before) {
            double time = seconds - before.seconds;
            return new Usage(
                    1,
                    (instances - before.instances) / time,
                    (compilers - before.compilers) / time,
                    (database - before.database) / time);
        }
    }
}
