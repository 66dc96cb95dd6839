package dev.dispatch.faults;

import static dev.dispatch.faults.Row.Time.AFTER_ENGINE_START;
import static dev.dispatch.faults.Row.Time.GOES_ON;
import static dev.dispatch.faults.Row.Time.MOVED;
import static dev.dispatch.faults.Row.Time.WHOLE;
import static dev.dispatch.faults.Run.AFTER_KILL;
import static dev.dispatch.faults.Run.AFTER_SILENCE;
import static dev.dispatch.faults.Run.NO_WAIT;
import static dev.dispatch.faults.Run.PAST_DEATH_MILLIS;
import static dev.dispatch.faults.Run.RECOVERY;
import static dev.dispatch.faults.Run.holdUntil;
import static dev.dispatch.faults.Run.hosts;
import static java.lang.System.currentTimeMillis;

import dev.dispatch.faults.FaultyConnection.Fault;
import java.io.IOException;
import java.util.List;

/** Kills, freezes, starts and stops instances. */
record ProcessFaults(Run run, Cluster cluster, Row row) {
    void killOne() throws IOException {
        killAndRestart(run.victims(1), AFTER_KILL);
    }

    void killMajority() throws IOException {
        killAndRestart(run.majority(), RECOVERY);
    }

    void killAndRestart(List<Instance> victims, int limit) throws IOException {
        killAndRecover(victims, limit);
        long restart = currentTimeMillis();
        cluster.start(hosts(victims));
        row.add(WHOLE, cluster.awaitWhole() - restart);
    }

    private void killAndRecover(List<Instance> victims, int limit) throws IOException {
        long fault = kill(victims);
        awaitMoved(fault, cluster.instances());
        run.wentOnAfter(run.awaitGoingOn(fault, List.of(cluster.instances())) - fault, limit);
    }

    private void awaitMoved(long fault, List<Instance> remaining) {
        Instance witness = remaining.get(0);
        cluster.await(
                "the workers and their backups had moved",
                () -> witness.members().size() == remaining.size() && witness.answers("safe", "true"));
        row.add(MOVED, currentTimeMillis() - fault, RECOVERY);
    }

    void killDuringJoin() throws IOException {
        killAndRecover(List.of(joinAndChooseVictim()), AFTER_KILL);
    }

    void stopDuringJoin() throws IOException {
        Instance victim = joinAndChooseVictim();
        long fault = currentTimeMillis();
        cluster.stop(List.of(victim));
        awaitMoved(fault, cluster.instances());
    }

    void drainDuringJoin() throws IOException {
        Instance victim = joinAndChooseVictim();
        long fault = cluster.note("Draining " + victim);
        victim.ask("drain");
        awaitMoved(fault, run.without(List.of(victim)));
        cluster.stop(List.of(victim));
    }

    /**
     * Starts one more instance, and returns while workers move to it. The victim is the master, or the new instance.
     */
    private Instance joinAndChooseVictim() throws IOException {
        Instance fresh = cluster.start(cluster.network().add());
        cluster.await(
                fresh + " took workers",
                () -> fresh.isReady()
                        && cluster.instances().get(0).members().size()
                                == cluster.instances().size());
        Instance victim = run.victim();
        row.requireInTime(victim.answers("safe", "false"), "the workers had moved before the fault");
        return victim;
    }

    private long kill(List<Instance> victims) throws IOException {
        run.lose(victims);
        cluster.kill(victims);
        return victims.stream().mapToLong(Instance::endedAt).max().orElseThrow();
    }

    /** On new addresses, nothing shows that the old instances are dead: their hosts are gone. */
    void restartAll(boolean keepsAddresses) throws IOException {
        List<Instance> victims = cluster.instances();
        long fault = kill(victims);
        if (keepsAddresses) {
            cluster.start(hosts(victims));
        } else {
            for (Instance victim : victims) {
                cluster.network().unplug(victim.host());
            }
            cluster.start(victims.size());
        }
        awaitColdStart(fault, keepsAddresses ? NO_WAIT : RECOVERY);
    }

    /** After a graceful stop of all. */
    void startTogether() throws IOException {
        List<Instance> stopped = cluster.instances();
        cluster.stop(stopped);
        long start = currentTimeMillis();
        cluster.start(stopped.size());
        awaitColdStart(start, RECOVERY);
        for (Instance instance : cluster.instances()) {
            row.require(!instance.hasRejoined(), "a split");
        }
    }

    private void awaitColdStart(long start, int limit) throws IOException {
        run.allowSilence();
        row.add(WHOLE, cluster.awaitWhole() - start);
        long goesOn = run.awaitGoingOn(start, List.of(cluster.instances()));
        long engine = cluster.instances().stream()
                .mapToLong(Instance::engineStartedAt)
                .min()
                .orElseThrow();
        row.add(GOES_ON, goesOn - start);
        row.add(AFTER_ENGINE_START, goesOn - engine, limit);
    }

    /** Like Kubernetes, stops an old instance as soon as a new one is ready, and starts the next one beside it. */
    void replace(List<Instance> victims) throws IOException {
        long start = currentTimeMillis();
        for (Instance old : victims) {
            Instance fresh = cluster.start(cluster.network().add());
            cluster.await(fresh + " was ready", fresh::isReady);
            cluster.stop(List.of(old));
            cluster.network().unplug(old.host());
        }
        row.add(WHOLE, cluster.awaitWhole() - start);
    }

    void deploy() throws IOException {
        replace(cluster.instances());
    }

    /** Too short for the others to notice. */
    void freezeBriefly() throws IOException {
        Instance victim = run.victim();
        long fault = cluster.note("Freezing " + victim);
        victim.freeze();
        holdUntil(fault + 2_500);
        thaw(victim);
    }

    /**
     * Until the others could take the instance for dead. The freeze hits one attempt between its grant and its first
     * line.
     */
    void freezeLong() throws IOException {
        Instance victim = run.victim();
        boolean isStalled = Boolean.parseBoolean(victim.ask("stall-turn"));
        long frozen = freezeUntilTakeover(victim);
        holdUntil(frozen + PAST_DEATH_MILLIS);
        if (isStalled) {
            var _ = victim.send("resume-turn");
        }
        thaw(victim);
        isolate(victim, frozen);
        row.require(victim.hasRejoined(), "does not say that it has rejoined");
    }

    /** The frozen instance holds the locks of a save, and sends its commit after the takeover. */
    void freezeInCommit() throws IOException {
        Instance victim = run.victim();
        victim.ask("inject " + Fault.SUSPENDED);
        long frozen = freezeUntilTakeover(victim);
        var _ = victim.send("resume");
        thaw(victim);
        isolate(victim, frozen);
    }

    private void isolate(Instance victim, long frozen) {
        int late = cluster.turns().isolate(victim, frozen).size();
        if (late > 0) {
            row.remark("attempts that were due before the freeze, and began after it: " + late);
        }
    }

    private long freezeUntilTakeover(Instance victim) throws IOException {
        victim.freeze();
        long fault = cluster.note("Froze " + victim);
        run.wentOnAfter(
                run.awaitGoingOn(fault + Turns.GRACE_MILLIS, List.of(run.without(List.of(victim)))) - fault,
                AFTER_SILENCE);
        return fault;
    }

    private void thaw(Instance victim) throws IOException {
        long thawed = cluster.note("Thawing");
        victim.thaw();
        row.add(WHOLE, cluster.awaitWhole() - thawed, RECOVERY);
    }
}
