package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.JvmOptions;
import dev.dispatch.bench.cluster.PeerSystem;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.workers.SlowServer;
import dev.dispatch.bench.workers.TurnChecker;
import dev.dispatch.bench.workers.Violation;
import dev.dispatch.bench.workers.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Three instances of an application whose workers wait for a {@link SlowServer} half of the time. */
record WaitingCluster(BenchContext context, Size size, Cluster cluster, TurnChecker checker) {

    static final String LOAD_NOTE =
            "Each worker takes a turn every 2 s on a virtual thread, over a blocking keep-alive socket from a"
                    + " pool. The HTTP server runs in the benchmark's process. Not part of a run of all scenarios.";

    static final String VIOLATIONS_NOTE =
            "Violations, summed over all runs and the warm-up: a counter skips or goes back; a state is not"
                    + " from the last attempt of the turn before; a retry has a new turn id; a turn is repeated or runs twice at once although"
                    + " its instance was not killed; a worker takes no turn for 30 s.";

    private static final int BATCH = 2_000;
    private static final Duration STALL = Duration.ofSeconds(30);

    /** Measures one size and build after the other, each in a new cluster. */
    static List<Row> attemptEach(
            BenchContext context,
            Duration warmUp,
            Function<Size, Map<String, String>> labels,
            Function<WaitingCluster, List<Row>> measurement) {
        List<Row> rows = new ArrayList<>();
        for (Size size : context.sizes(List.of(Size.TWENTY_THOUSAND))) {
            context.workers().builds(context.project()).forEach((build, classPath) -> {
                List<Row> own = new ArrayList<>();
                try {
                    run(context, size, classPath, warmUp, waiting -> own.addAll(measurement.apply(waiting)));
                } catch (BenchException e) { // also after the measurement, whose rows are kept
                    context.log(labels.apply(size), String.valueOf(e.getMessage()));
                    own.add(Row.failed(labels.apply(size), String.valueOf(e.getMessage())));
                }
                own.forEach(row -> rows.add(row.labelled("build", build)));
            });
        }
        return rows;
    }

    private static void run(
            BenchContext context, Size size, String classPath, Duration warmUp, Consumer<WaitingCluster> measurement) {
        // Half of the workers wait on average, and more of them right after a shared deadline
        long connections = size.heroes() * 3 / 4;
        if (SlowServer.maxConnections() < connections) {
            throw new BenchException("needs %,d connections, but ulimit -n allows %,d: raise it"
                    .formatted(connections, SlowServer.maxConnections()));
        }
        TurnChecker checker = new TurnChecker(size.heroes());
        try (SlowServer server = new SlowServer(checker, Cluster.NODES);
                Cluster cluster = context.start(system(context, size, classPath, server))) {
            // Dispatch spreads the first turns of each batch over the interval
            for (long from = 0; from < size.heroes(); from += BATCH) {
                int count = (int) Math.min(BATCH, size.heroes() - from);
                cluster.http().send(cluster.system().creationRequest(cluster.node(0), from, count));
            }
            Wait.sleep(context.scaled(warmUp));
            measurement.accept(new WaitingCluster(context, size, cluster, checker));
        }
    }

    private static PeerSystem system(BenchContext context, Size size, String classPath, SlowServer server) {
        JvmOptions options = JvmOptions.of(context.centerOptions()
                + " -Ddispatch.workers.devices.virtual-threads=true -Ddispatch.workers.devices.limit=" + size.heroes());
        String ports = server.ports().stream().map(String::valueOf).collect(Collectors.joining(","));
        return PeerSystem.ofWorkers(
                        "workers", new Workload((int) size.heroes(), Workload.Pace.EVERY).encode(), classPath, options)
                .with("--server-ports", ports);
    }

    /** Waits until every worker has begun another attempt. Workers that do not are violations. */
    void awaitTurns() {
        long since = System.nanoTime();
        if (!Wait.isTrueWithin(STALL, Duration.ofMillis(200), () -> checker.idleSince(since) == 0)) {
            checker.checkProgress(since);
        }
    }

    /** Repeats a measurement, and adds the violations since the last row. A failed row keeps them in its note. */
    Row repeat(Map<String, String> labels, Supplier<Measurements> measurement) {
        Row row = context.attempt(labels, () -> {
            Row measured = context.repeat(labels, measurement);
            awaitTurns();
            return measured;
        });
        TurnChecker.Findings findings = checker.takeFindings();
        Measurements counts = new Measurements()
                .with(
                        "violations",
                        findings.counts().values().stream()
                                .mapToLong(count -> count)
                                .sum());
        for (Violation kind : Violation.values()) {
            counts = counts.with(
                    kind.name().toLowerCase(Locale.ROOT), findings.counts().getOrDefault(kind, 0L));
        }
        context.log(labels, counts);
        findings.examples().forEach(example -> context.log(labels, "violation: " + example));
        String note = findings.counts().isEmpty()
                ? row.note()
                : "%s Violations: %s; %s"
                        .formatted(row.note(), findings.counts(), String.join("; ", findings.examples()));
        Row noted = new Row(labels, row.measurements(), row.runs(), note.strip());
        return row.runs().isEmpty() ? noted : noted.with(counts);
    }
}
