package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BackupSafetyPoll;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Snapshot;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.cluster.Window;
import java.time.Duration;
import java.util.List;

/** One run of the {@link FailoverScenario}, on a cluster that has its heroes. The first center always survives. */
record FailoverRun(Cluster cluster, Size size) {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** How many centers end, and how. */
    enum Fault {
        KILL(ShutdownKind.KILL, 1),
        KILL_TWO(ShutdownKind.KILL, 2),
        STOP(ShutdownKind.STOP, 1);

        private final ShutdownKind kind;
        private final int victims;

        Fault(ShutdownKind kind, int victims) {
            this.kind = kind;
            this.victims = victims;
        }

        @Override
        public String toString() {
            return kind + " of " + victims;
        }
    }

    Measurements before(Duration time) {
        Window window = cluster.measure(time);
        return new Measurements()
                .with("share", window.turnsPerSecond() * Cluster.TURN_INTERVAL.toSeconds() / size.heroes())
                .with("p99", window.latenessMillis(0.99))
                .with("cores", window.cores());
    }

    Measurements after(Fault fault) {
        List<Node> survivors = cluster.nodes().subList(0, Cluster.NODES - fault.victims);
        List<Node> victims = cluster.nodes().subList(survivors.size(), Cluster.NODES);
        Node observer = survivors.get(0);
        HeroSample sample = HeroSample.take(cluster.http(), observer, 1);
        // The work of taking the sample must not delay the turns that count
        Wait.sleep(Cluster.TURN_INTERVAL);
        new BackupSafetyPoll(cluster.http(), observer, Cluster.NODES).secondsUntilSafe(System.nanoTime(), LIMIT);
        Snapshot from = cluster.snapshot(survivors);

        long start = System.nanoTime();
        victims.forEach(fault.kind::shutDown);
        victims.forEach(victim -> victim.awaitEnd(LIMIT));
        double safe = new BackupSafetyPoll(cluster.http(), observer, survivors.size()).secondsUntilSafe(start, LIMIT);
        Wait.until("a center has reported its takeover", LIMIT, () -> gapSeconds(survivors) > 0);
        Wait.sleep(Cluster.TURN_INTERVAL); // by then, every hero has taken a turn

        return new Measurements()
                .with("latest", new Window(from, cluster.snapshot(survivors)).maxLatenessMillis() / 1e3)
                .with("gap", gapSeconds(survivors))
                .with("safe", safe)
                .and(sample.retake(cluster.http(), observer).errorsSince(sample));
    }

    private double gapSeconds(List<Node> survivors) {
        return survivors.stream()
                .mapToDouble(node -> cluster.scrape(node).total("dispatch_takeover_gap_seconds"))
                .max()
                .orElseThrow();
    }
}
