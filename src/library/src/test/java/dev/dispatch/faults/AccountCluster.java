package dev.dispatch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.faults.Setup.Database;
import dev.dispatch.testing.DatabaseServer;
import dev.dispatch.testing.Network.Host;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A cluster of the {@link AccountApplication}. Its steady load consists of {@link Deposits}. */
final class AccountCluster extends Cluster {
    static final int HEAP_MEGABYTES = 160;

    /** A starved machine must not add faults of its own. */
    static final String PATIENT = "--dispatch.cluster.failure-detection=30s";

    private static final int DEPOSITS_AT_ONCE = 3;

    private final Deposits deposits = new Deposits();
    private final List<DatabaseServer> replicas = new ArrayList<>();

    AccountCluster(Path logs) throws IOException {
        this(Database.POSTGRESQL, HEAP_MEGABYTES, logs);
    }

    AccountCluster(Database database, int heapMegabytes, Path logs) throws IOException {
        this(
                database,
                Stream.concat(InstanceCommand.accounts(heapMegabytes).stream(), Stream.of(PATIENT))
                        .toList(),
                logs);
    }

    AccountCluster(Database database, List<String> java, Path logs) throws IOException {
        super(new Setup(database, 0, List.of()), java, logs);
    }

    @Override
    void change(Instance instance) {
        for (int count = 0; count < DEPOSITS_AT_ONCE; count++) {
            deposits.offer(instance);
        }
    }

    Deposits deposits() {
        return deposits;
    }

    Instance first() {
        return instances().get(0);
    }

    /** Starts more instances, waits for the whole cluster, and enlists the accounts. */
    void open(int count, String... settings) throws IOException {
        start(count, settings);
        awaitMembers();
        Deposits.ACCOUNTS.forEach(account -> first().ask("enlist " + account));
    }

    /** Unlike {@link #awaitWhole}, this method does not need a healthy store. */
    void awaitMembers() {
        await(
                "all instances were ready members",
                () -> instances().stream()
                        .allMatch(each -> each.isReady()
                                && each.members().size() == instances().size()));
        awaitSafe();
    }

    Instance startAndAwait(Host host, String... settings) throws IOException {
        Instance instance = start(host, settings);
        await(instance + " was ready", instance::isReady);
        return instance;
    }

    /** Adds a server that ends with this cluster. */
    <T extends DatabaseServer> T add(T replica) {
        replicas.add(replica);
        return replica;
    }

    @Override
    public void close() {
        super.close();
        replicas.forEach(DatabaseServer::delete);
    }

    PostgresqlServer postgresql() {
        return (PostgresqlServer) database();
    }

    void execute(String sql) {
        postgresql().query(sql);
    }

    long number(String query) {
        return Long.parseLong(postgresql().query(query).get(0));
    }

    /** Counts the rows of a table, which a {@code WHERE} clause may follow. */
    long count(String rows) {
        return number("SELECT count(*) FROM " + rows);
    }

    /** Has PostgreSQL run some PL/pgSQL after each statement of an event, such as {@code UPDATE ON dispatch_marks}. */
    void afterEach(String event, String code) {
        execute("""
                CREATE FUNCTION fault() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %s RETURN NULL; END $$;
                CREATE TRIGGER fault AFTER %s EXECUTE FUNCTION fault()
                """.formatted(code, event));
    }

    void awaitMoreDeposits(int count) {
        int goal = deposits.acknowledged() + count;
        await(count + " more deposits were acknowledged", () -> deposits.acknowledged() >= goal);
    }

    /** Waits until no deposit is on its way through the outbox. */
    void awaitDelivery() {
        await(
                "the outbox and the mailboxes were empty",
                () -> count(
                                "(SELECT 1 FROM dispatch_outbox UNION ALL SELECT 1 FROM dispatch_messages WHERE status <> 'DEAD') waiting")
                        == 0);
    }

    void stopDeposits() {
        deposits.stop();
        await("all calls had returned", () -> instances().stream().allMatch(each -> each.openCalls() == 0));
    }

    void audit(Instance auditor) {
        await("all accounts answered", () -> deposits.audit(auditor));
    }

    /** Stops the load. After {@code onCommit} or {@code afterTurn}, first {@link #awaitDelivery}. */
    void assertEachDepositAppliedOnce() {
        assertEachDepositAppliedOnce(first());
    }

    void assertEachDepositAppliedOnce(Instance auditor) {
        auditAtRest(auditor);
        String context = "of %d acknowledged deposits; the logs are in %s".formatted(deposits.acknowledged(), folder());
        assertThat(deposits.missing()).as("lost %s", context).isEmpty();
        assertThat(deposits.doubled()).as("doubled %s", context).isEmpty();
    }

    /** Stops the deposits, and finds out which of them are lost or doubled. */
    void auditAtRest(Instance auditor) {
        stopDeposits();
        audit(auditor);
        if (!deposits.missing().isEmpty()) {
            // The repeat of a failed deposit can succeed during the first audit
            audit(auditor);
        }
    }
}
