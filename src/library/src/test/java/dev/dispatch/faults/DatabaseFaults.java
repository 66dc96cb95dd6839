package dev.dispatch.faults;

import static dev.dispatch.faults.Row.Time.GOES_ON;
import static dev.dispatch.faults.Row.Time.WHOLE;
import static dev.dispatch.faults.Run.NO_PAUSE;
import static dev.dispatch.faults.Run.NO_WAIT;
import static dev.dispatch.faults.Run.PAST_DEATH_MILLIS;
import static dev.dispatch.faults.Run.RECOVERY;
import static dev.dispatch.faults.Run.holdUntil;
import static dev.dispatch.faults.Run.hosts;
import static java.lang.System.currentTimeMillis;

import dev.dispatch.faults.FaultyConnection.Fault;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Takes the database away, breaks commits, and sets the database back in time. */
record DatabaseFaults(Run run, Cluster cluster, Row row) {
    /** A save waits for 30 s, and the next connection tries the dead host for 5 s. */
    private static final int AFTER_LOST_PRIMARY = 45;

    /** Breaks two commits of each instance. */
    void breakCommits(Fault fault) throws IOException {
        for (int round = 0; round < 2; round++) {
            cluster.note("Injecting " + fault);
            askAll("inject " + fault);
        }
    }

    /** Turns and calls wait for the database, and go on when it is back. */
    void loseForAll() throws IOException {
        awaitRecovery(withoutDatabase(fault -> {
            watchOutage(fault, cluster.instances());
            long acknowledgedAt = cluster.clients().acknowledgedAt(cluster.instances(), fault + Turns.GRACE_MILLIS);
            row.require(acknowledgedAt == Long.MAX_VALUE, "a call was acknowledged without the database");
        }));
        admitNewcomer();
    }

    /** For instances whose settings let turns and calls go on without the database. */
    void goOnWithoutDatabase() throws IOException {
        withoutDatabase(fault -> {
            awaitGoingOn(fault + Turns.GRACE_MILLIS);
            run.awaitGoingOn(fault + PAST_DEATH_MILLIS, List.of(cluster.instances()));
            watchOutage(fault, cluster.instances());
        });
        admitNewcomer();
    }

    /** The database is silent in odd runs, and refuses connections in even ones. Returns when it is back. */
    private long withoutDatabase(LongConsumer outage) throws IOException {
        if (run.isOdd()) {
            cluster.network().unplug(cluster.databaseHost());
            outage.accept(cluster.note("Unplugged the database"));
            cluster.network().plug(cluster.databaseHost());
        } else {
            cluster.database().stop();
            outage.accept(cluster.note("Stopped the database"));
            cluster.database().start();
        }
        return cluster.note("The database is back");
    }

    /** Only one instance keeps the database. */
    void loseForSome() throws IOException {
        List<Instance> victims = run.victims(cluster.instances().size() - 1);
        cluster.network().cut(hosts(victims), List.of(cluster.databaseHost()));
        watchOutage(cluster.note("Cut the database off from " + victims), victims);
        long healed = cluster.note("Healing");
        cluster.network().heal();
        awaitRecovery(healed);
        row.add(WHOLE, cluster.awaitWhole() - healed, RECOVERY);
    }

    private void watchOutage(long fault, List<Instance> victims) {
        holdUntil(fault + PAST_DEATH_MILLIS);
        for (Instance victim : victims) {
            row.require(victim.members().size() == cluster.instances().size(), "an instance left");
            row.require(!victim.isHealthy(), "health does not show the outage");
        }
    }

    /** The length of the outage decides the silence, so only the time after it has a limit. */
    private void awaitRecovery(long healed) {
        row.add(GOES_ON, run.awaitGoingOn(healed, List.of(cluster.instances())) - healed, RECOVERY);
        run.allowSilence();
    }

    /** The backup has older workers, and a member list with an instance that has been replaced since. */
    void restoreBackup() throws IOException {
        cluster.backUpDatabase();
        Instance replaced = run.victim();
        cluster.start(1);
        cluster.awaitWhole();
        cluster.stop(List.of(replaced));
        run.awaitGoingOn(cluster.awaitWhole(), List.of(cluster.instances()));
        cluster.restoreDatabase();
        long restored = currentTimeMillis();
        row.add(WHOLE, cluster.awaitWhole() - restored, RECOVERY);
        // Each instance compares its shards with the store in this time
        holdUntil(restored + 6_000);
    }

    void failOver() throws IOException {
        awaitGoingOn(cluster.failOver());
        admitNewcomer();
    }

    /**
     * The machine of the primary goes silent under calls and messages. It stays so until each instance has stored a
     * change again.
     */
    void losePrimary() throws IOException {
        cluster.clients().sendMessagesToo();
        Instance first = cluster.instances().get(0);
        first.ask("stored"); // fills its pool with connections to the primary
        long fault = cluster.promoteStandby();
        cluster.await(
                "the pool of an application had found the new primary",
                () -> first.send("stored")
                        .handle((answer, failure) -> failure == null)
                        .join());
        row.remark("the pool of an application answered after %d s".formatted((currentTimeMillis() - fault) / 1_000));
        long durable = fault;
        for (Instance instance : cluster.instances()) {
            cluster.await(
                    instance + " had stored a change",
                    () -> cluster.clients().acknowledgedAt(List.of(instance), fault) != Long.MAX_VALUE);
            durable = Math.max(durable, cluster.clients().acknowledgedAt(List.of(instance), fault));
        }
        run.wentOnAfter(
                Math.max(durable, run.awaitGoingOn(fault, List.of(cluster.instances()))) - fault, AFTER_LOST_PRIMARY);
        cluster.awaitWhole();
        for (Instance instance : cluster.instances()) {
            // Otherwise the instances could hide a loss, by saving their workers again
            row.require(!instance.hasLogged("has gone back in time"), "the standby lacked a commit");
        }
        cluster.network().heal();
    }

    /** The applications hold all connections that they can get, for more than 30 s. */
    void exhaustPools() throws IOException {
        long fault = cluster.note("Exhausting the pools");
        askAll("exhaust");
        awaitGoingOn(fault);
        admitNewcomer();
        askAll("release");
    }

    private void awaitGoingOn(long fault) {
        run.wentOnAfter(run.awaitGoingOn(fault, List.of(cluster.instances())) - fault, NO_PAUSE);
    }

    /** Starts an instance while heartbeats may still be old. It must join, and not begin a second cluster. */
    private void admitNewcomer() throws IOException {
        int size = cluster.instances().size();
        long start = currentTimeMillis();
        Instance newcomer = cluster.start(cluster.network().add());
        cluster.await(newcomer + " was ready", newcomer::isReady);
        row.require(newcomer.members().size() >= size, "a second cluster");
        row.add(WHOLE, cluster.awaitWhole() - start);
        cluster.stop(List.of(newcomer));
    }

    /** Both go silent, as with the failure of a machine that they share. The other instances wait for the database. */
    void loseWithInstance() throws IOException {
        Instance victim = run.victim();
        long fault = cluster.note("Losing the database and " + victim);
        cluster.network().unplug(cluster.databaseHost());
        cluster.network().unplug(victim.host());
        cluster.kill(List.of(victim));
        holdUntil(fault + PAST_DEATH_MILLIS);
        long healed = cluster.note("Healing");
        cluster.network().plug(cluster.databaseHost());
        row.add(GOES_ON, run.awaitGoingOn(healed, List.of(cluster.instances())) - healed, NO_WAIT);
        run.allowSilence();
        cluster.start(1);
        row.add(WHOLE, cluster.awaitWhole() - healed);
    }

    private void askAll(String call) {
        cluster.instances().stream()
                .map(instance -> instance.send(call))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
