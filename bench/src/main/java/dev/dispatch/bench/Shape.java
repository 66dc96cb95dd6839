package dev.dispatch.bench;

import static dev.dispatch.bench.workers.Workload.Pace.ALWAYS_DUE;
import static dev.dispatch.bench.workers.Workload.Pace.ASLEEP;
import static dev.dispatch.bench.workers.Workload.Pace.EVERY;
import static dev.dispatch.bench.workers.Workload.Pace.ONCE;
import static dev.dispatch.bench.workers.Workload.Pace.OWN_PAUSE;

import dev.dispatch.bench.workers.Workload;
import dev.dispatch.bench.workers.Workload.Calls;
import java.util.List;

/**
 * A table of {@code bench/run workers}, with a row for each workload and peer.
 *
 * @param peers of {@link #PEERS}
 * @param columns the keys of its measurements
 */
record Shape(String name, String title, List<String> peers, List<String> columns, List<Workload> workloads) {

    /** All but the last two are Dispatch. The first has its defaults, so its calls are durable where it has a store. */
    static final List<String> PEERS =
            List.of("dispatch", "memory", "await-store", "stored", "tls", "db-scheduler", "jobrunr");

    private static final String TURNS = "turns cpu cores database compilers p50 p99 latest";
    private static final String MESSAGES = TURNS + " calls callP50 callP99 failed";
    private static final String ONE_TIME_PEERS = "dispatch memory await-store stored db-scheduler jobrunr";

    static final List<Shape> ALL = List.of(
            of(
                    "own-pauses",
                    "Each worker chooses its next pause.",
                    "dispatch await-store db-scheduler",
                    TURNS,
                    new Workload(1_000, OWN_PAUSE)),
            of(
                    "overload",
                    "The same with 5,000 turns a second.",
                    "dispatch await-store db-scheduler",
                    TURNS,
                    new Workload(20_000, OWN_PAUSE)),
            of(
                    "one-time",
                    "Callers enlist one worker after the other, which finishes in its first turn. At most 9,000 wait for it.",
                    ONE_TIME_PEERS,
                    TURNS + " calls failed",
                    new Workload(0, ONCE, 1, Calls.ENLIST)),
            of(
                    "now-and-then",
                    "Ten such workers a second. Lateness counts from the call of enlist.",
                    ONE_TIME_PEERS,
                    "turns p50 p99 latest callP50 failed",
                    new Workload(0, ONCE, 1, Calls.ENLIST_NOW_AND_THEN)),
            of(
                    "rest",
                    "No turn is due.",
                    "dispatch db-scheduler",
                    "cores database compilers",
                    new Workload(1_000, ASLEEP)),
            of(
                    "deadlines",
                    "Own deadlines against shared ones.",
                    "dispatch",
                    TURNS,
                    new Workload(20_000, OWN_PAUSE),
                    new Workload(20_000, EVERY)),
            of(
                    "every",
                    "Many workers that share their deadlines.",
                    "dispatch tls",
                    TURNS,
                    new Workload(200_000, EVERY)),
            of(
                    "kinds",
                    "One kind at rest against thirty.",
                    "dispatch",
                    "cores compilers",
                    new Workload(3_000, ASLEEP),
                    new Workload(3_000, ASLEEP, 30, Calls.NONE)),
            of(
                    "backlog",
                    "Each worker is due again right after its turn.",
                    "dispatch",
                    "turns cpu partition cores compilers",
                    new Workload(39_000, ALWAYS_DUE),
                    new Workload(942_000, ALWAYS_DUE)),
            of(
                    "update",
                    "Callers update one random worker after the other.",
                    "dispatch",
                    "calls callP50 callP99 failed cores compilers",
                    new Workload(10_000, ASLEEP, 1, Calls.UPDATE),
                    new Workload(1, ASLEEP, 1, Calls.UPDATE)),
            of(
                    "messages",
                    "Callers send to one random worker after the other. A handled message counts as a turn.",
                    "dispatch",
                    MESSAGES,
                    new Workload(10_000, ASLEEP, 1, Calls.SEND),
                    new Workload(10_000, ASLEEP, 1, Calls.CALL)),
            of(
                    "mailbox",
                    "The same with one worker. Sends keep its mailbox full.",
                    "dispatch",
                    MESSAGES,
                    new Workload(1, ASLEEP, 1, Calls.CALL),
                    new Workload(1, ASLEEP, 1, Calls.SEND),
                    new Workload(1, ASLEEP, 1, Calls.SEND).withMailbox(10_000)),
            of(
                    "keys",
                    "Each call has a new idempotency key.",
                    "dispatch",
                    MESSAGES + " live",
                    new Workload(10_000, ASLEEP, 1, Calls.CALL).withKeys(100_000),
                    new Workload(10_000, ASLEEP, 1, Calls.CALL).withKeys(1_000_000)),
            of(
                    "heap-asleep",
                    "The heap of sleeping workers with four fields, with their backups.",
                    "dispatch",
                    "heap bytes",
                    new Workload(500_000, ASLEEP)),
            of(
                    "heap-finished",
                    "The heap that finished workers leave behind.",
                    "dispatch",
                    "heap bytes",
                    new Workload(1_000_000, ONCE)));

    private static Shape of(String name, String title, String peers, String columns, Workload... workloads) {
        return new Shape(name, title, List.of(peers.split(" ")), List.of(columns.split(" ")), List.of(workloads));
    }

    /** Dispatch has a store for messages, and wherever it is compared with a system that has one. */
    boolean hasDatabase() {
        return peers.contains("db-scheduler") || workloads.get(0).hasMessages();
    }
}
