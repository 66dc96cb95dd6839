package dev.dispatch.bench;

import static dev.dispatch.bench.workers.Workload.Pace.ASLEEP;
import static dev.dispatch.bench.workers.Workload.Pace.EVERY;
import static dev.dispatch.bench.workers.Workload.Pace.ONCE;
import static dev.dispatch.bench.workers.Workload.Pace.OWN_PAUSE;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.workers.Workload;
import dev.dispatch.bench.workers.Workload.Calls;
import java.util.List;
import java.util.stream.Stream;

/**
 * A table of {@code bench/run workers}.
 *
 * @param peers the names of its {@link Peer}s
 * @param columns the keys of its measurements
 */
record Shape(
        String name,
        String title,
        boolean hasStore,
        List<String> peers,
        List<String> columns,
        List<Workload> workloads) {

    private static final String TURNS = "turns cpu jvmCpu databaseCpu cores database compilers p50 p99 latest";
    private static final String TURNS_AND_CALLS = TURNS + " calls callP50 callP99 failed";
    private static final String HANDOVER = "turns p50 p99 latest stop join deploy";
    private static final String DEPLOY =
            "In the deploy, one instance after the other stops gracefully and starts again, with a pause of 8 s after each step.";
    private static final String DURABLE_PEERS = "dispatch db-scheduler";
    private static final String ONE_TIME_PEERS = "dispatch db-scheduler dbos";
    private static final String PEAK_AND_RATE =
            "At full load, at most 9,000 wait for their turn. Times count from the time at which a call was due.";
    private static final String ON_NETWORK = "roundTrip turns p50 p99 callP50 callP99 failed cores database compilers";
    private static final String NETWORK =
            "Each instance and the database have a host of their own. One direction between two hosts takes the whole delay."
                    + " Times count from the time at which a call was due. The cores do not include the programs that delay packets.";

    private static final Workload PAUSES = new Workload(50_000, OWN_PAUSE);
    private static final Workload JOBS = new Workload(0, ONCE, Calls.ENLIST).withRate(100);
    private static final Workload CALLS = new Workload(10_000, ASLEEP, Calls.CALL).withRate(100);

    static final List<Shape> ALL = List.of(
            withStore(
                    "own-pauses",
                    "Each worker chooses its next pause.",
                    DURABLE_PEERS,
                    TURNS,
                    PAUSES.withWorkers(5_000),
                    PAUSES),
            withStore(
                    "one-time",
                    "Callers enlist workers that finish in their first turn. " + PEAK_AND_RATE,
                    ONE_TIME_PEERS,
                    TURNS_AND_CALLS,
                    new Workload(0, ONCE, Calls.ENLIST),
                    new Workload(0, ONCE, Calls.ENLIST).withRate(300)),
            withStore(
                    "on-commit",
                    "Callers enlist one-time workers, each in a transaction of Spring that has no other statement. "
                            + PEAK_AND_RATE,
                    DURABLE_PEERS,
                    TURNS_AND_CALLS + " backlog",
                    new Workload(0, ONCE, Calls.ENLIST_ON_COMMIT),
                    new Workload(0, ONCE, Calls.ENLIST_ON_COMMIT).withRate(300)),
            inMemory(
                    "every",
                    "Many workers that share their deadlines.",
                    "dispatch",
                    TURNS + " rss",
                    new Workload(200_000, EVERY),
                    new Workload(600_000, EVERY),
                    new Workload(1_000_000, EVERY)),
            withStore(
                    "deploy",
                    "Callers enlist one-time workers in transactions, at the instances that are ready. " + DEPLOY,
                    "dispatch db-scheduler",
                    HANDOVER + " callP50 callP99 failed callCount turnCount",
                    new Workload(0, ONCE, Calls.ENLIST_ON_COMMIT).withRate(50)),
            withStore(
                    "deploy-busy",
                    "Callers enlist 50 new workers a second as in the shape deploy, beside repeating workers of another kind."
                            + " The calls are messages for the repeating workers. "
                            + DEPLOY,
                    "dispatch",
                    HANDOVER + " newP50 newP99 newLatest callP50 callP99 callMax failed callCount",
                    new Workload(20_000, EVERY).withNewWorkers(50),
                    new Workload(20_000, EVERY, Calls.SEND).withRate(300).withNewWorkers(50)),
            withStore(
                    "network-jobs",
                    "One-time workers at a fixed rate. " + NETWORK,
                    "dispatch db-scheduler",
                    ON_NETWORK,
                    JOBS.withRoundTrip(1),
                    JOBS.withRoundTrip(5)),
            withStore(
                    "network-calls",
                    "Calls of random workers at a fixed rate. " + NETWORK,
                    "dispatch",
                    ON_NETWORK,
                    CALLS.withRoundTrip(1),
                    CALLS.withRoundTrip(5)),
            withStore(
                    "growth",
                    "1, 2, 3 and 5 instances take a fixed load. Then turns wait, and more are due than the limit of each instance allows. A single instance keeps no backups.",
                    "dispatch",
                    TURNS + " busiest",
                    Cluster.SIZES.stream()
                            .map(PAUSES::withInstances)
                            .flatMap(fixed ->
                                    Stream.of(fixed, fixed.withWorkers(80_000).withWait(100)))
                            .toArray(Workload[]::new)),
            inMemory(
                    "heap-asleep",
                    "The heap of sleeping workers with four fields, with their backups.",
                    "dispatch",
                    "heap bytes",
                    new Workload(500_000, ASLEEP)));

    private static Shape withStore(String name, String title, String peers, String columns, Workload... workloads) {
        return new Shape(name, title, true, words(peers), words(columns), List.of(workloads));
    }

    private static Shape inMemory(String name, String title, String peers, String columns, Workload... workloads) {
        return new Shape(name, title, false, words(peers), words(columns), List.of(workloads));
    }

    private static List<String> words(String text) {
        return List.of(text.split(" "));
    }

    boolean has(String column) {
        return columns.contains(column);
    }

    /** The same with only one of its workloads. The first has the number 1. */
    Shape only(int number) {
        if (number < 1 || number > workloads.size()) {
            throw new UsageException(
                    "shape '%s' has no workload %d; it has %d".formatted(name, number, workloads.size()));
        }
        return new Shape(name + "-" + number, title, hasStore, peers, columns, List.of(workloads.get(number - 1)));
    }
}
