package dev.dispatch.faults;

import static dev.dispatch.faults.Scenario.Pace.BUSY;
import static dev.dispatch.faults.Scenario.Pace.IDLE;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.springframework.util.function.ThrowingConsumer;

/** The rows of the table. Within each pace, the longest come first. */
enum Scenario {
    DATABASE_AWAY(IDLE, 3, Run::loseDatabase),
    POOL_EXHAUSTED(IDLE, 3, Run::exhaustPools),
    DEFAULT_DISCOVERY(
            IDLE, 1, run -> run.refuse(false, "dispatch.cluster.discovery", Scenario.DEFAULT), Scenario.DEFAULT),

    CUT_OFF(IDLE, 3, run -> run.cut(true)),
    CUT_OFF_WITHOUT_DATABASE(IDLE, 3, run -> run.cut(false)),
    CUT_APART(IDLE, 2, run -> run.cut(true)),
    DATABASE_AND_ONE_LOST(IDLE, 3, Run::loseDatabaseAndOne),
    KILL_TWO_OF_THREE(IDLE, 3, Run::killTwo),
    KILL_ONLY_NEW_ADDRESS(IDLE, 1, run -> run.restartAll(false)),
    KILL_ALL_NEW_ADDRESSES(BUSY, 3, run -> run.restartAll(false)),
    ROLLING_DEPLOY(BUSY, 3, Run::deploy),
    FIVE_STARTS(BUSY, 0, Run::startFive),
    KILL_ALL(BUSY, 3, run -> run.restartAll(true)),
    FAILOVER(BUSY, 3, Run::failOver),
    KILL_ONE_OF_THREE(BUSY, 3, Run::killOne),
    KILL_ONE_OF_TWO(BUSY, 2, Run::killOne),
    KILL_ONLY(BUSY, 1, run -> run.restartAll(true)),
    FIREWALLED(BUSY, 2, run -> run.refuse(true, "port " + Network.MEMBER_PORT)),
    OTHER_KEY(BUSY, 2, Run::refuseOtherKey),
    NO_TLS(
            BUSY,
            2,
            run -> run.refuse(false, "dispatch.cluster.tls", Scenario.PLAIN, Scenario.PASSWORD),
            Scenario.PASSWORD),
    CAPTURE(BUSY, 2, run -> run.capture(false)),
    CAPTURE_WITHOUT_TLS(BUSY, 2, run -> run.capture(true), Scenario.PLAIN, Scenario.PASSWORD);

    private static final String DEFAULT = "--dispatch.cluster.discovery=tcp";
    private static final String PLAIN = "--dispatch.cluster.tls=false";

    /** Required without TLS. */
    private static final String PASSWORD = "--dispatch.password=open-sesame-now";

    /** Whether a scenario mostly waits, or mostly starts processes. */
    enum Pace {
        IDLE,
        BUSY
    }

    private final Pace pace;
    private final int instances;

    @SuppressWarnings("ImmutableEnumChecker") // has no state
    private final ThrowingConsumer<Run> fault;

    @SuppressWarnings("ImmutableEnumChecker") // never changed
    private final String[] settings;

    Scenario(Pace pace, int instances, ThrowingConsumer<Run> fault, String... settings) {
        this.pace = pace;
        this.instances = instances;
        this.fault = fault;
        this.settings = settings;
    }

    Pace pace() {
        return pace;
    }

    String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Repeats the fault on one cluster. After a run that does not end, the next one gets a new cluster. */
    Row run(int runs, List<String> java, Path logs) throws IOException {
        Row row = new Row(this);
        while (row.get(Row.Count.RUNS) < runs) {
            try (Cluster cluster = new Cluster(java, logs.resolve(title() + "-" + (row.get(Row.Count.RUNS) + 1)))) {
                repeat(runs, cluster, row);
            }
        }
        return row;
    }

    private void repeat(int runs, Cluster cluster, Row row) throws IOException {
        try {
            while (row.get(Row.Count.RUNS) < runs) {
                row.add(Row.Count.RUNS, 1);
                cluster.note("Run " + row.get(Row.Count.RUNS));
                if (cluster.instances().size() < instances) {
                    cluster.start(instances - cluster.instances().size(), settings);
                }
                Run run = new Run(cluster, row);
                run.settle();
                fault.acceptWithException(run);
                run.check();
            }
        } catch (Exception e) {
            cluster.note("Gave up: " + e);
            row.require(false, "run %d: %s".formatted(row.get(Row.Count.RUNS), e.getMessage()));
            for (Instance instance : cluster.failedStarts()) {
                row.add(Row.Count.FAILED_STARTS, 1);
                row.remark(instance.complaints().findFirst().orElse(""));
            }
        }
    }
}
