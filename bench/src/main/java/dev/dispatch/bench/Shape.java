package dev.dispatch.bench;

import static dev.dispatch.bench.workers.Workload.Pace.ASLEEP;
import static dev.dispatch.bench.workers.Workload.Pace.EVERY;
import static dev.dispatch.bench.workers.Workload.Pace.ONCE;
import static dev.dispatch.bench.workers.Workload.Pace.OWN_PAUSE;

import dev.dispatch.bench.workers.Workload;
import dev.dispatch.bench.workers.Workload.Calls;
import java.util.List;

/**
 * A table of {@code bench/run workers}, with a cold and a warm row for each workload and peer.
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

    private static final String TURNS = "turns cpu cores database compilers p50 p99 latest";
    private static final String MESSAGES = TURNS + " calls callP50 callP99 failed";
    private static final String HANDOVER = "turns latest stop join";
    private static final String DURABLE_PEERS = "dispatch await-store stored db-scheduler";
    private static final String ONE_TIME_PEERS = "dispatch await-store stored db-scheduler dbos";

    static final List<Shape> ALL = List.of(
            withStore(
                    "own-pauses",
                    "Each worker chooses its next pause.",
                    DURABLE_PEERS + " restate",
                    TURNS,
                    new Workload(1_000, OWN_PAUSE)),
            withStore(
                    "one-time",
                    "Callers enlist one worker after the other, which finishes in its first turn. At most 9,000 wait for it.",
                    ONE_TIME_PEERS,
                    TURNS + " calls failed",
                    new Workload(0, ONCE, Calls.ENLIST)),
            withStore(
                    "on-commit",
                    "The same, but each caller enlists in a transaction of Spring, which has no other statement.",
                    "dispatch stored db-scheduler",
                    TURNS + " calls failed",
                    new Workload(0, ONCE, Calls.ENLIST_ON_COMMIT)),
            withStore(
                    "now-and-then",
                    "Ten workers are enlisted each second, and each finishes in its first turn. Lateness counts from the call of enlist.",
                    ONE_TIME_PEERS,
                    "turns p50 p99 latest callP50 failed",
                    new Workload(0, ONCE, Calls.ENLIST_NOW_AND_THEN)),
            withStore(
                    "rest", "No turn is due.", DURABLE_PEERS, "cores database compilers", new Workload(1_000, ASLEEP)),
            inMemory(
                    "every",
                    "Many workers that share their deadlines.",
                    "dispatch",
                    TURNS,
                    new Workload(200_000, EVERY),
                    new Workload(600_000, EVERY)),
            withStore(
                    "every-postgresql",
                    "Many workers that share their deadlines.",
                    "dispatch",
                    TURNS,
                    new Workload(200_000, EVERY),
                    new Workload(600_000, EVERY)),
            withStore(
                    "handover-postgresql",
                    "After each window, one instance stops gracefully and joins again.",
                    "dispatch",
                    HANDOVER,
                    new Workload(20_000, OWN_PAUSE),
                    new Workload(200_000, EVERY)),
            inMemory(
                    "scrape",
                    "Each instance renders its metrics for Prometheus about once a second. A scrape counts as a call.",
                    "dispatch",
                    "calls callP50 callP99 failed cores compilers",
                    new Workload(1_000, ASLEEP, Calls.SCRAPE),
                    new Workload(1_000_000, ASLEEP, Calls.SCRAPE)),
            withStore(
                    "messages",
                    "Callers send to one random worker after the other. A handled message counts as a turn. At most 9,000 wait.",
                    "dispatch stored restate",
                    MESSAGES,
                    new Workload(10_000, ASLEEP, Calls.SEND),
                    new Workload(10_000, ASLEEP, Calls.CALL)),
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
