package dev.dispatch.bench;

import dev.dispatch.bench.cluster.JvmOptions;
import dev.dispatch.bench.cluster.PeerSystem;
import dev.dispatch.bench.workers.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures a {@link Shape}. Each workload, peer and build has a {@link WorkersRun}. */
final class WorkersScenario extends Scenario {

    private static final List<Column> COLUMNS = List.of(
            new Column("roundTrip", "measured round trip ms", 2),
            new Column("turns", "turns/s", 0),
            new Column("cpu", "CPU µs per turn", 1),
            new Column("calls", "calls/s", 0),
            new Column("callP50", "call p50 ms", 1),
            new Column("callP99", "call p99 ms", 1),
            new Column("failed", "failed calls", 0),
            new Column("p50", "late p50 ms", 1),
            new Column("p99", "late p99 ms", 1),
            new Column("latest", "latest ms", 1),
            new Column("stop", "latest during a stop ms", 0),
            new Column("join", "latest during a join ms", 0),
            new Column("cores", "cores", 3),
            new Column("database", "of them the database", 3),
            new Column("compilers", "cores of compilers, not included", 3),
            new Column("heap", "growth of all heaps MB", 1),
            new Column("bytes", "bytes per worker", 0));

    /** A compiler thread that ends would take its time out of /proc, and most full collections would leave some garbage. */
    private static final String MEASURABLE = "-XX:-UseDynamicNumberOfCompilerThreads -XX:MarkSweepAlwaysCompactCount=1";

    private static final double SHARE_OF_DB_SCHEDULER = 0.8;

    private final Shape shape;

    WorkersScenario(Shape shape) {
        super(
                shape.name(),
                shape.title() + " " + stores(shape),
                COLUMNS.stream()
                        .filter(column -> shape.has(column.key()))
                        .filter(column -> shape.hasStore() || !column.key().equals("database"))
                        .toList());
        this.shape = shape;
    }

    private static String stores(Shape shape) {
        if (!shape.hasStore()) {
            return "No store.";
        }
        return shape.peers().contains(Peer.RESTATE.toString())
                ? "All on PostgreSQL, except Restate, whose server counts as its database."
                : "All on PostgreSQL.";
    }

    @Override
    Duration defaultWindow() {
        return Duration.ofSeconds(10);
    }

    @Override
    List<String> notes(BenchContext context) {
        return shape.has("heap")
                ? List.of()
                : List.of(
                        "Cold: the first %d s after the workers are enlisted. Warm: the same processes after %d s more."
                                .formatted(
                                        context.workers().cold().toSeconds(),
                                        context.workers().warmUp().toSeconds()));
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Row> rows = new ArrayList<>();
        for (Workload workload : workloads(context)) {
            if (workload.rate() == Workload.BELOW_DB_SCHEDULER) {
                measure(context, workload.withRate(Workload.FULL_LOAD), Peer.DB_SCHEDULER, rows);
                Double finished =
                        rows.get(rows.size() - 1).measurements().values().get("turns");
                if (finished == null) { // its row says why
                    continue;
                }
                workload = workload.withRate(Math.max(1, (int) (SHARE_OF_DB_SCHEDULER * finished)));
            }
            for (String name : context.peers(shape.peers())) {
                measure(context, workload, Peer.named(name), rows);
            }
        }
        return rows;
    }

    /** Adds the rows of each build of a peer. */
    private void measure(BenchContext context, Workload workload, Peer peer, List<Row> rows) {
        Map<String, String> builds = peer.isDispatch() ? context.workers().builds(context.project()) : Map.of("–", "");
        JvmOptions options = JvmOptions.of(String.join(
                " ", MEASURABLE, peer.jvmOptions(), context.centerOptions().toString()));
        builds.forEach((build, classPath) -> {
            String logName = String.join("-", shape.name(), "" + (rows.size() + 1), peer.toString());
            PeerSystem system =
                    PeerSystem.ofWorkers(logName, workload, classPath, options).with("--system", peer.toString());
            rows.addAll(new WorkersRun(context, shape, workload, peer, build).rows(system));
        });
    }

    private List<Workload> workloads(BenchContext context) {
        return shape.workloads().stream()
                .flatMap(workload -> context.sizes(List.of(new Size(workload.workers()))).stream()
                        .map(size -> workload.withWorkers((int) size.heroes())))
                .map(context.workers()::withRate)
                .distinct()
                .toList();
    }
}
