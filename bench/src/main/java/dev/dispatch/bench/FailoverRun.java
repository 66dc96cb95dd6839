package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BackupSafetyPoll;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Wait;
import java.time.Duration;

/** One shutdown of a center and its restart. */
final class FailoverRun {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final Cluster cluster;
    private final Http http;
    private final int victim;
    private final Size size;
    private final Node observer;

    FailoverRun(Cluster cluster, int victim, Size size) {
        this.cluster = cluster;
        this.http = cluster.http();
        this.victim = victim;
        this.size = size;
        this.observer = cluster.nodesExcept(victim).get(0);
    }

    Measurements run(ShutdownKind kind) {
        new BackupSafetyPoll(http, observer, Cluster.NODES).secondsUntilSafe(System.nanoTime(), LIMIT);
        return shutDown(kind).and(restart());
    }

    private Measurements shutDown(ShutdownKind kind) {
        HeroSample before = HeroSample.take(http, observer, victim);
        Node node = cluster.nodes().get(victim);
        TurnDelays delays = new TurnDelays(cluster);

        long start = System.nanoTime();
        kind.shutDown(node);
        node.awaitEnd(LIMIT);
        double end = Wait.secondsSince(start);
        double safe = new BackupSafetyPoll(http, observer, Cluster.NODES - 1).secondsUntilSafe(start, LIMIT);
        // By then every hero must have taken a turn
        Wait.sleepUntil(start + Cluster.TURN_INTERVAL.multipliedBy(2).toNanos());
        double latest = delays.longestSeconds();
        HeroSample after = before.retake(http, observer);
        return new Measurements()
                .with("latest", latest)
                .and(after.errorsSince(before))
                .with("safe", safe)
                .with("end", end);
    }

    private Measurements restart() {
        TurnDelays delays = new TurnDelays(cluster);
        long start = System.nanoTime();
        Node node = cluster.restart(victim);
        cluster.awaitReady(node);
        double ready = Wait.secondsSince(start);
        double share = (double) size.heroes() / Cluster.NODES;
        // The center owns a third of the partitions, which hold a third of the heroes only on average
        double enough = 0.9 * share - 2 * Math.sqrt(share);
        Wait.until(
                node.name() + " has its share of the heroes",
                LIMIT,
                () -> cluster.scrape(node).total("dispatch_heroes") >= enough);
        double shared = Wait.secondsSince(start);
        new BackupSafetyPoll(http, observer, Cluster.NODES).secondsUntilSafe(start, LIMIT);
        Wait.sleep(Cluster.TURN_INTERVAL);
        return new Measurements()
                .with("ready", ready)
                .with("share", shared)
                .with("joinLatest", delays.longestSeconds());
    }
}
