package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.CpuUsage;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.PostgresqlStore;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.messages.Account;
import dev.dispatch.bench.messages.Audit;
import dev.dispatch.bench.messages.Load;
import dev.dispatch.bench.messages.MessageShape;
import dev.dispatch.bench.messages.MessagesPeer;
import dev.dispatch.bench.messages.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Steers and measures the instances of a {@link MessagesPeer}. */
final class MessagesCluster {

    private static final int BATCH = 2_000;
    private static final Duration HANDLING_LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration AUDIT_LIMIT = Duration.ofSeconds(5);

    private final JsonMapper json = new JsonMapper();
    private final Cluster cluster;
    private final PostgresqlStore database;

    MessagesCluster(Cluster cluster, PostgresqlStore database) {
        this.cluster = cluster;
        this.database = database;
    }

    /** The names of the kinds of Dispatch, or of the pools of plain rows. */
    List<String> banks() {
        return List.of(json.readValue(ask(first(), "/banks", "").get(0), String[].class));
    }

    void openAccounts() {
        for (int from = 0; from < MessagesPeer.ACCOUNTS; from += BATCH) {
            int count = Math.min(BATCH, MessagesPeer.ACCOUNTS - from);
            cluster.http().send(cluster.system().creationRequest(cluster.node(from / BATCH), from, count));
        }
    }

    /** Measures one window. */
    MessagesRace.Window measure(String bank, MessageShape shape, Duration length) {
        long transactionsBefore = database.writingTransactions();
        CpuUsage before = CpuUsage.of(cluster, 0);
        Outcome outcome = run(bank, shape, length);
        double compilers = CpuUsage.of(cluster, 0).coresSince(before).compilers();
        double commits = database.writingTransactions() - transactionsBefore;
        Measurements measurements = new Measurements()
                .with(MessagesRace.RATE, outcome.messages() * 1e9 / outcome.nanos())
                .with("commits", shape.callsOthers() ? Double.NaN : commits / outcome.messages())
                .with("compilers", compilers);
        return new MessagesRace.Window(measurements, outcome.waitMicros());
    }

    /** Runs a load, and waits until its messages are handled. That wait counts as time of the load. */
    Outcome run(String bank, MessageShape shape, Duration length) {
        long handledBefore = handled(bank);
        String load = json.writeValueAsString(new Load(bank, shape, length.toMillis()));
        List<Node> callers = shape.hasManyCallers() ? cluster.nodes() : first();
        // The last drain or transaction of a window ends after it
        Outcome sent = ask(callers, "/load", load, length.plus(HANDLING_LIMIT)).stream()
                .map(text -> json.readValue(text, Outcome.class))
                .reduce(Outcome::beside)
                .orElseThrow();
        long lag = awaitHandled(bank, handledBefore + sent.messages());
        return new Outcome(sent.messages(), sent.nanos() + lag, sent.waitMicros());
    }

    /** Returns the nanoseconds until the successful poll began, so that a system without a backlog loses no time. */
    private long awaitHandled(String bank, long messages) {
        long start = System.nanoTime();
        long lag = 0;
        while (handled(bank) < messages) {
            if (lag > HANDLING_LIMIT.toNanos()) {
                throw failure(bank, "messages are not handled within %d s".formatted(HANDLING_LIMIT.toSeconds()));
            }
            Wait.sleep(POLL_INTERVAL);
            lag = System.nanoTime() - start;
        }
        return lag;
    }

    private long handled(String bank) {
        return ask(cluster.nodes(), "/handled", bank).stream()
                .mapToLong(Long::parseLong)
                .sum();
    }

    /**
     * Checks the balance and the order of each account.
     *
     * @throws BenchException if one is wrong
     */
    void audit(String bank) {
        // The result of the last message may not be committed yet
        if (!Wait.isTrueWithin(
                AUDIT_LIMIT, POLL_INTERVAL, () -> firstError(bank).isEmpty())) {
            firstError(bank).ifPresent(error -> {
                throw failure(bank, error);
            });
        }
    }

    private Optional<String> firstError(String bank) {
        List<long[]> deposits = ask(cluster.nodes(), "/deposits", bank).stream()
                .map(text -> json.readValue(text, long[].class))
                .toList();
        String accounts = ask(first(), "/accounts", bank).get(0);
        return Audit.firstError(deposits, json.readValue(accounts, new TypeReference<Map<Integer, Account>>() {}));
    }

    private BenchException failure(String bank, String reason) {
        return new BenchException("%s, %s: %s".formatted(cluster.system().name(), bank, reason));
    }

    private List<Node> first() {
        return List.of(cluster.node(0));
    }

    private List<String> ask(List<Node> nodes, String path, String body) {
        return ask(nodes, path, body, Duration.ZERO);
    }

    private List<String> ask(List<Node> nodes, String path, String body, Duration work) {
        nodes.forEach(Node::requireAlive);
        return cluster.http()
                .sendAll(nodes.stream()
                        .map(node -> Http.post(node.uri(path), body, work))
                        .toList());
    }
}
