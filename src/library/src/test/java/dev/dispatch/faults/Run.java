package dev.dispatch.faults;

import static dev.dispatch.faults.Row.Time.GOES_ON;
import static dev.dispatch.faults.Row.Time.SILENCE_OF_CALLS;
import static dev.dispatch.faults.Row.Time.SILENCE_OF_TURNS;
import static java.lang.System.currentTimeMillis;

import dev.dispatch.faults.Clients.Change;
import dev.dispatch.faults.Row.Count;
import dev.dispatch.faults.Turns.Attempt;
import dev.dispatch.testing.Network.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * One fault on a whole cluster, and what must hold after it. Each fault leaves the cluster whole again. Limits are in
 * seconds.
 */
final class Run {
    /** A killed instance closes its connections, so the others notice at once. */
    static final int AFTER_KILL = 2;

    /** Includes the 5 s of failure detection. */
    static final int AFTER_SILENCE = 7;

    /** A start that must watch instances, as they are not known to be dead, takes longer. */
    static final int NO_WAIT = 10;

    /** For a restart, for a side with less than half of the instances, and for healing. */
    static final int RECOVERY = 20;

    /** Calls wait until an outage of the database is noticed. Turns wait while workers move. */
    static final int NO_PAUSE = 5;

    /** After this time without a heartbeat, an instance could be taken for dead. */
    static final long PAST_DEATH_MILLIS = 17_000;

    private static final String LOST = "lost changes";
    private static final String DOUBLED = "doubled changes";
    private static final long LOGGED_PAUSE_MILLIS = 1_500;

    private final Cluster cluster;
    private final Turns turns;
    private final Row row;

    private final List<Attempt> unfenced = new ArrayList<>();
    private boolean hasLostBackups;
    private int silenceLimit = NO_PAUSE;
    private long settledAt;

    Run(Cluster cluster, Row row) {
        this.cluster = cluster;
        this.turns = cluster.turns();
        this.row = row;
    }

    ProcessFaults processes() {
        return new ProcessFaults(this, cluster, row);
    }

    NetworkFaults network() {
        return new NetworkFaults(this, cluster, row);
    }

    DatabaseFaults database() {
        return new DatabaseFaults(this, cluster, row);
    }

    PipelineFaults pipelines() {
        return new PipelineFaults(this, cluster, row);
    }

    /** Lets clients work for a moment. Its length varies, so that faults hit heartbeats and turns in each phase. */
    void settle() throws IOException {
        long whole = cluster.awaitWhole();
        cluster.awaitSafe();
        awaitGoingOn(whole, List.of(cluster.instances()));
        holdUntil(currentTimeMillis() + new Random().nextInt(1_000));
        settledAt = currentTimeMillis();
    }

    /** Several instances can have all copies of a worker. After their loss, its unsaved turns run again. */
    void lose(List<Instance> lost) {
        hasLostBackups |= lost.size() > 1 || without(lost).isEmpty();
    }

    /** Requires that the losing side of a split has stopped. */
    void requireStopped(List<Instance> side, long cutAt, long healedAt) throws IOException {
        // Several instances can have all copies of a worker, and take its turns until they notice the split
        long stop = cutAt + (side.size() > 1 ? AFTER_SILENCE * 1_000L : Turns.GRACE_MILLIS);
        List<Attempt> late = turns.at(side, stop, healedAt);
        row.add(Count.BOTH_SIDES, late.size());
        row.requireInTime(late.isEmpty(), "turns on both sides");
        note("turns on both sides", late);
        if (side.size() > 1) {
            unfenced.addAll(turns.at(side, cutAt, healedAt));
        } else {
            // A single instance reaches no backup, so it is granted no turn, however slow the machine is
            turns.isolate(side.get(0), cutAt);
            forbid("turns granted without a backup", turns.at(side, stop, healedAt));
        }
    }

    /**
     * Records when turns and calls went on. Both may be silent one second longer, as the last turn can precede the
     * fault.
     */
    void wentOnAfter(long millis, int limit) {
        row.add(GOES_ON, millis, limit);
        silenceLimit = Math.max(NO_PAUSE, limit + 1);
    }

    /**
     * Tests the checks: the application acknowledges one update without its entry, and another one with its entry
     * twice.
     */
    void plantWrongUpdates() {
        Instance instance = cluster.instances().get(0);
        for (int copies : List.of(0, 2)) {
            cluster.await(
                    "an update was acknowledged",
                    () -> cluster.clients().update(instance, copies).join());
        }
        row.expect(Set.of(LOST, DOUBLED));
        row.remark("the lost and the doubled change are planted");
    }

    /** For a fault whose own length decides the silence. */
    void allowSilence() {
        silenceLimit = Integer.MAX_VALUE;
    }

    /**
     * Compares what was acknowledged with what the instances hold and the store gets, and looks at all turns since the
     * last check.
     */
    void check() throws IOException {
        awaitGoingOn(cluster.awaitWhole(), List.of(cluster.instances()));
        long until = currentTimeMillis();
        row.add(SILENCE_OF_TURNS, turns.longestSilence(settledAt, until), silenceLimit);
        row.add(SILENCE_OF_CALLS, cluster.clients().longestSilence(settledAt, until), silenceLimit);
        note("pause", turns.pauses(LOGGED_PAUSE_MILLIS));

        Clients.Tally tally = compareChanges();
        row.add(Count.ACKNOWLEDGED, tally.acknowledged());
        row.add(Count.FAILED, tally.failures().size());
        note("failed calls", tally.failures());
        row.add(Count.LOST, forbid(LOST, tally.lost()));
        row.add(Count.DOUBLED, forbid(DOUBLED, tally.doubled()));

        int takenBack = turns.takenBack(until);
        row.add(Count.TURNS_TAKEN_BACK, takenBack);
        row.require(takenBack == 0 || hasLostBackups, "committed turns taken back");
        turns.remove(unfenced);
        forbid("stored turns taken back", turns.behind(tally.stored()));

        row.add(Count.OVERLAPS, forbid("overlaps", turns.overlapping(until)));
        turns.clear();
    }

    private Clients.Tally compareChanges() {
        Clients clients = cluster.clients();
        List<Change> changes = new ArrayList<>(clients.pause());
        for (Instance instance : cluster.instances()) {
            String facts = instance.ask("list");
            clients.findDoubles(facts);
            List<Change> missing = Clients.missing(changes, facts);
            missing.forEach(clients::lose);
            changes.removeAll(missing);
        }
        cluster.await(
                "the store had all changes",
                () -> Clients.missing(changes, cluster.instances().get(0).ask("stored"))
                        .isEmpty());

        return clients.resume();
    }

    /** Returns the number of findings. */
    private int forbid(String violation, Collection<?> findings) throws IOException {
        row.require(findings.isEmpty(), violation);
        note(violation, findings);
        return findings.size();
    }

    private void note(String title, Collection<?> findings) throws IOException {
        for (Object finding : findings) {
            cluster.note(title + ": " + finding);
        }
    }

    /**
     * Waits until one side has begun a turn of each worker and acknowledged a change, all after some time. Returns that
     * side.
     */
    List<Instance> awaitWinner(long since, List<List<Instance>> sides) {
        cluster.await(
                "one side went on", () -> sides.stream().anyMatch(side -> wentOnAt(since, side) != Long.MAX_VALUE));
        return Collections.min(sides, Comparator.comparingLong(side -> wentOnAt(since, side)));
    }

    /** Like {@link #awaitWinner}, but returns the time. */
    long awaitGoingOn(long since, List<List<Instance>> sides) {
        return wentOnAt(since, awaitWinner(since, sides));
    }

    private long wentOnAt(long since, List<Instance> side) {
        return Math.max(turns.allBegunAt(side, since), cluster.clients().acknowledgedAt(side, since));
    }

    Instance victim() {
        return victims(1).get(0);
    }

    List<Instance> majority() {
        return victims(cluster.instances().size() / 2 + 1);
    }

    /** The oldest members in odd runs, and the youngest ones in even runs. The oldest member manages the cluster. */
    List<Instance> victims(int count) {
        List<String> members = cluster.instances().get(0).members();
        int first = isOdd() ? 0 : members.size() - count;
        return at(members.subList(first, first + count));
    }

    List<Instance> at(List<String> addresses) {
        return cluster.instances().stream()
                .filter(instance -> addresses.contains(instance.host().address()))
                .toList();
    }

    boolean isOdd() {
        return row.get(Count.RUNS) % 2 == 1;
    }

    List<Instance> without(List<Instance> some) {
        return cluster.instances().stream()
                .filter(instance -> !some.contains(instance))
                .toList();
    }

    static List<Host> hosts(List<Instance> instances) {
        return instances.stream().map(Instance::host).toList();
    }

    /** The length of a fault is no wait for a condition. */
    static void holdUntil(long time) {
        while (currentTimeMillis() < time) {
            LockSupport.parkUntil(time);
        }
    }
}
