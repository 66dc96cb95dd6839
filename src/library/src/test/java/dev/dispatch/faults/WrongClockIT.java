package dev.dispatch.faults;

import static java.lang.System.currentTimeMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dispatch.testing.NeedsNetworks;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls and messages do not depend on the wall clock of a host. */
@Nightly
@NeedsNetworks
class WrongClockIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path logs;

    @ParameterizedTest
    @ValueSource(ints = {-3, 3})
    void updatesApplyOnceWhileSavesAreSlow(int minutes) throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            openWithWrongClock(cluster, minutes);
            // Callers repeat their commands while they wait for a slow save
            cluster.execute("CREATE SEQUENCE saves");
            cluster.afterEach(
                    "UPDATE ON dispatch_marks",
                    "IF nextval('saves') IN (10, 20, 30, 40, 50, 60, 70, 80) THEN PERFORM pg_sleep(1.5); END IF;");

            cluster.deposits().start(Way.UPDATE);
            cluster.await("the slow saves were over", () -> cluster.number("SELECT last_value FROM saves") > 90);

            // The audit sends messages. From the host that is behind, no clock can delay them
            cluster.assertEachDepositAppliedOnce(cluster.instances().get(minutes < 0 ? 1 : 0));
        }
    }

    /** The clocks differ by more than the test waits. So a message that waits for a clock fails the test. */
    @ParameterizedTest
    @ValueSource(ints = {-60, 60})
    void messagesDoNotWaitForTheClockOfTheirSender(int minutes) throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            openWithWrongClock(cluster, minutes);

            for (Instance sender : cluster.instances()) {
                for (Way way : Way.values()) {
                    Deposits.ACCOUNTS.forEach(account ->
                            cluster.deposits().deposit(sender, way, account).join());
                }
            }

            cluster.awaitDelivery();
            cluster.assertEachDepositAppliedOnce();
        }
    }

    /**
     * Starts two instances. The wall clock of the second one is ahead by so many minutes, and its monotonic clock is
     * right.
     */
    private static void openWithWrongClock(AccountCluster cluster, int minutes) throws IOException {
        assumeTrue(Files.exists(Path.of("/usr/bin/faketime")), "needs Debian's package faketime");
        cluster.open(1);
        List<String> command = new ArrayList<>(List.of(
                "env",
                "LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1",
                "FAKETIME=%+dm".formatted(minutes),
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                // That workaround would end each timed wait of the JVM at once
                "FAKETIME_FORCE_MONOTONIC_FIX=0"));
        command.addAll(InstanceCommand.accounts(AccountCluster.HEAP_MEGABYTES));
        Instance wrong = cluster.start(command, cluster.network().add(), AccountCluster.PATIENT);
        cluster.awaitMembers();
        cluster.await("both instances owned accounts", () -> wrong.answers("owners", "2"));

        long skew = wrong.send("threads").join().time() - currentTimeMillis();
        assertThat(Math.round(skew / 60_000.0)).as("the skew in minutes").isEqualTo(minutes);
    }
}
