package dev.dispatch.faults;

import dev.dispatch.faults.Setup.Database;
import dev.dispatch.testing.NeedsNetworks;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The store is away only if the database fails or does not answer. Triggers make statements as slow as large data
 * would.
 */
@Nightly
@NeedsNetworks
class SlowStoreIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path logs;

    @Test
    void sendsBesideALargeSaveSurviveAKill() throws IOException {
        try (AccountCluster cluster = new AccountCluster(Database.POSTGRESQL, 256, logs)) {
            cluster.open(1);
            Instance instance = cluster.first();
            // A thousand rows take 300 ms. A sequence shows the progress before the commit
            cluster.execute("CREATE SEQUENCE written");
            cluster.afterEach(
                    "INSERT ON dispatch_outbox REFERENCING NEW TABLE AS added",
                    "PERFORM pg_sleep(0.0003 * count(nextval('written'))) FROM added;");
            cluster.deposits().start(Way.SEND);
            for (int number = 0; number < 4; number++) {
                var _ = instance.send("broadcast speaker-%d 10000".formatted(number));
            }
            cluster.await("a large save was running", () -> cluster.number("SELECT last_value FROM written") > 10_000);
            cluster.awaitMoreDeposits(12);

            cluster.kill(List.of(instance));
            cluster.stopDeposits();
            cluster.execute("DROP FUNCTION fault CASCADE");
            cluster.startAndAwait(instance.host());

            cluster.assertEachDepositAppliedOnce();
        }
    }

    @Test
    void manyEndedWorkersAreDeletedWithinTheStatementTimeout() throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            startWithEndedWorkers(cluster, "PERFORM pg_sleep(0.0001 * count(*)) FROM deleted;");

            assertSendsAreStored(cluster);
            cluster.await(
                    "the ended workers were deleted",
                    () -> cluster.count("dispatch_workers WHERE ended_at IS NOT NULL") == 0);
        }
    }

    @Test
    void savesGoOnWhileEachDeletionOfEndedWorkersTimesOut() throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            startWithEndedWorkers(cluster, "PERFORM pg_sleep(2) FROM deleted;");

            assertSendsAreStored(cluster);
        }
    }

    @Test
    void instanceThatCannotLogInDrainsItselfAndResumesLater() throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            cluster.execute("CREATE ROLE locked SUPERUSER LOGIN PASSWORD '%s'".formatted(PostgresqlServer.PASSWORD));
            Instance healthy = cluster.start(1).get(0);
            cluster.open(1, "--pool.username=locked");
            awaitOwners(cluster, 2);

            cluster.execute("ALTER ROLE locked NOLOGIN");
            cluster.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'locked'");
            Deposits.ACCOUNTS.forEach(account ->
                    cluster.deposits().deposit(healthy, Way.ON_COMMIT, account).join());

            cluster.awaitDelivery();
            awaitOwners(cluster, 1);

            cluster.execute("ALTER ROLE locked LOGIN");

            awaitOwners(cluster, 2);
            cluster.assertEachDepositAppliedOnce();
        }
    }

    private static void awaitOwners(AccountCluster cluster, int count) {
        cluster.await(
                count + " instances owned the accounts", () -> cluster.first().answers("owners", "" + count));
    }

    /** Returns when the deletion of 15,000 workers has begun, which ended eight days ago. */
    private static void startWithEndedWorkers(AccountCluster cluster, String delay) throws IOException {
        cluster.open(1);
        cluster.stop(cluster.instances());
        cluster.execute("""
                INSERT INTO dispatch_workers
                    (kind, roster, name, state, enlisted_at, turn, took_millis, version, paused, failures, ended_at)
                SELECT 'documents', 0, 'old-' || n, '{"text":"draft"}', 0, 1, 0, 1, 0, 0,
                    extract(epoch FROM now() - interval '8 days') * 1000
                FROM generate_series(1, 15000) n;
                CREATE SEQUENCE deletions
                """);
        cluster.afterEach(
                "DELETE ON dispatch_workers REFERENCING OLD TABLE AS deleted",
                "PERFORM nextval('deletions'); " + delay);
        cluster.startAndAwait(cluster.network().add(), "--pool.connection-init-sql=SET statement_timeout = '1s'");
        cluster.await("the deletion began", () -> cluster.count("deletions WHERE is_called") == 1);
    }

    private static void assertSendsAreStored(AccountCluster cluster) {
        cluster.deposits().start(Way.SEND);
        cluster.awaitMoreDeposits(20);
        cluster.stopDeposits();
        String entries = "dispatch_workers, jsonb_array_elements(state::jsonb -> 'entries') WHERE kind = 'accounts'";
        cluster.await(
                "the store had all deposits",
                () -> cluster.count(entries) >= cluster.deposits().acknowledged());
        cluster.assertEachDepositAppliedOnce();
    }
}
