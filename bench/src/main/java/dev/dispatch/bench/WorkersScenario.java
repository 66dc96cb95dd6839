package dev.dispatch.bench;

import dev.dispatch.bench.cluster.JvmOptions;
import dev.dispatch.bench.cluster.PeerSystem;
import dev.dispatch.bench.workers.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures a {@link Shape}. Workloads share a {@link WorkersRun} where they can, because a warm-up takes minutes. */
final class WorkersScenario extends Scenario {

    private static final List<Column> COLUMNS = List.of(
            new Column("roundTrip", "measured round trip ms", 2),
            Column.TURNS,
            new Column("cpu", "CPU µs per turn", 1),
            new Column("jvmCpu", "µs in the JVMs", 1),
            new Column("databaseCpu", "µs in the database", 1),
            new Column("calls", "calls/s", 0),
            new Column("callP50", "call p50 ms", 1),
            new Column("callP99", "call p99 ms", 1),
            new Column("callMax", "longest call ms", 1),
            new Column("failed", "failed calls", 0),
            Column.LATE,
            new Column("p99", "late p99 ms", 1),
            new Column("latest", "latest ms", 1),
            new Column("backlog", "backlog is gone after s", 1),
            new Column("newP50", "new workers: late p50 ms", 1),
            new Column("newP99", "new workers: late p99 ms", 1),
            new Column("newLatest", "new workers: latest ms", 1),
            new Column("stop", "latest during a stop ms", 0),
            new Column("join", "latest during a join ms", 0),
            new Column("deploy", "deploy s", 0),
            new Column("callCount", "measured calls", 0),
            new Column("turnCount", "measured turns", 0),
            Column.JVMS,
            Column.BUSIEST,
            Column.DATABASE,
            Column.COMPILERS,
            WarmUp.COLUMN,
            new Column("rss", "resident MB per process", 0),
            new Column("heap", "growth of all heaps MB", 1),
            new Column("bytes", "bytes per worker", 0));

    private final Shape shape;

    WorkersScenario(Shape shape) {
        super(
                shape.name(),
                shape.title() + (shape.hasStore() ? " All on PostgreSQL." : " No store."),
                COLUMNS.stream()
                        .filter(column -> column.equals(WarmUp.COLUMN) ? !shape.has("heap") : shape.has(column.key()))
                        .filter(column -> shape.hasStore() || !column.key().startsWith("database"))
                        .toList());
        this.shape = shape;
    }

    @Override
    List<String> notes(BenchContext context) {
        return shape.has("heap")
                ? List.of()
                : List.of(
                        "Cold: the first %d s after the workers are enlisted. The warm-up follows."
                                .formatted(context.workers().cold().toSeconds()),
                        WarmUp.RULE,
                        "A light load warms up at the full load of the same work, and after a VACUUM again at its own.",
                        "A warm row without a cold one comes from the processes of the row above it.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Row> rows = new ArrayList<>();
        for (List<Workload> workloads : runs(context)) {
            for (String name : context.peers(shape.peers())) {
                measure(context, workloads, Peer.named(name), rows);
            }
        }
        return rows;
    }

    /** Groups the workloads that share their instances. */
    private List<List<Workload>> runs(BenchContext context) {
        boolean canShare = !shape.has("heap") && !context.workers().isColdOnly();
        List<List<Workload>> runs = new ArrayList<>();
        Workload last = null;
        for (Workload workload : workloads(context)) {
            if (last == null || !canShare || !workload.canFollow(last)) {
                runs.add(new ArrayList<>());
            }
            runs.getLast().add(workload);
            last = workload;
        }
        return runs;
    }

    /** Adds the rows of each build of a peer. */
    private void measure(BenchContext context, List<Workload> workloads, Peer peer, List<Row> rows) {
        Map<String, String> builds = peer.isDispatch() ? context.workers().builds(context.project()) : Map.of("–", "");
        JvmOptions options = context.centerOptions().measurable();
        builds.forEach((build, classPath) -> {
            String logName = String.join("-", shape.name(), "" + (rows.size() + 1), peer.toString());
            PeerSystem system = PeerSystem.ofWorkers(logName, workloads.get(0).encode(), classPath, options)
                    .with("--system", peer.toString());
            rows.addAll(new WorkersRun(context, shape, workloads, peer, build).rows(system));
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
