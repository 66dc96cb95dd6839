package dev.dispatch.bench;

import dev.dispatch.bench.MessagesRace.Contestant;
import dev.dispatch.bench.MessagesRace.Window;
import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.JvmOptions;
import dev.dispatch.bench.cluster.Machine;
import dev.dispatch.bench.cluster.PeerSystem;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.messages.MessageShape;
import dev.dispatch.bench.messages.MessagesPeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the messages of Dispatch with plain rows. All systems stay up during the run, so that they take turns warm.
 */
final class MessagesScenario extends Scenario {

    private static final String DISPATCH = Peer.DISPATCH.toString();
    private static final String PIPELINED = "pipelined";
    private static final String ROWS = "rows";

    static final List<String> PEERS = List.of(DISPATCH, PIPELINED, ROWS);

    private static final Duration WARM_UP_PER_INSTANCE = Duration.ofSeconds(40);
    private static final Duration WARM_UP_WINDOW = Duration.ofSeconds(1);

    /** For the pools of plain rows, and for the benchmark itself. */
    private static final int OTHER_CONNECTIONS = 100;

    private final List<MessageShape> shapes;
    private final List<Integer> clusterSizes;

    MessagesScenario(List<MessageShape> shapes, List<Integer> clusterSizes) {
        super(
                Scenarios.MESSAGES,
                "Each message has an idempotency key, and adds a cent to an account. All on one PostgreSQL.",
                List.of(
                        new Column(MessagesRace.RATE, "messages/s", 0),
                        new Column("slowest", "slowest round", 0),
                        new Column("fastest", "fastest round", 0),
                        new Column("commits", "commits per message", 3),
                        new Column("p50", "wait p50 ms", 1),
                        new Column("p99", "wait p99 ms", 1),
                        new Column("waits", "measured waits", 0),
                        new Column("compilers", "cores of compilers", 2),
                        WarmUp.COLUMN),
                "Every system commits a message before its call returns, with `fsync` and `synchronous_commit` on."
                        + " Dispatch has a pool of " + MessagesPeer.DISPATCH_POOL
                        + " on each instance.",
                "Plain rows use `SELECT … FOR UPDATE` and a table of keys. With 32 callers, they try the pools "
                        + MessagesPeer.ROW_POOLS
                        + ". Each round drops the slower half, down to two, and the table shows the best.",
                "The systems take turns in each round, while the others are idle. Both kinds of a build share their instances."
                        + " A build without `@Pipelined` has no pipelined row.",
                "The 32 callers are spread over the instances. A single thread runs on the first one, and chooses among 10,000 workers.",
                "A window lasts until its messages are handled. A drain counts from `resume` until a last `call` returns.",
                "A wait is one call, `send` or transaction. Its percentiles are those of all rounds together."
                        + " Other workers get 100 calls a second, which count from when they were due. In those rows, messages/s is the load beside them.",
                "Commits are the transactions of the whole server that write. They include the filling of a mailbox, and the few of idle systems.",
                "Each cluster warms up alone, with all its shapes and kinds in turn. " + WarmUp.RULE,
                "The run fails if a balance is wrong, if a message overtakes an earlier one, or if a `call` returns the state after another message.");
        this.shapes = shapes;
        this.clusterSizes = clusterSizes;
    }

    @Override
    Duration defaultWindow() {
        return Duration.ofSeconds(2);
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Setup> setups = setups(context);
        if (setups.isEmpty()) {
            throw new UsageException(
                    "no chosen peer has a chosen shape; messages has the peers " + String.join(", ", PEERS));
        }
        int instances = setups.stream().mapToInt(Setup::instances).sum();
        int connections = instances * MessagesPeer.DISPATCH_POOL + OTHER_CONNECTIONS;
        return context.attemptAll(Row.labels("scenario", name()), () -> {
            try (PostgresqlStore database =
                    new PostgresqlStore(context.logs(), Machine.LOOPBACK.address(), connections)) {
                database.empty();
                return measure(context, setups, database);
            }
        });
    }

    private List<Setup> setups(BenchContext context) {
        List<String> peers = context.peers(PEERS);
        List<Setup> setups = new ArrayList<>();
        if (peers.contains(DISPATCH) || peers.contains(PIPELINED)) {
            Map<String, String> builds = context.workers().builds(context.project());
            for (int instances : clusterSizes) {
                builds.forEach((build, classPath) -> setups.add(new Setup(false, build, classPath, instances, shapes)));
            }
        }
        List<MessageShape> ofRows =
                shapes.stream().filter(MessageShape::fitsRows).toList();
        if (peers.contains(ROWS) && !ofRows.isEmpty()) {
            setups.add(new Setup(true, MarkdownReport.MISSING, "", 1, ofRows));
        }
        return setups;
    }

    private List<Row> measure(BenchContext context, List<Setup> setups, PostgresqlStore database) {
        List<Cluster> clusters = new ArrayList<>();
        try {
            List<WarmSystem> systems = new ArrayList<>();
            for (Setup setup : setups) {
                Cluster cluster = context.start(setup.system(context, clusters.size(), database));
                clusters.add(cluster);
                systems.add(warmUp(context, setup, cluster, new MessagesCluster(cluster, database)));
            }
            List<MessagesRace> races =
                    shapes.stream().map(shape -> race(context, shape, systems)).toList();
            for (int round = 1; round <= context.repeat(); round++) {
                context.log("round %d of %d".formatted(round, context.repeat()));
                races.forEach(MessagesRace::runRound);
            }
            systems.forEach(system -> system.banks().forEach(system.cluster()::audit));
            context.log("all balances and the order are right");
            return races.stream().flatMap(race -> race.rows().stream()).toList();
        } finally {
            clusters.forEach(Cluster::close);
        }
    }

    private static WarmSystem warmUp(BenchContext context, Setup setup, Cluster cluster, MessagesCluster messages) {
        List<String> peers = context.peers(PEERS);
        List<String> banks = messages.banks().stream()
                .filter(bank -> peers.contains(setup.peer(bank)))
                .toList();
        if (banks.isEmpty()) {
            throw new BenchException(
                    "the build %s has no @Pipelined; add dispatch to --peers".formatted(setup.build()));
        }
        messages.openAccounts();
        CompletableFuture<WarmUp> warmUp = CompletableFuture.supplyAsync(
                () -> context.warmUp(cluster, WARM_UP_PER_INSTANCE.multipliedBy(setup.instances())),
                Thread.ofPlatform().daemon()::start);
        // Shapes and banks alternate, because the compilers leave out the branches that a load has not taken
        List<Runnable> loads = new ArrayList<>();
        for (MessageShape shape : setup.shapes()) {
            setup.banksFor(shape, banks).forEach(bank -> loads.add(() -> messages.run(bank, shape, WARM_UP_WINDOW)));
        }
        for (int next = 0; !warmUp.isDone(); next++) {
            loads.get(next % loads.size()).run();
        }
        return new WarmSystem(setup, messages, banks, warmUp.join());
    }

    private static MessagesRace race(BenchContext context, MessageShape shape, List<WarmSystem> systems) {
        MessagesRace race = new MessagesRace();
        for (WarmSystem system : systems) {
            if (!system.setup().shapes().contains(shape)) {
                continue;
            }
            List<Contestant> contestants = system.setup().banksFor(shape, system.banks()).stream()
                    .map(bank -> system.contestant(context, shape, bank))
                    .toList();
            if (system.setup().isRows()) {
                race.add(contestants);
            } else {
                contestants.forEach(contestant -> race.add(List.of(contestant)));
            }
        }
        return race;
    }

    /** A cluster of one build of Dispatch, or the process of plain rows. */
    private record Setup(boolean isRows, String build, String classPath, int instances, List<MessageShape> shapes) {

        PeerSystem system(BenchContext context, int slot, PostgresqlStore database) {
            String name = "messages_" + (slot + 1);
            JvmOptions options =
                    JvmOptions.of("-Ddispatch.cluster.name=%s %s".formatted(name, context.centerOptions()));
            context.log("%s: %s"
                    .formatted(name, isRows ? "plain rows" : "build %s, instances %d".formatted(build, instances)));
            PeerSystem system = PeerSystem.ofMessages(name, classPath, options.measurable())
                    .on(Collections.nCopies(instances, Machine.LOOPBACK))
                    .inSlot(slot)
                    .with("--database", database.createDatabase(name));
            return isRows ? system.with("--rows") : system;
        }

        String peer(String bank) {
            if (isRows) {
                return ROWS;
            }
            return bank.equals(MessagesPeer.PIPELINED) ? PIPELINED : DISPATCH;
        }

        /** A single thread needs only the first pool. */
        List<String> banksFor(MessageShape shape, List<String> banks) {
            return isRows && !shape.hasManyCallers() ? banks.subList(0, 1) : banks;
        }
    }

    private record WarmSystem(Setup setup, MessagesCluster cluster, List<String> banks, WarmUp warmUp) {

        Contestant contestant(BenchContext context, MessageShape shape, String bank) {
            String system = setup.isRows() ? ROWS + ", " + bank : setup.peer(bank);
            Map<String, String> labels = Row.labels(
                    "shape", shape.title(), "instances", setup.instances(), "system", system, "build", setup.build());
            return new Contestant(labels, warmUp, () -> {
                Window window = cluster.measure(bank, shape, context.window());
                context.log(labels, window.measurements());
                return window;
            });
        }
    }
}
