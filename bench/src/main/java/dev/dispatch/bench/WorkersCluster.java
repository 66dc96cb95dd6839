package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.CpuUsage;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.workers.Figures;
import dev.dispatch.bench.workers.WorkersPeer;
import dev.dispatch.bench.workers.Workload;
import dev.dispatch.bench.workers.Workload.Pace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Steers and measures the instances that run a {@link Workload}. */
final class WorkersCluster {

    private static final int BATCH = 2_000;
    private static final double MEGABYTE = 1024 * 1024;

    /** Every worker that is awake takes a turn within this time. */
    private static final Duration ROUND = Duration.ofSeconds(8);

    private static final Duration STOP_LIMIT = Duration.ofSeconds(90);

    /** A backlog has ended if no turn begins for this time. */
    private static final Duration QUIET = Duration.ofSeconds(1);

    private static final Duration BACKLOG_POLL = Duration.ofMillis(250);
    private static final Duration PING_INTERVAL = Duration.ofMillis(100);

    private final Cluster cluster;
    private final @Nullable PostgresqlStore database;
    private Workload workload;
    private int enlisted;

    WorkersCluster(Cluster cluster, Workload workload, @Nullable PostgresqlStore database) {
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
        while (enlisted < workload.workers()) {
            int count = Math.min(BATCH, workload.workers() - enlisted);
            cluster.http().send(cluster.system().creationRequest(cluster.node(enlisted / BATCH), enlisted, count));
            enlisted += count;
        }
    }

    /** Enlists all workers, and measures a window that begins with the first call. */
    Measurements start(Duration length) {
        ask(cluster.nodes(), "/start");
        enlist();
        return window(length, this::announceWorkload);
    }

    /** Stops the calls after a window, and measures how long it takes until all enlisted workers have begun. */
    Measurements finishBacklog(Measurements window) {
        long start = System.nanoTime();
        ask(cluster.nodes(), "/pause");
        Map<String, Double> counts = window.values();
        AtomicLong left = new AtomicLong(
                Math.round(counts.getOrDefault("callCount", 0.0) - counts.getOrDefault("turnCount", 0.0)));
        boolean isGone = Wait.isTrueWithin(STOP_LIMIT, BACKLOG_POLL, () -> {
            Figures next = figures(cluster.nodes());
            return left.addAndGet(next.calls().getTotalCount() - next.lateness().getTotalCount()) <= 0;
        });
        if (!isGone) {
            throw new BenchException(
                    "%d workers have not begun within %d s".formatted(left.get(), STOP_LIMIT.toSeconds()));
        }
        return window.with("backlog", Wait.secondsSince(start));
    }

    private void announceWorkload() {
        ask(cluster.nodes(), "/settle", workload.encode());
    }

    /** Runs the same work at full load until {@link #settle}. */
    void hurry() {
        ask(cluster.nodes(), "/hurry");
    }

    /** Goes on with a workload that {@linkplain Workload#canFollow can follow} the present one. */
    void settle(Workload next) {
        workload = next;
        if (next.hasRate() && next.pace() != Pace.EVERY) {
            drain();
        }
        enlist();
        announceWorkload();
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

    /** Removes the dead rows of the previous load, which would make the next one look more expensive than it is. */
    void vacuum() {
        if (database != null) {
            database.execute("VACUUM");
        }
    }

    /** Stops one instance after the other gracefully, and starts it again. */
    Measurements rollingDeploy() {
        announceWorkload(); // drops the calls that are overdue since the warm-up
        Wait.sleep(QUIET);
        ask(cluster.nodes(), "/figures"); // resets them
        long start = System.nanoTime();
        Figures stops = stop(0);
        Figures joins = join(0);
        for (int index = 1; index < workload.instances(); index++) {
            stops = stops.plus(stop(index));
            joins = joins.plus(join(index));
        }
        return latencies(stops.plus(joins))
                .with("stop", millis(stops.lateness(), 100))
                .with("join", millis(joins.lateness(), 100))
                .with("deploy", Wait.secondsSince(start));
    }

    /** First moves the calls to the other instances, as a load balancer would. */
    private Figures stop(int index) {
        Node leaving = cluster.node(index);
        List<Node> others = cluster.nodesExcept(index);
        ask(List.of(leaving), "/pause");
        ask(others, "/settle", workload.withInstances(others.size()).encode());
        Wait.sleep(QUIET);
        leaving.terminate();
        leaving.awaitEnd(STOP_LIMIT);
        Wait.sleep(ROUND);
        return WorkersPeer.lastFigures(leaving.output()).plus(figures(others));
    }

    private Figures join(int index) {
        Node joining = cluster.restart(index);
        cluster.awaitReady(joining);
        ask(List.of(joining), "/start");
        announceWorkload();
        Wait.sleep(ROUND);
        // Migrations may have begun after the first check
        cluster.nodes().forEach(cluster::awaitReady);
        return figures(cluster.nodes());
    }

    Measurements window(Duration length) {
        return window(length, () -> {});
    }

    private Measurements window(Duration length, Runnable atStart) {
        // Reading /proc takes a while on busy cores, so the figures of the instances have a clock of their own
        CpuUsage before = cpuUsage();
        ask(cluster.nodes(), "/figures"); // resets them
        long start = System.nanoTime();
        atStart.run();
        Histogram roundTrips = pingUntil(start + length.toNanos());
        Figures figures = figures(cluster.nodes());
        double seconds = figures.nanos() / 1e9 / cluster.nodes().size();
        CpuUsage cores = cpuUsage().coresSince(before);
        double busy = cores.jvms().getSum() + cores.database();
        double turns = figures.lateness().getTotalCount();
        return latencies(figures)
                .with("roundTrip", millis(roundTrips, 50))
                .with("turns", turns / seconds)
                .with("cpu", busy * seconds / turns * 1e6)
                .with("jvmCpu", cores.jvms().getSum() * seconds / turns * 1e6)
                .with("databaseCpu", cores.database() * seconds / turns * 1e6)
                .with("calls", figures.calls().getTotalCount() / seconds)
                .with(
                        "rss",
                        cluster.nodes().stream()
                                        .mapToLong(Node::residentBytes)
                                        .max()
                                        .orElseThrow()
                                / MEGABYTE)
                .with("cores", cores.jvms().getSum())
                .with("busiest", cores.jvms().getMax())
                .with("database", cores.database())
                .with("compilers", cores.compilers());
    }

    private static Measurements latencies(Figures figures) {
        return new Measurements()
                .with("callCount", figures.calls().getTotalCount())
                .with("callP50", millis(figures.calls(), 50))
                .with("callP99", millis(figures.calls(), 99))
                .with("callMax", millis(figures.calls(), 100))
                .with("failed", figures.failedCalls())
                .with("turnCount", figures.lateness().getTotalCount())
                .with("p50", millis(figures.lateness(), 50))
                .with("p99", millis(figures.lateness(), 99))
                .with("latest", millis(figures.lateness(), 100))
                .with("newP50", millis(figures.newWorkers(), 50))
                .with("newP99", millis(figures.newWorkers(), 99))
                .with("newLatest", millis(figures.newWorkers(), 100));
    }

    private CpuUsage cpuUsage() {
        return CpuUsage.of(cluster, database == null ? 0 : database.cpuSeconds());
    }

    /**
     * Waits until a time of {@link System#nanoTime()}. On a network, measures the round trips from the database to the
     * instances.
     */
    private Histogram pingUntil(long end) {
        Histogram micros = new Histogram(3);
        while (workload.roundTripMillis() > 0 && end - System.nanoTime() > PING_INTERVAL.toNanos()) {
            Wait.sleep(PING_INTERVAL);
            micros.recordValue(cluster.node(micros.getTotalCount()).ping().toNanos() / 1_000);
        }
        Wait.sleepUntil(end);
        return micros;
    }

    static double millis(Histogram micros, double percentile) {
        return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1e3;
    }

    private Figures figures(List<Node> nodes) {
        return ask(nodes, "/figures").stream()
                .map(Figures::decode)
                .reduce(Figures::plus)
                .orElseThrow();
    }

    private List<String> ask(List<Node> nodes, String path) {
        return ask(nodes, path, "");
    }

    /** Asks all instances at once, so that their windows begin and end together. */
    private List<String> ask(List<Node> nodes, String path, String body) {
        nodes.forEach(Node::requireAlive);
        return cluster.http()
                .sendAll(nodes.stream()
                        .map(node -> Http.post(node.uri(path), body))
                        .toList());
    }
}
