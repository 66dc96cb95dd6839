package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Machine;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.PeerSystem;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.cluster.RestateServer;
import dev.dispatch.bench.workers.DbSchedulerSystem;
import dev.dispatch.bench.workers.Workload;
import dev.dispatch.testing.Network;
import dev.dispatch.testing.Network.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** Runs one workload on new instances of a peer, with a new store. */
record WorkersRun(BenchContext context, Shape shape, Workload workload, Peer peer, String build) {

    /** Each network has its own subnet, because the kernel removes the interface of the last one only after a while. */
    private static final AtomicInteger subnets = new AtomicInteger();

    /** Returns a cold and a warm row. The size of the heap has only one row, and so has a run that fails while it is cold. */
    List<Row> rows(PeerSystem system) {
        return context.attemptAll(labels("–"), () -> {
            if (workload.roundTripMillis() > 0) {
                return onNetwork(system);
            }
            PeerSystem local = system.on(Collections.nCopies(workload.instances(), Machine.LOOPBACK));
            if (!shape.hasStore()) {
                return withoutStore(local);
            }
            return peer == Peer.RESTATE ? onRestate(local) : onPostgresql(local, Machine.LOOPBACK.address());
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

    /** Each instance has a host of its own. The database shares that of the benchmark. */
    private List<Row> onNetwork(PeerSystem system) {
        try (Network network = new Network(subnets.incrementAndGet())) {
            network.connectThisProcess();
            List<Host> hosts = new ArrayList<>();
            while (hosts.size() < workload.instances()) {
                hosts.add(network.add());
            }
            network.delay(hosts, workload.roundTripMillis());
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
