package dev.dispatch.faults;

import static java.lang.System.currentTimeMillis;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Runs three instances under a steady load and random faults, and watches their resources. */
final class Soak {
    /** A key must outlast the longest fault, which can delay its repeat. */
    static final List<String> SETTINGS =
            List.of("--dispatch.workers.accounts.keep-keys=3m", "--dispatch.workers.documents.keep-ended=1m");

    private static final long SAMPLE_MILLIS = 10_000;

    /** So many one-time workers are enlisted after each sample. Their names are new, so that a leak by name shows. */
    private static final int DRAFTS = 50;

    private static final int COUNTERS = 1_000;

    /** The row of an ended worker stays for an hour, and then until the next cleanup, which runs every ten minutes. */
    private static final String OVERDUE =
            "dispatch_workers WHERE to_timestamp(ended_at / 1000) < now() - interval '80 minutes'";

    private static final String DEAD_LETTERS = "dispatch_messages WHERE status = 'DEAD'";
    private static final List<String> TABLES = List.of("keys", "marks", "instances", "views");
    private static final List<String> QUEUES = List.of("messages", "outbox");

    private final AccountCluster cluster;
    private final Random random;

    /** Of the first instance, which lives through the whole soak. */
    private final List<Gauge> process = List.of(
            new Gauge("heap after a full collection, kB", 5, 1_000, each -> read(each, "heap") / 1_000),
            new Gauge("threads", 10, 5, each -> read(each, "threads")),
            new Gauge("open files and sockets", 5, 3, each -> read(each, "files")));

    private final List<Gauge> tables = Stream.concat(
                    TABLES.stream().map(table -> rows(table, 1)),
                    QUEUES.stream().map(table -> rows(table, 50)))
            .toList();
    private final List<Gauge> gauges = new ArrayList<>(process);
    private final Map<SoakFault, Integer> faults = new EnumMap<>(SoakFault.class);
    private final SoakChart chart = new SoakChart();
    private final HeapGrowth heapGrowth = new HeapGrowth();
    private long start;
    private int drafts;

    Soak(AccountCluster cluster, long seed) {
        this.cluster = cluster;
        this.random = new Random(seed);
        gauges.add(new Gauge(
                "database connections", 10, 3, each -> each.count("pg_stat_activity WHERE client_addr IS NOT NULL")));
        gauges.add(new Gauge(
                "rows of workers that live, or ended over 80 minutes ago",
                0,
                DRAFTS,
                each -> each.count(OVERDUE + " OR ended_at IS NULL")));
        gauges.addAll(tables);
    }

    /** A table that is never cleaned grows by 40 % from the third to the last quarter. */
    private static Gauge rows(String table, int slack) {
        return new Gauge("rows of dispatch_" + table, 20, slack, each -> each.count("dispatch_" + table));
    }

    private static long read(AccountCluster cluster, String call) {
        return Long.parseLong(cluster.first().ask(call));
    }

    /** Throws if a deposit is doubled, an instance ends by itself, or the cluster does not recover. */
    void run(Duration duration, Duration interval) throws IOException {
        cluster.open(3);
        cluster.deposits().startWithKeys(Way.values());
        cluster.first().ask("enlist-counters " + COUNTERS);
        start = currentTimeMillis();
        long end = start + duration.toMillis();
        long next = afterInterval(interval);
        sampleUntil(Math.min(next, end));
        while (currentTimeMillis() < end) {
            next = afterInterval(interval);
            SoakFault fault = SoakFault.values()[random.nextInt(SoakFault.values().length)];
            faults.merge(fault, 1, Integer::sum);
            chart.addFault(elapsed());
            fault.inject(cluster, random);
            cluster.awaitWhole(fault.patience());
            cluster.awaitSafe();
            sampleUntil(Math.min(next, end));
        }
        cluster.stopDeposits();
        cluster.awaitDelivery();
        cluster.auditAtRest(cluster.first());
    }

    /** Throws if the run has lost or doubled a deposit, or has left rows behind. */
    void verify() {
        cluster.assertEachDepositAppliedOnce();
        assertThat(cluster.count(DEAD_LETTERS)).as("dead letters").isZero();
        assertThat(cluster.count(OVERDUE)).as("rows past their retention").isZero();
    }

    private long afterInterval(Duration interval) {
        return currentTimeMillis() + interval.toMillis() + random.nextLong(interval.toMillis());
    }

    private void sampleUntil(long time) throws IOException {
        do {
            long next = currentTimeMillis() + SAMPLE_MILLIS;
            cluster.audit(cluster.first());
            assertThat(cluster.deposits().doubled()).as("doubled deposits").isEmpty();
            sample();
            for (int number = 0; number < DRAFTS; number++) {
                // These workers are only load, so a refusal does not matter
                var _ = cluster.first().answers("draft draft-" + drafts++, "true");
            }
            Run.holdUntil(Math.min(next, time));
        } while (currentTimeMillis() < time);
        heapGrowth.sample(cluster.first(), cluster.folder());
    }

    private void sample() throws IOException {
        cluster.note(gauges.stream().map(gauge -> gauge.sample(cluster)).collect(joining("; ")));
        Duration time = elapsed();
        process.forEach(gauge -> chart.addSample(gauge.name(), time, gauge.latest()));
        chart.addSample("rows of workers", time, cluster.count("dispatch_workers"));
        chart.addSample(
                "other rows, mostly idempotency keys",
                time,
                tables.stream().mapToLong(Gauge::latest).sum());
    }

    private Duration elapsed() {
        return Duration.ofMillis(currentTimeMillis() - start);
    }

    boolean isLevel() {
        return gauges.stream().allMatch(Gauge::isLevel);
    }

    String chart() {
        return chart.draw(changes());
    }

    private String changes() {
        Deposits deposits = cluster.deposits();
        return String.format(
                Locale.ROOT,
                "%,d acknowledged changes: %d lost, %d doubled",
                deposits.acknowledged(),
                deposits.missing().size(),
                deposits.doubled().size());
    }

    String report() {
        return """
                - %s
                - at the end: %d dead letters, %d rows past their retention
                - faults: %s
                - one-time workers: %d
                - repeating workers: %d, each with at least %d turns

                Heap, threads and files are those of the first instance.

                %s
                %s

                These classes grow most. Each figure is the median of the histograms that were taken before each fault.

                %s
                """.formatted(
                        changes(),
                        cluster.count(DEAD_LETTERS),
                        cluster.count(OVERDUE),
                        faults,
                        drafts,
                        COUNTERS,
                        read(cluster, "fewest-turns " + COUNTERS),
                        Gauge.HEADER,
                        gauges.stream().map(Gauge::row).collect(joining("\n")),
                        heapGrowth.table());
    }
}
