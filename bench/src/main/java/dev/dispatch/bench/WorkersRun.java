package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.PeerSystem;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.cluster.RestateServer;
import dev.dispatch.bench.workers.DbSchedulerSystem;
import dev.dispatch.bench.workers.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** Runs one workload on three new instances of a peer, with a new store. */
record WorkersRun(BenchContext context, Shape shape, Workload workload, Peer peer, String build) {

    /** Returns a cold and a warm row. The size of the heap has only one row, and so has a run that fails while it is cold. */
    List<Row> rows(PeerSystem system) {
        return context.attemptAll(labels("–"), () -> {
            if (!shape.hasStore()) {
                return withoutStore(system);
            }
            return peer == Peer.RESTATE ? onRestate(system) : onPostgresql(system);
        });
    }

    private List<Row> withoutStore(PeerSystem system) {
        try (Cluster cluster = context.start(system)) {
            return measure(cluster, () -> 0);
        }
    }

    private List<Row> onRestate(PeerSystem system) {
        try (RestateServer server = new RestateServer(context.logs().resolve(system.name() + "-server.log"));
                Cluster cluster = context.start(system)) {
            server.register(context.http());
            return measure(cluster, server::cpuSeconds);
        }
    }

    private List<Row> onPostgresql(PeerSystem system) {
        try (PostgresqlStore database = new PostgresqlStore(context.logs())) {
            database.empty();
            if (peer == Peer.DB_SCHEDULER) {
                database.execute(DbSchedulerSystem.SCHEMA);
            }
            try (Cluster cluster = context.start(system.with("--database", PostgresqlStore.URL_WITH_USER))) {
                return measure(cluster, database::cpuSeconds);
            }
        }
    }

    private List<Row> measure(Cluster cluster, DoubleSupplier storeSeconds) {
        WorkersCluster workers = new WorkersCluster(cluster, workload, storeSeconds);
        BenchContext once = context.withRepeat(1);
        if (shape.has("heap")) {
            return List.of(once.repeat(labels("–"), () -> workers.heap(context.window())));
        }
        workers.start();
        Row cold = once.repeat(
                labels("cold"), () -> window(workers, context.workers().cold()));
        Row warm = context.attempt(labels("warm"), () -> {
            workers.warmUp(context.workers().warmUp());
            return profiled(cluster, () -> context.repeat(labels("warm"), () -> window(workers, context.window())));
        });
        return List.of(cold, warm);
    }

    private Measurements window(WorkersCluster workers, Duration length) {
        Measurements window = workers.window(length);
        return shape.has("stop") ? window.and(workers.stopAndJoin()) : window;
    }

    private Row profiled(Cluster cluster, Supplier<Row> measurement) {
        List<Node> nodes = context.workers().isProfiled() ? cluster.nodes() : List.of();
        Path logs = context.logs().toAbsolutePath();
        nodes.forEach(node -> node.jcmd("JFR.start name=bench settings=profile"));
        Row row = measurement.get();
        nodes.stream()
                .filter(Node::isAlive)
                .forEach(node ->
                        node.jcmd("JFR.stop name=bench filename=\"%s.jfr\"".formatted(logs.resolve(node.name()))));
        return row;
    }

    private Map<String, String> labels(String phase) {
        String guarantee = peer.guarantee(shape.hasStore());
        return Row.labels("workers", workload, "system", peer, "build", build, "guarantee", guarantee, "phase", phase);
    }
}
