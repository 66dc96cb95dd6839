package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.JvmOptions;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.PeerSystem;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.workers.DbSchedulerSystem;
import dev.dispatch.bench.workers.Figures;
import dev.dispatch.bench.workers.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import org.HdrHistogram.Histogram;

/** Measures a {@link Shape}. Each row has three new instances, and a new database. */
final class WorkersScenario extends Scenario {

    private static final int BATCH = 2_000;

    /** The most workers with one turn that wait for it while further ones are enlisted. */
    private static final int MAX_BACKLOG = 20_000;

    private static final List<Column> COLUMNS = List.of(
            new Column("turns", "turns/s", 0),
            new Column("cpu", "CPU µs per turn", 1),
            new Column("partition", "of them on partition threads", 1),
            new Column("calls", "calls/s", 0),
            new Column("callP50", "call p50 ms", 1),
            new Column("callP99", "call p99 ms", 1),
            new Column("failed", "failed calls", 0),
            new Column("p50", "late p50 ms", 1),
            new Column("p99", "late p99 ms", 1),
            new Column("latest", "latest ms", 1),
            new Column("cores", "cores", 3),
            new Column("database", "of them the database", 3),
            new Column("compilers", "cores of compilers, not included", 3),
            new Column("live", "all heaps afterwards MB", 1),
            new Column("heap", "growth of all heaps MB", 1),
            new Column("bytes", "bytes per worker", 0));

    private static final Map<String, String> PEER_OPTIONS = Map.of(
            "memory", "-Ddispatch.store.acknowledge=memory",
            "await-store", "-Ddispatch.workers.devices.await-store=true",
            "stored", "-Ddispatch.workers.devices.await-store=true -Ddispatch.store.acknowledge=stored",
            "tls", "-Ddispatch.cluster.tls=true -Ddispatch.password=only-for-the-benchmark");

    /** A compiler thread that ends would take its time out of /proc, and most full collections would leave some garbage. */
    private static final String MEASURABLE = "-XX:-UseDynamicNumberOfCompilerThreads -XX:MarkSweepAlwaysCompactCount=1";

    private static final String ADD_KEYS = """
            INSERT INTO dispatch_keys (digest, kind, name, idempotency_key, expires_at) \
            SELECT encode(sha256(n::text::bytea), 'base64'), 'devices', 'hero-' || mod(n, %d), md5(n::text), 4e12 \
            FROM generate_series(1, %d) n""";

    private final Shape shape;

    WorkersScenario(Shape shape) {
        super(
                shape.name(),
                shape.title() + (shape.hasDatabase() ? " All on PostgreSQL." : " No store."),
                COLUMNS.stream()
                        .filter(column -> shape.columns().contains(column.key()))
                        .filter(column -> shape.hasDatabase() || !column.key().equals("database"))
                        .toList());
        this.shape = shape;
    }

    @Override
    int defaultRepeat() {
        return 1;
    }

    @Override
    Duration defaultWindow() {
        return Duration.ofSeconds(10);
    }

    @Override
    List<Row> rows(BenchContext context) {
        Map<String, String> builds = context.workers().builds(context.project());
        List<Row> rows = new ArrayList<>();
        for (Workload workload : workloads(context)) {
            for (String peer : context.peers(shape.peers())) {
                boolean isDispatch = peer.equals("dispatch") || PEER_OPTIONS.containsKey(peer);
                (isDispatch ? builds : Map.of("–", "")).forEach((build, classPath) -> {
                    Map<String, String> labels = Row.labels("workers", workload, "system", peer, "build", build);
                    JvmOptions options = JvmOptions.of(String.join(
                            " ",
                            MEASURABLE,
                            PEER_OPTIONS.getOrDefault(peer, ""),
                            context.centerOptions().toString()));
                    String name = String.join("-", shape.name(), "" + (rows.size() + 1), peer);
                    PeerSystem system = PeerSystem.ofWorkers(name, workload, classPath, options)
                            .with("--system", peer);
                    rows.add(context.attempt(labels, () -> row(context, system, workload, labels)));
                });
            }
        }
        return rows;
    }

    private List<Workload> workloads(BenchContext context) {
        return shape.workloads().stream()
                .flatMap(workload -> context.sizes(List.of(new Size(workload.workers()))).stream()
                        .map(size -> workload.withWorkers((int) size.heroes())))
                .distinct()
                .toList();
    }

    private Row row(BenchContext context, PeerSystem system, Workload workload, Map<String, String> labels) {
        if (!shape.hasDatabase()) {
            return row(context, system, workload, labels, () -> {}, () -> 0);
        }
        try (PostgresqlStore database = new PostgresqlStore(context.logs())) {
            database.empty();
            if (system.arguments().contains("db-scheduler")) {
                database.execute(DbSchedulerSystem.SCHEMA);
            }
            return row(
                    context,
                    system.with("--database", PostgresqlStore.URL_WITH_USER),
                    workload,
                    labels,
                    () -> addKeys(database, workload),
                    database::cpuSeconds);
        }
    }

    private Row row(
            BenchContext context,
            PeerSystem system,
            Workload workload,
            Map<String, String> labels,
            Runnable fillDatabase,
            DoubleSupplier database) {
        try (Cluster cluster = context.start(system)) {
            fillDatabase.run();
            if (shape.columns().contains("heap")) {
                return context.withRepeat(1).repeat(labels, () -> heap(context, cluster, workload));
            }
            enlist(cluster, workload);
            for (String step : List.of("/start", "/settle")) {
                ask(cluster, step);
                Wait.sleep(context.window());
            }
            List<Node> profiled = context.workers().isProfiled() ? cluster.nodes() : List.of();
            profiled.forEach(node -> node.jcmd("JFR.start name=bench settings=profile"));
            Row row = context.repeat(labels, () -> {
                Measurements window = window(cluster, context.window(), database);
                return shape.columns().contains("live") ? window.with("live", cluster.heapBytes() / 1e6) : window;
            });
            Path logs = context.logs().toAbsolutePath();
            profiled.forEach(
                    node -> node.jcmd("JFR.stop name=bench filename=\"%s.jfr\"".formatted(logs.resolve(node.name()))));
            return row;
        }
    }

    private static void addKeys(PostgresqlStore database, Workload workload) {
        if (workload.keys() > 0) {
            database.execute(ADD_KEYS.formatted(workload.workers(), workload.keys()));
        }
    }

    private static Measurements heap(BenchContext context, Cluster cluster, Workload workload) {
        long before = cluster.heapBytes();
        enlist(cluster, workload);
        Wait.sleep(context.window());
        double growth = cluster.heapBytes() - before;
        return new Measurements().with("heap", growth / 1e6).with("bytes", growth / workload.workers());
    }

    /** Enlists all workers. Those with one turn have finished when it returns. */
    private static void enlist(Cluster cluster, Workload workload) {
        AtomicLong turns = new AtomicLong();
        for (int from = 0; from < workload.workers(); from += BATCH) {
            int to = Math.min(from + BATCH, workload.workers());
            cluster.http().send(cluster.system().creationRequest(cluster.node(from / BATCH), from, to - from));
            int awaited = to == workload.workers() ? to : to - MAX_BACKLOG;
            if (workload.pace() == Workload.Pace.ONCE && turns.get() < awaited) {
                Wait.until(
                        awaited + " workers have finished",
                        Duration.ofMinutes(2),
                        () -> turns.addAndGet(figures(cluster).lateness().getTotalCount()) >= awaited);
            }
        }
    }

    private static Measurements window(Cluster cluster, Duration length, DoubleSupplier database) {
        // Reading /proc takes a while on busy cores, so the figures of the instances have a clock of their own
        Usage before = Usage.of(cluster, database);
        long partitionBefore = figures(cluster).partitionNanos();
        long start = System.nanoTime();
        Wait.sleep(length);
        Figures figures = figures(cluster);
        double seconds = (System.nanoTime() - start) / 1e9;
        Usage cores = Usage.of(cluster, database).coresSince(before);
        double busy = cores.instances() - cores.compilers() + cores.database();
        double turns = figures.lateness().getTotalCount();
        return new Measurements()
                .with("turns", turns / seconds)
                .with("cpu", busy * seconds / turns * 1e6)
                .with("partition", (figures.partitionNanos() - partitionBefore) / turns / 1e3)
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

    private static double millis(Histogram micros, double percentile) {
        return micros.getTotalCount() == 0 ? Double.NaN : micros.getValueAtPercentile(percentile) / 1e3;
    }

    private static Figures figures(Cluster cluster) {
        return ask(cluster, "/figures").stream()
                .map(Figures::decode)
                .reduce(Figures::plus)
                .orElseThrow();
    }

    private static List<String> ask(Cluster cluster, String path) {
        cluster.nodes().forEach(Node::requireAlive);
        return cluster.nodes().stream()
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
