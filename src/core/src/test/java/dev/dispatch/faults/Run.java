package dev.dispatch.faults;

import static dev.dispatch.faults.Row.Time.AFTER_ENGINE_START;
import static dev.dispatch.faults.Row.Time.GOES_ON;
import static dev.dispatch.faults.Row.Time.LONGEST_PAUSE;
import static dev.dispatch.faults.Row.Time.WHOLE;
import static java.lang.System.currentTimeMillis;

import dev.dispatch.faults.Clients.Change;
import dev.dispatch.faults.Network.Host;
import dev.dispatch.faults.Row.Count;
import dev.dispatch.faults.Turns.Attempt;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.springframework.util.StringUtils;

/** One fault on a whole cluster, and what must hold after it. Each fault leaves the cluster whole again. Limits are in seconds. */
final class Run {
    /** A killed instance closes its connections, so the others notice at once. */
    private static final int AFTER_KILL = 3;

    /** Includes the 5 s of failure detection. */
    private static final int AFTER_SILENCE = 10;

    /** A start that must watch instances, as they are not known to be dead, takes longer. */
    private static final int NO_WAIT = 10;

    /** For a restart, and for healing. */
    private static final int RECOVERY = 20;

    /** Trouble of the database stops no turn. A newcomer does, while workers move to it and back. */
    private static final int NO_PAUSE = 5;

    /** A crash without a backup may lose the last second of changes, and those whose save was under way. */
    private static final long UNSAVED_MILLIS = 2_000;

    private final Cluster cluster;
    private final Network network;
    private final Turns turns;
    private final Row row;
    private final Set<Attempt> forks = new HashSet<>();
    private OptionalLong crashedAt = OptionalLong.empty();

    Run(Cluster cluster, Row row) {
        this.cluster = cluster;
        this.network = cluster.network();
        this.turns = cluster.turns();
        this.row = row;
    }

    /** Lets clients work for some seconds. Its length varies, so that faults hit heartbeats and turns in each phase. */
    void settle() throws IOException {
        if (!cluster.instances().isEmpty()) {
            long whole = cluster.awaitWhole();
            cluster.awaitSafe();
            awaitGoingOn(whole, List.of(cluster.instances()));
            holdUntil(currentTimeMillis() + 1_000 + new Random().nextInt(1_000));
        }
    }

    void cut(boolean reachesDatabase) throws IOException {
        Instance victim = victim();
        List<Instance> others = without(victim);
        List<Host> unreachable = new ArrayList<>(hosts(others));
        if (!reachesDatabase) {
            unreachable.add(cluster.databaseHost());
        }
        long fault = cluster.note("Cutting off " + victim);
        network.cut(victim.host(), unreachable);
        long cut = currentTimeMillis();
        row.add(
                GOES_ON,
                awaitGoingOn(cut + Turns.GRACE_MILLIS, List.of(others, List.of(victim))) - fault,
                AFTER_SILENCE);
        holdUntil(cut + 20_000);
        long healed = cluster.note("Healing");
        network.heal();
        forks.addAll(turns.onBothSides(victim, cut, healed));
        long whole = cluster.awaitWhole();
        row.add(WHOLE, whole - healed, RECOVERY);
        row.add(LONGEST_PAUSE, turns.longestPause(fault, whole), AFTER_SILENCE);
    }

    void killOne() throws IOException {
        Instance victim = victim();
        cluster.kill(List.of(victim));
        goOnAndRestart(victim.endedAt(), AFTER_KILL, List.of(victim));
    }

    void killTwo() throws IOException {
        List<Instance> victims = without(victim());
        goOnAndRestart(crash(victims), RECOVERY, victims);
    }

    private void goOnAndRestart(long fault, int limit, List<Instance> victims) throws IOException {
        row.add(GOES_ON, awaitGoingOn(fault, List.of(cluster.instances())) - fault, limit);
        long restart = currentTimeMillis();
        cluster.start(hosts(victims));
        row.add(WHOLE, cluster.awaitWhole() - restart);
    }

    /** On new addresses, nothing shows that the old instances are dead: their hosts are gone. */
    void restartAll(boolean keepsAddresses) throws IOException {
        List<Instance> victims = cluster.instances();
        long fault = crash(victims);
        if (keepsAddresses) {
            cluster.start(hosts(victims));
        } else {
            for (Instance victim : victims) {
                network.unplug(victim.host());
            }
            cluster.start(victims.size());
        }
        awaitColdStart(fault, keepsAddresses ? NO_WAIT : RECOVERY);
    }

    /** The first run meets an empty database, the others follow a graceful stop. */
    void startFive() throws IOException {
        cluster.stop(cluster.instances());
        long start = currentTimeMillis();
        cluster.start(5);
        awaitColdStart(start, RECOVERY);
    }

    private void awaitColdStart(long start, int limit) throws IOException {
        row.add(WHOLE, cluster.awaitWhole() - start);
        long goesOn = awaitGoingOn(start, List.of(cluster.instances()));
        long engine = cluster.instances().stream()
                .mapToLong(Instance::engineStartedAt)
                .min()
                .orElseThrow();
        row.add(GOES_ON, goesOn - start);
        row.add(AFTER_ENGINE_START, goesOn - engine, limit);
    }

    /** Like Kubernetes, stops an old instance as soon as a new one is ready, and starts the next one beside it. */
    void deploy() throws IOException {
        long start = currentTimeMillis();
        for (Instance old : cluster.instances()) {
            Instance fresh = cluster.start(network.add());
            cluster.await(fresh + "  was ready", fresh::isReady);
            cluster.stop(List.of(old));
            network.unplug(old.host());
        }
        long whole = cluster.awaitWhole();
        row.add(WHOLE, whole - start);
        row.add(LONGEST_PAUSE, turns.longestPause(start, whole), RECOVERY);
    }

    /** The database is silent in odd runs, and refuses connections in even ones. */
    void loseDatabase() throws IOException {
        long fault = cluster.note("Losing the database");
        if (isOdd()) {
            network.unplug(cluster.databaseHost());
            holdUntil(fault + 60_000);
            network.plug(cluster.databaseHost());
        } else {
            cluster.database().stop();
            holdUntil(fault + 60_000);
            cluster.database().start();
        }
        admitNewcomer(fault);
    }

    void failOver() throws IOException {
        admitNewcomer(cluster.failOver());
    }

    /** The applications hold all connections that they can get, for more than 30 s. */
    void exhaustPools() throws IOException {
        List<Instance> instances = cluster.instances();
        long fault = cluster.note("Exhausting the pools");
        instances.stream().map(instance -> instance.send("exhaust")).toList().forEach(CompletableFuture::join);
        admitNewcomer(fault);
        instances.forEach(instance -> instance.ask("release"));
    }

    /** Starts an instance while heartbeats may still be old. It must join, and not begin a second cluster. */
    private void admitNewcomer(long fault) throws IOException {
        List<Instance> instances = cluster.instances();
        long start = currentTimeMillis();
        row.add(GOES_ON, awaitGoingOn(fault, List.of(instances)) - fault, NO_PAUSE);
        Instance newcomer = cluster.start(network.add());
        cluster.await(newcomer + "  was ready", newcomer::isReady);
        row.require(newcomer.members().size() >= instances.size(), "a second cluster");
        long whole = cluster.awaitWhole();
        row.add(WHOLE, whole - start);
        row.add(LONGEST_PAUSE, turns.longestPause(fault, whole), NO_PAUSE);
        cluster.stop(List.of(newcomer));
    }

    /** Both go silent, as with the failure of a machine that they share. */
    void loseDatabaseAndOne() throws IOException {
        Instance victim = victim();
        long fault = cluster.note("Losing the database and " + victim);
        network.unplug(cluster.databaseHost());
        network.unplug(victim.host());
        cluster.kill(List.of(victim));
        row.add(
                GOES_ON,
                awaitGoingOn(victim.endedAt() + Turns.GRACE_MILLIS, List.of(cluster.instances())) - fault,
                AFTER_SILENCE);
        holdUntil(fault + 20_000);
        long healed = cluster.note("Healing");
        network.plug(cluster.databaseHost());
        cluster.start(network.add());
        long whole = cluster.awaitWhole();
        row.add(WHOLE, whole - healed);
        row.add(LONGEST_PAUSE, turns.longestPause(fault, whole), AFTER_SILENCE);
    }

    /** Somebody has changed the secret in the database, and has not stopped the instances that use the old one. */
    void refuseOtherKey() throws IOException {
        cluster.instances().get(0).ask("rekey");
        refuse(false, "secret");
    }

    /** Watches a stranger until it ends, or for longer than the 30 s after which an unready application takes turns. */
    void refuse(boolean isFirewalled, String keyword, String... settings) throws IOException {
        List<Instance> members = cluster.instances();
        Host host = network.add();
        if (isFirewalled) {
            network.firewall(host);
        }
        long start = currentTimeMillis();
        Instance stranger = cluster.start(host, settings);
        while (!stranger.hasEnded()
                && currentTimeMillis() - Math.min(stranger.engineStartedAt(), start + Cluster.PATIENCE.toMillis())
                        < 33_000) {
            row.require(members.get(0).members().size() == members.size(), "admitted");
            holdUntil(currentTimeMillis() + 500);
        }
        row.add(LONGEST_PAUSE, turns.longestPause(start, currentTimeMillis()), NO_PAUSE);
        cluster.kill(List.of(stranger));
        String complaint = stranger.complaints()
                .filter(line -> line.contains(keyword))
                .findFirst()
                .orElse("");
        row.remark(complaint);
        row.require(!complaint.isEmpty(), "does not say why");
        row.require(!stranger.isReady(), "became ready");
        row.require(!turns.anyAt(stranger), "took turns");
    }

    void capture(boolean isPlain) throws IOException {
        String packets = network.capture(1_000, cluster.folder().resolve("members.pcap"));
        int markers = StringUtils.countOccurrencesOf(packets, LedgerApplication.MARKER);
        row.remark("%d states in clear text in %d kB".formatted(markers, packets.length() / 1_000));
        row.require(isPlain == (markers > 0), isPlain ? "the capture shows no state" : "states in clear text");
    }

    /** Compares what was acknowledged with what the instances hold and the store gets, and looks at all turns since the last check. */
    void check() throws IOException {
        awaitGoingOn(cluster.awaitWhole(), List.of(cluster.instances()));
        long until = currentTimeMillis();
        Clients clients = cluster.clients();
        List<Change> changes = new ArrayList<>(clients.pause());
        for (Instance instance : cluster.instances()) {
            List<Change> missing = Clients.missing(changes, instance.ask("list"));
            missing.forEach(clients::lose);
            changes.removeAll(missing);
        }
        cluster.await(
                "the store had all changes",
                () -> Clients.missing(changes, cluster.instances().get(0).ask("stored"))
                        .isEmpty());
        Clients.Tally tally = clients.resume();
        row.add(Count.ACKNOWLEDGED, tally.acknowledged());
        count(Count.LOST, tally.lost());
        row.require(tally.lost().stream().allMatch(this::wasUnsaved), "lost changes");
        // After a crash without a backup, turns run again from the stored state
        if (crashedAt.isEmpty()) {
            forks.addAll(turns.stale(until));
        }
        count(Count.BOTH_SIDES, forks);
        row.require(forks.isEmpty(), "turns on both sides");
        List<Attempt> overlaps = turns.overlapping(until);
        count(Count.OVERLAPS, overlaps);
        row.require(overlaps.isEmpty(), "overlaps");
        turns.clear();
    }

    private void count(Count count, Collection<?> findings) throws IOException {
        row.add(count, findings.size());
        for (Object finding : findings) {
            cluster.note(count + ": " + finding);
        }
    }

    private boolean wasUnsaved(Change change) {
        // An answer can be on its way during the kill
        return crashedAt.stream()
                .anyMatch(time -> change.sentAt() <= time && time - change.acknowledgedAt() <= UNSAVED_MILLIS);
    }

    /** Kills more instances than a worker has backups, and returns that time. */
    private long crash(List<Instance> victims) throws IOException {
        cluster.kill(victims);
        crashedAt = victims.stream().mapToLong(Instance::endedAt).max();
        return crashedAt.orElseThrow();
    }

    /** Waits until one side has begun a turn of each worker and acknowledged a change, all after some time. Returns when it had. */
    private long awaitGoingOn(long since, List<List<Instance>> sides) {
        LongSupplier time = () -> sides.stream()
                .mapToLong(side -> Math.max(
                        turns.allBegunAt(side, since), cluster.clients().acknowledgedAt(side, since)))
                .min()
                .orElseThrow();
        cluster.await("one side went on", () -> time.getAsLong() != Long.MAX_VALUE);
        return time.getAsLong();
    }

    /** The oldest member, which manages the cluster, in odd runs; the youngest one in even runs. */
    private Instance victim() {
        List<String> members = cluster.instances().get(0).members();
        String address = members.get(isOdd() ? 0 : members.size() - 1);
        return cluster.instances().stream()
                .filter(instance -> instance.host().address().equals(address))
                .findAny()
                .orElseThrow();
    }

    private boolean isOdd() {
        return row.get(Count.RUNS) % 2 == 1;
    }

    private List<Instance> without(Instance one) {
        return cluster.instances().stream()
                .filter(instance -> !instance.equals(one))
                .toList();
    }

    private static List<Host> hosts(List<Instance> instances) {
        return instances.stream().map(Instance::host).toList();
    }

    /** The length of a fault is no wait for a condition. */
    private static void holdUntil(long time) {
        while (currentTimeMillis() < time) {
            LockSupport.parkUntil(time);
        }
    }
}
