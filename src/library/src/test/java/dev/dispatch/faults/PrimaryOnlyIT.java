package dev.dispatch.faults;

import static java.lang.System.currentTimeMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.faults.Setup.Database;
import dev.dispatch.testing.MysqlServer;
import dev.dispatch.testing.NeedsNetworks;
import dev.dispatch.testing.Network.Host;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store uses only a server that accepts writes, and keeps its session during a save. */
@Nightly
@NeedsNetworks
class PrimaryOnlyIT {
    private static final String REFUSE_CONNECTIONS =
            "iptables --wait --append INPUT --destination %s --protocol tcp --syn --jump REJECT --reject-with tcp-reset";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path logs;

    @Test
    void laggingStandbyIsNotReadWhileThePrimaryRestarts() throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            Host host = cluster.network().add();
            PostgresqlServer standby = cluster.add(cluster.postgresql().standbyIn(host.launcher()));
            set(standby, "recovery_min_apply_delay = '4s'");
            cluster.open(2, storeUrl(cluster, host));
            cluster.deposits().start(Way.SEND);
            cluster.awaitMoreDeposits(200);

            cluster.database().stop();
            Run.holdUntil(currentTimeMillis() + 10_000);
            cluster.database().start();

            assertGoesOnWithoutLoss(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeFollowsASwitchoverOfPostgresql(boolean usesPool) throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            Host host = cluster.network().add();
            PostgresqlServer old = cluster.postgresql();
            PostgresqlServer standby = cluster.add(old.standbyIn(host.launcher()));
            if (usesPool) {
                cluster.open(
                        2, "--pool.jdbc-url=" + url(Database.POSTGRESQL, cluster, host) + "?targetServerType=primary");
            } else {
                cluster.open(2, storeUrl(cluster, host));
            }
            cluster.deposits().startWithKeys(Way.SEND);
            cluster.awaitMoreDeposits(50);

            // The old primary keeps its sessions, and answers their reads
            set(old, "default_transaction_read_only = on");
            String writers =
                    "pg_stat_activity WHERE backend_type = 'client backend' AND xact_start < pg_conf_load_time() + interval '1s'";
            cluster.await("the last writes had ended", () -> cluster.count(writers) == 0);
            cluster.await(
                    "the standby had caught up",
                    () -> cluster.count("pg_stat_replication WHERE replay_lsn >= pg_current_wal_lsn()") == 1);
            standby.promote();

            String marks = "SELECT sum(changes) FROM dispatch_marks";
            cluster.await(
                    "the new primary got a save", () -> !standby.query(marks).equals(old.query(marks)));
            assertGoesOnWithoutLoss(cluster);
        }
    }

    @Test
    void storeFollowsASwitchoverOfMariadb() throws IOException {
        try (AccountCluster cluster = new AccountCluster(Database.MARIADB, AccountCluster.HEAP_MEGABYTES, logs)) {
            Host host = cluster.network().add();
            String oldAddress = cluster.databaseHost().address();
            MysqlServer old = (MysqlServer) cluster.database();
            MysqlServer replica = cluster.add(MysqlServer.mariadbIn(host.launcher(), host.number()));
            old.query("REVOKE SUPER, READ_ONLY ADMIN ON *.* FROM " + PostgresqlServer.USER);
            replica.query("CHANGE MASTER TO master_host = '%s', master_user = '%s', master_password = '%s'; START SLAVE"
                    .formatted(oldAddress, PostgresqlServer.USER, PostgresqlServer.PASSWORD));
            cluster.open(2, "--pool.jdbc-url=" + url(Database.MARIADB, cluster, host));
            cluster.deposits().startWithKeys(Way.SEND);
            cluster.awaitMoreDeposits(50);

            List<String> position = old.query("SET GLOBAL read_only = ON; SELECT @@gtid_binlog_pos");
            cluster.await(
                    "the replica had caught up",
                    () -> replica.query("SELECT @@gtid_slave_pos").equals(position));
            replica.query("STOP SLAVE");
            // As after a change in DNS, only new connections reach the new primary
            cluster.databaseHost().run(REFUSE_CONNECTIONS.formatted(oldAddress));

            String marks = "SELECT sum(changes) FROM ledgers.dispatch_marks";
            cluster.await(
                    "the new primary got a save", () -> !replica.query(marks).equals(old.query(marks)));
            assertGoesOnWithoutLoss(cluster);
        }
    }

    @Test
    void storeConnectsIfALoginTakesLongerThanTheTimeoutOfThePool() throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            cluster.open(
                    1,
                    "--pool.connection-timeout=250",
                    "--pool.data-source-properties." + FaultyDriver.LOGIN_MILLIS + "=350");
            cluster.deposits().startWithKeys(Way.SEND);

            cluster.awaitMoreDeposits(20);
            cluster.assertEachDepositAppliedOnce();
        }
    }

    @Test
    void saveKeepsItsSessionWhenConnectorJReturnsToItsFirstHost() throws IOException {
        try (AccountCluster cluster = new AccountCluster(Database.MYSQL, AccountCluster.HEAP_MEGABYTES, logs)) {
            // Both addresses lead to one server
            Host server = cluster.databaseHost();
            String preferred = "10.0.255.1";
            server.run(
                    "ip address add %s/16 dev eth0; %s".formatted(preferred, REFUSE_CONNECTIONS.formatted(preferred)));
            cluster.open(
                    1,
                    "--pool.jdbc-url=" + Database.MYSQL.url(List.of(preferred, server.address()))
                            + "&failOverReadOnly=false&secondsBeforeRetrySource=1");
            Instance instance = cluster.first();
            recordRowsWithoutMarks(instance);
            cluster.deposits().start(Way.SEND);
            cluster.awaitMoreDeposits(20);

            server.run("iptables --wait --flush INPUT");
            cluster.awaitMoreDeposits(40);

            assertThat(instance.ask("query SELECT name FROM unmarked"))
                    .as("rows without their marks")
                    .isEqualTo("[]");
            cluster.assertEachDepositAppliedOnce();
        }
    }

    /**
     * Records the rows of sessions that have never moved a mark. Marks become slow, so that a save is nearly always
     * between its marks and its rows.
     */
    private static void recordRowsWithoutMarks(Instance instance) {
        instance.ask("execute CREATE TABLE unmarked (name TEXT)");
        String trigger = "execute CREATE TRIGGER %1$s_%2$s AFTER %2$s ON dispatch_%1$s FOR EACH ROW %3$s";
        for (String event : List.of("INSERT", "UPDATE")) {
            instance.ask(trigger.formatted("marks", event, "SET @marked = sleep(0.1)"));
        }
        for (String table : List.of("workers", "messages")) {
            for (String event : List.of("INSERT", "UPDATE")) {
                instance.ask(trigger.formatted(
                        table, event, "INSERT INTO unmarked SELECT NEW.name FROM DUAL WHERE @marked IS NULL"));
            }
        }
    }

    private static void assertGoesOnWithoutLoss(AccountCluster cluster) throws IOException {
        cluster.awaitWhole();
        cluster.awaitMoreDeposits(200);
        cluster.assertEachDepositAppliedOnce();
        for (Instance instance : cluster.instances()) {
            assertThat(instance.complaints()).noneMatch(line -> line.contains("gone back in time"));
        }
    }

    private static void set(PostgresqlServer server, String setting) {
        server.query("ALTER SYSTEM SET " + setting);
        server.query("SELECT pg_reload_conf()");
    }

    private static String url(Database database, Cluster cluster, Host second) {
        return database.url(List.of(cluster.databaseHost().address(), second.address()));
    }

    private static String[] storeUrl(Cluster cluster, Host second) {
        return new String[] {
            "--dispatch.store.url=" + url(Database.POSTGRESQL, cluster, second),
            "--dispatch.store.username=" + PostgresqlServer.USER,
            "--dispatch.store.password=" + PostgresqlServer.PASSWORD
        };
    }
}
