package dev.dispatch.faults;

import static dev.dispatch.faults.Row.Time.WHOLE;
import static dev.dispatch.faults.Run.AFTER_SILENCE;
import static dev.dispatch.faults.Run.PAST_DEATH_MILLIS;
import static dev.dispatch.faults.Run.RECOVERY;
import static dev.dispatch.faults.Run.holdUntil;
import static dev.dispatch.faults.Run.hosts;
import static java.lang.System.currentTimeMillis;

import dev.dispatch.testing.Network.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.util.StringUtils;

/** Splits the network, and starts instances that cannot join. */
record NetworkFaults(Run run, Cluster cluster, Row row) {
    /** A split lasts this long after one side has gone on, so that turns and calls of another side would show. */
    private static final long WATCH_MILLIS = 3_000;

    void cutOff(boolean reachesDatabase) throws IOException {
        split(run.victims(1), reachesDatabase, AFTER_SILENCE);
    }

    /** The smaller side has both copies of a worker. */
    void cutOffReplicas() throws IOException {
        String addresses = run.victim().ask("replicas " + LedgerApplication.LEDGERS.get(0));
        split(run.at(List.of(addresses.split(" "))), true, AFTER_SILENCE);
    }

    /** The majority loses both the database and the minority. */
    void cutOffMajority() throws IOException {
        split(run.majority(), false, RECOVERY);
    }

    private void split(List<Instance> victims, boolean reachesDatabase, int limit) throws IOException {
        List<Instance> others = run.without(victims);
        List<Host> unreachable = new ArrayList<>(hosts(others));
        if (!reachesDatabase) {
            unreachable.add(cluster.databaseHost());
        }
        cluster.network().cut(hosts(victims), unreachable);
        long cut = cluster.note("Cut off " + victims);
        if (reachesDatabase) {
            watch(cut, List.of(victims, others), limit);
        } else {
            awaitTakeover(cut, List.of(others), limit);
            run.requireStopped(victims, cut, heal());
        }
    }

    /** One instance can send to the others, but receives nothing from them. */
    void cutOneWay() throws IOException {
        Instance victim = run.victim();
        List<Instance> others = run.without(List.of(victim));
        cluster.network().dropFrom(hosts(others), victim.host());
        watch(cluster.note("Cut the way to " + victim), List.of(List.of(victim), others), RECOVERY);
    }

    /** Each instance is alone, so no side has half. */
    void cutAll() throws IOException {
        for (Instance instance : cluster.instances()) {
            cluster.network().dropFrom(hosts(run.without(List.of(instance))), instance.host());
        }
        watch(
                cluster.note("Cut all apart"),
                cluster.instances().stream().map(List::of).toList(),
                RECOVERY);
    }

    private void watch(long cut, List<List<Instance>> sides, int limit) throws IOException {
        List<Instance> winner = awaitTakeover(cut, sides, limit);
        long healed = heal();
        for (List<Instance> side : sides) {
            if (!side.equals(winner)) {
                run.requireStopped(side, cut, healed);
            }
        }
    }

    /** Two instances cannot reach each other, and the others reach both. Both act until one of them is removed. */
    void cutOneLink() throws IOException {
        List<Instance> ends = run.without(run.victims(cluster.instances().size() - 2));
        cluster.network().cut(hosts(ends.subList(0, 1)), hosts(ends.subList(1, 2)));
        long cut = cluster.note("Cut the link between " + ends);
        awaitTakeover(cut, ends.stream().map(end -> run.without(List.of(end))).toList(), RECOVERY);
        heal();
    }

    private List<Instance> awaitTakeover(long cut, List<List<Instance>> sides, int limit) throws IOException {
        long since = cut + Turns.GRACE_MILLIS;
        List<Instance> winner = run.awaitWinner(since, sides);
        run.wentOnAfter(run.awaitGoingOn(since, List.of(winner)) - cut, limit);
        run.lose(run.without(winner));
        holdUntil(cluster.note("Going on at " + winner) + WATCH_MILLIS);
        return winner;
    }

    private long heal() throws IOException {
        long healed = cluster.note("Healing");
        cluster.network().heal();
        row.add(WHOLE, cluster.awaitWhole() - healed, RECOVERY);
        return healed;
    }

    /** A new instance reaches only the database. It must wait, and join after the healing. */
    void isolateNewcomer() throws IOException {
        Host host = cluster.network().add();
        cluster.network().cut(List.of(host), hosts(cluster.instances()));
        Instance newcomer = cluster.start(host);
        awaitComplaint(newcomer, "cannot reach");
        holdUntil(newcomer.engineStartedAt() + PAST_DEATH_MILLIS);
        requireRefused(newcomer, "cannot reach");
        heal();
        cluster.stop(List.of(newcomer));
    }

    /** Somebody has changed the secret in the database, and has not stopped the instances that use the old one. */
    void refuseOtherKey() throws IOException {
        cluster.instances().get(0).ask("rekey");
        refuse(false, "secret");
    }

    /** Watches a stranger until it ends, or for longer than the 30 s after which an unready application takes turns. */
    void refuse(boolean isFirewalled, String keyword, String... settings) throws IOException {
        List<Instance> members = cluster.instances();
        Host host = cluster.network().add();
        if (isFirewalled) {
            cluster.network().firewall(host);
        }
        long start = currentTimeMillis();
        Instance stranger = cluster.start(host, settings);
        awaitComplaint(stranger, keyword);
        while (!stranger.hasEnded()
                && currentTimeMillis() - Math.min(stranger.engineStartedAt(), start + Cluster.PATIENCE.toMillis())
                        < 33_000) {
            row.require(members.get(0).members().size() <= members.size(), "admitted");
            holdUntil(currentTimeMillis() + 500);
        }
        cluster.kill(List.of(stranger));
        requireRefused(stranger, keyword);
    }

    /** Waits until an instance has logged the keyword or has ended, which takes long on a busy machine. */
    private static void awaitComplaint(Instance stranger, String keyword) throws IOException {
        long deadline = currentTimeMillis() + Cluster.PATIENCE.toMillis();
        while (!stranger.hasEnded()
                && stranger.complaints().noneMatch(line -> line.contains(keyword))
                && currentTimeMillis() < deadline) {
            holdUntil(currentTimeMillis() + 200);
        }
    }

    private void requireRefused(Instance stranger, String keyword) throws IOException {
        String complaint = stranger.complaints()
                .filter(line -> line.contains(keyword))
                .findFirst()
                .orElse("");
        row.remark(complaint);
        row.require(!complaint.isEmpty(), "does not say why");
        row.require(!stranger.isReady(), "became ready");
        row.require(!cluster.turns().anyAt(stranger), "took turns");
    }

    void capture(boolean isPlain) throws IOException {
        String packets = cluster.network().capture(1_000, cluster.folder().resolve("members.pcap"));
        int markers = StringUtils.countOccurrencesOf(packets, LedgerApplication.MARKER);
        row.remark("%d states in clear text in %d kB".formatted(markers, packets.length() / 1_000));
        row.require(isPlain == (markers > 0), isPlain ? "the capture shows no state" : "states in clear text");
    }
}
