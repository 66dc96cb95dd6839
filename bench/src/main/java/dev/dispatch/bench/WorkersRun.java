package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Machine;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.PeerSystem;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.workers.DbSchedulerSystem;
import dev.dispatch.bench.workers.Workload;
import dev.dispatch.testing.Network;
import dev.dispatch.testing.Network.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts instances of a peer with a new store, and runs one workload after the other on them. */
record WorkersRun(BenchContext context, Shape shape, List<Workload> workloads, Peer peer, String build) {

    /** Each network has its own subnet, because the kernel removes the interface of the last one only after a while. */
    private static final AtomicInteger subnets = new AtomicInteger();

    /**
     * Returns a cold row of the first workload, a warm row of each, and the row of any deploy. The heap has only one
     * row.
     */
    List<Row> rows(PeerSystem system) {
        return context.attemptAll(labels(first(), "–"), () -> {
            if (first().roundTripMillis() > 0) {
                return onNetwork(system);
            }
            PeerSystem local = system.on(Collections.nCopies(first().instances(), Machine.LOOPBACK));
            if (!shape.hasStore()) {
                return withoutStore(local);
            }
            return onPostgresql(local, Machine.LOOPBACK.address());
        });
    }

    private List<Row> withoutStore(PeerSystem system) {
        try (Cluster cluster = context.start(system)) {
            return measure(cluster, null);
        }
    }

    private Workload first() {
        return workloads.get(0);
    }

    /** Each instance has a host of its own. The database shares that of the benchmark. */
    private List<Row> onNetwork(PeerSystem system) {
        try (Network network = new Network(subnets.incrementAndGet())) {
            network.connectThisProcess();
            List<Host> hosts = new ArrayList<>();
            while (hosts.size() < first().instances()) {
                hosts.add(network.add());
            }
            network.delay(hosts, first().roundTripMillis());
            List<Machine> machines = hosts.stream()
                    .map(host -> new Machine(host.address(), host.launcher()))
                    .toList();
            return onPostgresql(system.on(machines), network.addressOfThisProcess());
        } catch (IOException e) {
            throw new BenchException(String.valueOf(e.getMessage()), e);
        }
    }

    private List<Row> onPostgresql(PeerSystem system, String address) {
        try (PostgresqlStore database = new PostgresqlStore(context.logs(), address)) {
            database.empty();
            if (peer == Peer.DB_SCHEDULER) {
                database.execute(DbSchedulerSystem.SCHEMA);
            }
            try (Cluster cluster = context.start(system.with("--database", database.urlWithUser()))) {
                return measure(cluster, database);
            }
        }
    }

    private List<Row> measure(Cluster cluster, @Nullable PostgresqlStore database) {
        WorkersCluster workers = new WorkersCluster(cluster, first(), database);
        BenchContext once = context.withRepeat(1);
        if (shape.has("heap")) {
            return List.of(once.repeat(labels(first(), "–"), () -> workers.heap(context.window())));
        }
        List<Row> rows = new ArrayList<>();
        rows.add(once.repeat(labels(first(), "cold"), () -> cold(workers)));
        if (!context.workers().isColdOnly()) {
            rows.addAll(context.attemptAll(labels(first(), "warm"), () -> warmRows(cluster, workers)));
        }
        if (shape.has("deploy")) {
            Map<String, String> labels = labels(workloads.getLast(), "deploy");
            rows.add(context.attempt(labels, () -> once.repeat(labels, workers::rollingDeploy)));
        }
        return List.copyOf(rows);
    }

    private Measurements cold(WorkersCluster workers) {
        Measurements window = workers.start(context.workers().cold());
        return shape.has("backlog") && context.workers().isColdOnly() ? workers.finishBacklog(window) : window;
    }

    private List<Row> warmRows(Cluster cluster, WorkersCluster workers) {
        if (first().needsHurry()) {
            workers.hurry();
        }
        WarmUp atFullLoad = context.warmUp(cluster);
        return workloads.stream()
                .map(workload -> context.attempt(
                        labels(workload, "warm"), () -> warmRow(cluster, workers, workload, atFullLoad)))
                .toList();
    }

    private Row warmRow(Cluster cluster, WorkersCluster workers, Workload workload, WarmUp atFullLoad) {
        WarmUp warmUp = atFullLoad;
        if (workload.needsHurry() || !workload.equals(first())) {
            workers.settle(workload);
            workers.vacuum();
            // Another load takes other branches, which the compilers have left out so far
            warmUp = warmUp.plus(context.warmUp(cluster));
            workers.settle(workload); // ends any backlog that the compilers have caused
        }
        Supplier<Row> windows = () -> context.repeat(labels(workload, "warm"), () -> workers.window(context.window()));
        return warmUp.addTo(profiled(cluster, workloads.indexOf(workload) + 1, windows));
    }

    private Row profiled(Cluster cluster, int number, Supplier<Row> measurement) {
        List<Node> nodes = context.workers().isProfiled() ? cluster.nodes() : List.of();
        Path logs = context.logs().toAbsolutePath();
        nodes.forEach(node -> node.jcmd("JFR.start name=bench settings=profile"));
        Row row = measurement.get();
        nodes.stream()
                .filter(Node::isAlive)
                .forEach(node -> node.jcmd("JFR.stop name=bench filename=\"%s-load-%d.jfr\""
                        .formatted(logs.resolve(node.name()), number)));
        return row;
    }

    private Map<String, String> labels(Workload workload, String phase) {
        String guarantee = peer.guarantee(shape.hasStore());
        return Row.labels(
                "workers",
                workload,
                "instances",
                workload.instances(),
                "system",
                peer,
                "build",
                build,
                "guarantee",
                guarantee,
                "phase",
                phase);
    }
}
