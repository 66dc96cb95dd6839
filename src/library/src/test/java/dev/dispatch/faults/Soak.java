package dev.dispatch.faults;

import static java.lang.System.currentTimeMillis;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Runs three instances under a steady load and random faults, and watches their resources. */
final class Soak {
    /** A key must outlast the longest fault, which can delay its repeat. */
    static final List<String> SETTINGS =
            List.of("--dispatch.workers.accounts.keep-keys=3m", "--dispatch.workers.documents.keep-ended=1m");

    private static final long SAMPLE_MILLIS = 10_000;

    /** The row of an ended worker stays for an hour at least, so the short-lived workers reuse their names. */
    private static final int DRAFTS = 50;

    private final AccountCluster cluster;
    private final Random random;
    private final List<Gauge> gauges = new ArrayList<>();
    private final Map<SoakFault, Integer> faults = new EnumMap<>(SoakFault.class);

    Soak(AccountCluster cluster, long seed) {
        this.cluster = cluster;
        this.random = new Random(seed);
        gauges.add(new Gauge("largest heap after GC, kB", 5, 1_000, each -> largest(each, "heap") / 1_000));
        gauges.add(new Gauge("most threads", 10, 5, each -> largest(each, "threads")));
        gauges.add(new Gauge(
                "database connections", 10, 3, each -> each.count("pg_stat_activity WHERE client_addr IS NOT NULL")));
        // A table that is never cleaned grows by 40 % from the third to the last quarter
        Stream.of("workers", "keys", "marks", "instances", "views").forEach(table -> watch(table, 1));
        Stream.of("messages", "outbox").forEach(table -> watch(table, 50));
    }

    private void watch(String table, int slack) {
        gauges.add(new Gauge("rows of dispatch_" + table, 20, slack, each -> each.count("dispatch_" + table)));
    }

    private static long largest(Cluster cluster, String call) {
        return cluster.instances().stream()
                .mapToLong(instance -> Long.parseLong(instance.ask(call)))
                .max()
                .orElseThrow();
    }

    /** Throws if a deposit is lost or doubled, an instance ends by itself, or the cluster does not recover. */
    void run(Duration duration, Duration interval) throws IOException {
        cluster.open(3);
        cluster.deposits().startWithKeys(Way.values());
        long end = currentTimeMillis() + duration.toMillis();
        long next = afterInterval(interval);
        sampleUntil(Math.min(next, end));
        while (currentTimeMillis() < end) {
            next = afterInterval(interval);
            SoakFault fault = SoakFault.values()[random.nextInt(SoakFault.values().length)];
            faults.merge(fault, 1, Integer::sum);
            fault.inject(cluster, random);
            cluster.awaitWhole();
            cluster.awaitSafe();
            sampleUntil(Math.min(next, end));
        }
        cluster.stopDeposits();
        cluster.awaitDelivery();
        cluster.assertEachDepositAppliedOnce();
        assertThat(cluster.count("dispatch_messages WHERE status = 'DEAD'"))
                .as("dead letters")
                .isZero();
    }

    private long afterInterval(Duration interval) {
        return currentTimeMillis() + interval.toMillis() + random.nextLong(interval.toMillis());
    }

    private void sampleUntil(long time) throws IOException {
        do {
            long next = currentTimeMillis() + SAMPLE_MILLIS;
            cluster.audit(cluster.first());
            assertThat(cluster.deposits().doubled()).as("doubled deposits").isEmpty();
            cluster.note(gauges.stream().map(gauge -> gauge.sample(cluster)).collect(joining("; ")));
            for (int number = 0; number < DRAFTS; number++) {
                // These workers are only load, so a refusal does not matter
                var unused = cluster.first().answers("draft draft-" + number, "true");
            }
            Run.holdUntil(Math.min(next, time));
        } while (currentTimeMillis() < time);
    }

    boolean isLevel() {
        return gauges.stream().allMatch(Gauge::isLevel);
    }

    String report() {
        return "%d deposits were acknowledged, and none was lost or doubled. Faults: %s%n%n%s%n%s%n"
                .formatted(
                        cluster.deposits().acknowledged(),
                        faults,
                        Gauge.HEADER,
                        gauges.stream().map(Gauge::row).collect(joining("\n")));
    }
}
