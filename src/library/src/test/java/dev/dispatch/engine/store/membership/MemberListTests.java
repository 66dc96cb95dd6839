package dev.dispatch.engine.store.membership;

import static dev.dispatch.engine.store.membership.ScriptedCluster.together;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.store.membership.ScriptedCluster.Node;
import dev.dispatch.settings.StartRefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of the member list and the gate. Each test begins with three listed instances. Times are virtual. */
class MemberListTests {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Node a = cluster.start();
    private final Node b = cluster.start();
    private final Node c = cluster.start();
    private final List<Node> all = List.of(a, b, c);
    private final Permit first;

    MemberListTests() {
        together(a, b, c);
        cluster.run(2_000);
        assertThat(all).allMatch(Node::acts);
        first = a.permit();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void instanceAtRestBeatsOnceASecond() {
        a.beats = 0;
        cluster.run(10_000);
        assertThat(a.beats).isEqualTo(10);
        assertThat(a.permit()).isEqualTo(first);
    }

    @Test
    void crashClosesTheGateAtOnceUntilTheNextEpoch() {
        c.isFrozen = true;
        together(a, b);
        assertThat(a.permit()).isEqualTo(Permit.PENDING);

        cluster.run(100);
        assertThat(a.permit()).isEqualTo(b.permit()).isEqualTo(Permit.granted(first.epoch() + 1, first.epoch() + 1));
        assertThat(cluster.listed()).containsExactly(a, b);
    }

    @Test
    void survivorTellsAKillDuringAStopFromTheNextCrash() {
        c.heartbeat.announceStop();
        c.beat();
        c.isFrozen = true;
        together(a, b);
        cluster.run(100);
        assertThat(a.heartbeat.wasLastLossAStop()).isTrue();

        b.isFrozen = true;
        together(a);
        cluster.run(100);
        assertThat(a.heartbeat.wasLastLossAStop()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void lossOfAllInstancesIsACrashUnlessEachHasBegunToStop(int stopping) {
        all.subList(0, stopping).forEach(node -> node.heartbeat.announceStop());
        cluster.run(1_000);
        all.forEach(node -> node.isFrozen = true);

        Node next = cluster.start();
        cluster.run(30_000);

        assertThat(next.acts()).isTrue();
        assertThat(next.heartbeat.wasLastLossAStop()).isEqualTo(stopping == all.size());
    }

    @Test
    void joinKeepsTheGateOpen() {
        List<Permit> permits = new ArrayList<>();
        a.gate.subscribe(() -> permits.add(a.permit()));
        Node d = cluster.start();
        together(a, b, c, d);
        cluster.run(200);
        assertThat(d.acts()).isTrue();
        assertThat(permits).containsExactly(Permit.granted(first.epoch() + 1, first.since()));
    }

    @Test
    void viewThatStillHasAnUnreachableMemberBecomesNoList() {
        together(a, b);
        together(b, c);
        c.lacksDatabase = true;
        cluster.run(6_000);
        assertThat(cluster.listed()).isEqualTo(all);
        assertThat(b.permit().reason()).contains("waits for host-2 to confirm");
        assertThat(c.permit().reason()).contains("reaches neither the database nor host-0");
    }

    @Test
    void evictedInstanceDropsItsDataAndRetriesWithBackoff() {
        together(a);
        together(b, c);
        cluster.run(10_000);
        assertThat(a.holdsData).isFalse();
        assertThat(a.rejoins).isBetween(3, 7);
        assertThat(a.permit().reason()).contains("lists host-1, host-2, which it cannot reach. Check the network");

        together(a, b, c);
        cluster.run(200);
        assertThat(a.permit()).isEqualTo(Permit.granted(first.epoch() + 2, first.epoch() + 2));
    }

    @Test
    void evictedInstanceDropsItsDataAlsoIfAllListedOnesAreDead() {
        a.isFrozen = true;
        together(b, c);
        cluster.run(6_000);
        stop(b, c);
        together(a);
        a.isFrozen = false;
        cluster.run(200);
        assertThat(a.rejoins).isOne();
        assertThat(a.acts()).isTrue();
    }

    private static void stop(Node... nodes) {
        for (Node node : nodes) {
            node.isFrozen = true;
            node.heartbeat.deregister();
        }
    }

    @Test
    void processThatReturnsWithoutItsDataCountsAsALoss() {
        c.rejoin(List.of());
        together(a, b, c);
        assertThat(a.acts()).isFalse();
        cluster.run(200);
        assertThat(all).allMatch(node -> node.permit().since() > first.epoch());
    }

    @Test
    void lossOfAnInstanceThatMayBeListedClosesTheGate() {
        Node d = cluster.start();
        together(a, b, c, d);
        d.beat();
        a.beat();
        d.isFrozen = true;
        together(a, b, c);
        assertThat(a.acts()).isFalse();
        cluster.run(1_200);
        assertThat(a.permit().since()).isGreaterThan(first.epoch());
    }

    @Test
    void smallerSideWaitsForTenSecondsInWhichTheDatabaseAnswers() {
        all.forEach(ScriptedCluster::together);
        cluster.run(5_000);
        all.forEach(node -> node.lacksDatabase = true);
        cluster.run(2_000);
        all.forEach(node -> node.lacksDatabase = false);
        cluster.run(9_900);
        assertThat(all).noneMatch(Node::acts);
        cluster.run(2_000);
        assertThat(all).filteredOn(Node::acts).hasSize(1);
    }

    @Test
    void liteMembersDoNotEvictTheInstanceWithTheData() {
        for (Node drained : List.of(a, b)) {
            drained.staysLite = true;
            drained.holdsData = false;
        }
        cluster.run(100);
        together(a, b);
        together(c);
        c.lacksDatabase = true;
        cluster.run(3_000);
        c.lacksDatabase = false;
        cluster.run(1_100);
        assertThat(cluster.listed()).containsExactly(c);
    }

    @Test
    void sideWithTheMinimumGoesFirstIfNoSideHasHalf() {
        try (ScriptedCluster five = new ScriptedCluster()) {
            five.minimum = 2;
            Node[] nodes = Stream.generate(five::start).limit(5).toArray(Node[]::new);
            together(nodes);
            five.run(2_000);
            Stream.of(nodes).forEach(ScriptedCluster::together);
            together(nodes[3], nodes[4]);
            five.run(14_000);
            assertThat(five.listed()).containsExactly(nodes[3], nodes[4]);
        }
    }

    @Test
    void nobodyWaitsForInstancesThatHaveStopped() {
        stop(b, c);
        together(a);
        cluster.run(100);
        assertThat(a.acts()).isTrue();
        assertThat(cluster.table.read().reports()).containsOnlyKeys(a.process);
    }

    @Test
    void leavingInstanceConfirmsAListButEvictsNobody() {
        stop(c);
        a.isLeaving = true;
        together(a, b);
        cluster.run(100);
        together(a);
        cluster.run(1_000);
        assertThat(cluster.listed()).containsExactly(a, b);
    }

    @Test
    void outageChangesNothing() {
        b.lacksDatabase = c.lacksDatabase = true;
        cluster.run(30_000);
        assertThat(all).allMatch(Node::acts).allMatch(Node::pingListed);
        assertThat(a.permit()).isEqualTo(first);
    }

    @Test
    void pingFailsIfAnInstanceIsSilentOrHasLostAMember() {
        c.isFrozen = true;
        assertThat(a.pingListed()).isFalse();
        c.isFrozen = false;
        assertThat(a.pingListed()).isTrue();
        together(c);
        assertThat(a.pingListed()).isFalse();
    }

    @Test
    void pingReachesANewInstanceIfOnlySomeHaveReadItsJoin() {
        Node d = cluster.start();
        together(a, b, c, d);
        List.of(d, a, b, c, c).forEach(Node::beat);
        assertThat(c.permit().epoch()).isGreaterThan(a.permit().epoch());
        assertThat(all).allMatch(Node::pingListed);
        d.isFrozen = true;
        assertThat(all).noneMatch(Node::pingListed);
    }

    @Test
    void freezeClosesTheGateUntilTheListIsRead() {
        a.isFrozen = true;
        cluster.run(4_000);
        assertThat(a.permit()).isEqualTo(Permit.PENDING);
        a.beat();
        assertThat(a.permit()).isEqualTo(first);
    }

    @Test
    void newInstanceThatReachesOnlyTheDatabaseWaitsUntilAllAreDead() {
        Node d = cluster.start();
        cluster.run(20_000);
        assertThat(d.permit().reason()).contains("Let the instances reach these ports");
        all.forEach(node -> node.isFrozen = true);
        cluster.run(13_000);
        assertThat(d.permit().reason()).contains("takes over if there is no heartbeat for 15 s");
        cluster.run(3_000);
        assertThat(d.acts()).isTrue();
    }

    @Test
    void slowDatabaseDoesNotPreventATakeover() {
        b.isFrozen = c.isFrozen = true;
        together(a);
        a.latencyMillis = 2_000;
        cluster.run(20_000);
        assertThat(a.acts()).as("the survivor of a majority").isTrue();

        a.isFrozen = true;
        Node d = cluster.start();
        d.latencyMillis = 2_000;
        cluster.run(25_000);
        assertThat(d.acts()).as("a new instance after a crash of all").isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\nitems", "\nitems\nprotocol 1"})
    void instanceWaitsForAnotherProtocolAndSaysSo(String kinds) {
        all.forEach(node -> node.isFrozen = true);
        cluster.sql.update("UPDATE dispatch_instances SET kinds = ?", kinds);
        Node d = cluster.start();
        for (int second = 0; second < 20; second++) {
            cluster.table.beat(a.heartbeat.self, null);
            cluster.run(1_000);
        }
        assertThat(d.permit().reason()).contains("another protocol uses this store at host-0.");
        assertThat(d.rejoins).isZero();
    }

    @Test
    void memberWithACompetitorOrWithoutThisStoreIsNotListedAndDelaysNobody() {
        cluster.start("billing", "invoices");
        cluster.run(100);
        Node competing = cluster.start("shop", "items", "invoices");
        Node foreign = cluster.start();
        foreign.lacksDatabase = true;
        Node d = cluster.start();
        stop(c);
        together(a, b, competing, foreign, d);
        cluster.run(300);
        assertThat(cluster.listed()).containsExactly(a, b, d);
        cluster.run(3_000);
        assertThat(competing.permit().reason()).contains("the cluster billing at host-3");
        together(a, b, d);
        assertThat(a.acts()).isTrue();
    }

    @Test
    void waitingClusterStopsNoJoinButEvictsAFrozenCluster() {
        Node renamed = cluster.start("renamed", "items");
        cluster.run(100);
        Node d = cluster.start();
        together(a, b, c, d);
        cluster.run(200);
        assertThat(d.acts()).isTrue();
        assertThat(renamed.acts()).isFalse();

        List.of(a, b, c, d).forEach(node -> node.isFrozen = true);
        cluster.run(17_000);
        a.isFrozen = false;
        cluster.run(3_000);
        assertThat(renamed.acts()).isTrue();
        assertThat(a.permit().reason()).contains("the cluster renamed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM dispatch_cluster; DELETE FROM dispatch_instances; DELETE FROM dispatch_views",
                "UPDATE dispatch_cluster SET epoch = epoch - 1",
                "UPDATE dispatch_cluster SET voters = ' '"
            })
    void listThatWentBackIsWrittenUnderAHigherEpoch(String damage) {
        Node outsider = cluster.start();
        cluster.run(100);
        cluster.sql.execute(damage);
        List.of(outsider, outsider, outsider).forEach(Node::beat);
        cluster.run(2_000);
        assertThat(cluster.listed()).isEqualTo(all);
        assertThat(a.permit()).isEqualTo(Permit.granted(first.epoch() + 1, first.since()));
    }

    @Test
    void actingInstancesEvictOneThatHasStartedOnTheEmptiedDatabase() {
        cluster.sql.execute("DELETE FROM dispatch_cluster");
        Node d = cluster.start();
        d.beat();
        assertThat(cluster.listed()).containsExactly(d);
        cluster.run(2_000);
        assertThat(cluster.listed()).isEqualTo(all);
        assertThat(d.acts()).isFalse();
    }

    @Test
    void instanceThatWakesDoesNotEvictThoseThatActOnARestoredDatabase() {
        all.forEach(node -> node.isFrozen = true);
        cluster.sql.execute("DELETE FROM dispatch_cluster");
        Node d = cluster.start();
        cluster.run(10_000);
        a.isFrozen = false;
        cluster.run(12_000);
        assertThat(cluster.listed()).containsExactly(d);
        assertThat(a.holdsData).isFalse();
    }

    @Test
    void callerOnlyInstanceEvictsAnInstanceWithWorkersOnlyWhenThatIsDead() {
        try (ScriptedCluster own = new ScriptedCluster()) {
            Node worker = own.start();
            Node caller = own.startCaller("shop");
            ScriptedCluster.together(worker, caller);
            own.run(5_000);
            assertThat(own.listed()).containsExactly(worker, caller);

            ScriptedCluster.together(caller);
            own.run(60_000);
            assertThat(own.listed()).contains(worker);

            worker.isFrozen = true;
            own.run(20_000);
            assertThat(own.listed()).containsExactly(caller);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "renamed"})
    void callerThatWasAloneKeepsNoWorkersFromRunning(String name) {
        Node caller = cluster.startCaller(name);
        cluster.run(5_000);
        assertThat(caller.acts()).isFalse();
        stop(a, b, c);
        cluster.run(2_000);
        assertThat(caller.acts()).isTrue();

        Node d = cluster.start();
        Node e = cluster.start();
        cluster.run(200);
        assertThat(cluster.listed()).containsExactly(d);
        cluster.run(30_000);
        assertThat(cluster.listed()).containsExactly(d);
        assertThat(d.acts()).isTrue();
        assertThat(e.acts()).isFalse();
    }

    @Test
    void callerDoesNotEvictAnotherCaller() {
        stop(a, b, c);
        Node listed = cluster.startCaller("shop");
        cluster.run(200);
        cluster.startCaller("shop");
        cluster.run(30_000);
        assertThat(cluster.listed()).containsExactly(listed);
    }

    @Test
    void callerProtectsAnInstanceThatLacksOnlyTheDatabase() {
        stop(b, c);
        Node caller = cluster.startCaller("shop");
        together(a, caller);
        cluster.run(2_000);
        a.lacksDatabase = true;
        cluster.start();
        cluster.run(30_000);
        assertThat(cluster.listed()).containsExactly(a, caller);
    }

    @Test
    void callerClaimsNoKindForItsCluster() {
        stop(a, b, c);
        Node caller = cluster.startCaller("shop");
        cluster.run(200);
        Node older = cluster.start("renamed", "items");
        older.heartbeat.beat(Set.of());
        older.isFrozen = true;
        cluster.run(100);
        Node younger = cluster.start();
        together(caller, younger);
        cluster.run(1_000);
        older.isFrozen = false;
        cluster.run(2_000);
        assertThat(List.of(older, younger)).filteredOn(Node::acts).containsExactly(older);
    }

    @Test
    void startEndsAfterTenMinutesInWhichTheDatabaseAnswers() {
        stop(b, c);
        together(a);
        Node d = cluster.start();
        cluster.run(10_000);
        d.lacksDatabase = true;
        cluster.run(10_000);
        d.lacksDatabase = false;
        cluster.run(595_000);
        assertThat(d.gate.admitsStart()).isFalse();

        cluster.run(10_000);
        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(d.gate::admitsStart)
                .withMessageContaining("lists host-0, which it cannot reach");
        assertThat(a.gate.admitsStart()).isTrue();
    }
}
