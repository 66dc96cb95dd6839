package dev.dispatch.faults;

import static dev.dispatch.faults.Setup.postgresql;
import static dev.dispatch.faults.Setup.postgresqlPair;

import dev.dispatch.faults.FaultyConnection.Fault;
import dev.dispatch.testing.Network;
import dev.dispatch.testing.PostgresqlServer;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.springframework.util.function.ThrowingConsumer;

/**
 * The faults. Those of the matrix run on each setup that has enough instances. Each of the others has a cluster of its
 * own.
 */
@SuppressWarnings("ImmutableEnumChecker") // no field ever changes
enum Scenario {
    ANSWER_LOST(2, run -> run.database().breakCommits(Fault.ANSWER_LOST)),
    LATE_COMMIT(2, run -> run.database().breakCommits(Fault.LATE)),
    SHORT_FREEZE(2, run -> run.processes().freezeBriefly()),
    LONG_FREEZE(2, run -> run.processes().freezeLong()),
    FREEZE_IN_COMMIT(2, run -> run.processes().freezeInCommit()),
    CUT_OFF(2, run -> run.network().cutOff(true)),
    CUT_OFF_REPLICAS(5, run -> run.network().cutOffReplicas()),
    KILL_ONE(2, run -> run.processes().killOne()),
    CUT_ONE_WAY(2, run -> run.network().cutOneWay()),
    CUT_ONE_LINK(3, run -> run.network().cutOneLink()),
    CUT_ALL(3, run -> run.network().cutAll()),
    CUT_OFF_WITHOUT_DATABASE(2, run -> run.network().cutOff(false)),
    MAJORITY_WITHOUT_DATABASE(3, run -> run.network().cutOffMajority()),
    DATABASE_AWAY_FOR_SOME(2, run -> run.database().loseForSome()),
    DATABASE_AWAY(2, run -> run.database().loseForAll()),
    ISOLATED_NEWCOMER(2, run -> run.network().isolateNewcomer()),
    JOIN_AND_STOP(2, run -> run.processes().replace(run.victims(1))),
    DATABASE_RESTORED(2, run -> run.database().restoreBackup()),
    KILL_MAJORITY(3, run -> run.processes().killMajority()),
    KILL_ALL(2, run -> run.processes().restartAll(true)),
    SIMULTANEOUS_START(2, run -> run.processes().startTogether()),

    CONTROL(postgresql(1), Run::plantWrongUpdates),
    POOL_EXHAUSTED(postgresql(3), run -> run.database().exhaustPools()),
    DATABASE_AWAY_WITHOUT_WAITING(
            postgresql(3, "--dispatch.store.acknowledge=prefer-stored", "--dispatch.workers.ledgers.await-store=false"),
            run -> run.database().goOnWithoutDatabase()),
    DATABASE_AND_ONE_LOST(postgresql(3), run -> run.database().loseWithInstance()),
    FAILOVER(postgresql(3), run -> run.database().failOver()),
    PRIMARY_LOST(postgresqlPair(), run -> run.database().losePrimary()),
    PRIMARY_LOST_WITH_STORE_URL(
            postgresqlPair(
                    "--dispatch.store.url=jdbc:postgresql://${servers}/postgres",
                    "--dispatch.store.username=" + PostgresqlServer.USER,
                    "--dispatch.store.password=" + PostgresqlServer.PASSWORD),
            run -> run.database().losePrimary()),
    KILL_ONLY(postgresql(1), run -> run.processes().restartAll(true)),
    KILL_ONLY_NEW_ADDRESS(postgresql(1), run -> run.processes().restartAll(false)),
    KILL_ALL_NEW_ADDRESSES(postgresql(3), run -> run.processes().restartAll(false)),
    ROLLING_DEPLOY(postgresql(3), run -> run.processes().deploy()),
    KILL_DURING_JOIN(postgresql(3), run -> run.processes().killDuringJoin()),
    STOP_DURING_JOIN(postgresql(3), run -> run.processes().stopDuringJoin()),
    DRAIN_DURING_JOIN(postgresql(3), run -> run.processes().drainDuringJoin()),
    PIPELINE_KILL_ONE(
            postgresql(3),
            run -> run.pipelines().during(senders -> run.processes().killOne())),
    PIPELINE_KILL_ALL(
            postgresql(3),
            run -> run.pipelines().during(senders -> run.processes().restartAll(true))),
    PIPELINE_CUT_OFF(
            postgresql(3),
            run -> run.pipelines().during(senders -> run.network().cutOff(true))),
    PIPELINE_CRASH(postgresql(3), run -> run.pipelines().crashInPipeline()),
    LOOPBACK_DISCOVERY(
            postgresql(1, Scenario.LOOPBACK),
            run -> run.network().refuse(false, "dispatch.cluster.discovery", Scenario.LOOPBACK)),
    FIREWALLED(postgresql(2), run -> run.network().refuse(true, "port " + Network.MEMBER_PORT)),
    OTHER_KEY(postgresql(2), run -> run.network().refuseOtherKey()),
    NO_TLS(
            postgresql(2, Scenario.PASSWORD),
            run -> run.network()
                    .refuse(false, "dispatch.cluster.tls", Scenario.IN_DATABASE, Scenario.PLAIN, Scenario.PASSWORD)),
    CAPTURE(postgresql(2), run -> run.network().capture(false)),
    CAPTURE_WITHOUT_TLS(
            postgresql(2, Scenario.IN_DATABASE, Scenario.PLAIN, Scenario.PASSWORD),
            run -> run.network().capture(true));

    private static final String LOOPBACK = "--dispatch.cluster.discovery=tcp";
    private static final String PLAIN = "--dispatch.cluster.tls=false";

    /** No default without TLS. */
    private static final String IN_DATABASE = "--dispatch.cluster.discovery=database";

    /** Required without TLS. */
    private static final String PASSWORD = "--dispatch.password=open-sesame-now";

    private final List<Setup> setups;
    private final ThrowingConsumer<Run> fault;

    Scenario(int minimumInstances, ThrowingConsumer<Run> fault) {
        this.setups = Setup.MATRIX.stream()
                .filter(setup -> setup.instances() >= minimumInstances)
                .toList();
        this.fault = fault;
    }

    Scenario(Setup setup, ThrowingConsumer<Run> fault) {
        this.setups = List.of(setup);
        this.fault = fault;
    }

    List<Setup> setups() {
        return setups;
    }

    boolean isInMatrix() {
        return setups.size() > 1;
    }

    /** Whether the fault keeps all processors busy, by the start of a whole cluster or by a busy worker. */
    boolean needsAllProcessors() {
        return this == KILL_ALL || this == SIMULTANEOUS_START || this == KILL_ALL_NEW_ADDRESSES || hasPipelines();
    }

    boolean hasPipelines() {
        return name().startsWith("PIPELINE_");
    }

    /** Adds the kind {@link Tallies} to the command of an instance. */
    static List<String> pipelined(List<String> command) {
        return Stream.concat(command.stream(), Stream.of("--spring.profiles.active=" + Tallies.PROFILE))
                .toList();
    }

    String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    void inject(Run run) throws Exception {
        fault.acceptWithException(run);
    }
}
