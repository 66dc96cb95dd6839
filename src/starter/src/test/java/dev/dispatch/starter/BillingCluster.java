package dev.dispatch.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.Network;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Instances of the billing example, their PostgreSQL and a client, on a network of their own. Confined to one thread.
 */
final class BillingCluster implements AutoCloseable {
    static final String CURL = "curl --no-progress-meter --noproxy '*' --max-time 60";
    static final int PERIOD_SECONDS = 3;

    private static final int SIGTERM_STATUS = 143;

    private record Instance(Network.Host host, Program program) {}

    private final Network network = new Network();
    private final Network.Host client = network.add();
    private final Network.Host databaseHost = network.add();
    private final PostgresqlServer database = PostgresqlServer.in(databaseHost.launcher());
    private final Path jar;
    private final Path logs;

    /** The oldest comes first. */
    private final List<Instance> instances = new ArrayList<>();

    /** The hosts that get requests. After a kill of all instances, these are still their hosts. */
    private volatile List<Network.Host> routed = List.of();

    BillingCluster(Path jar, Path logs) throws IOException {
        this.jar = jar;
        this.logs = logs;
    }

    /** Starts instances on new hosts, and waits for their web servers. */
    void start(int count, String reportCron) throws IOException {
        for (int i = 0; i < count; i++) {
            Network.Host host = network.add();
            List<String> arguments = List.of(
                    // Shortens the start
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote",
                    "-jar",
                    jar.toString(),
                    "--spring.profiles.active=production",
                    "--spring.datasource.url=jdbc:postgresql://%s/postgres".formatted(databaseHost.address()),
                    "--spring.datasource.username=" + PostgresqlServer.USER,
                    "--spring.datasource.password=" + PostgresqlServer.PASSWORD,
                    "--billing.period=%ds".formatted(PERIOD_SECONDS),
                    "--billing.report-cron=" + reportCron,
                    "--dispatch.instance-name=host" + host.number(),
                    // So that a busy machine does not count as frozen
                    "--dispatch.cluster.failure-detection=10s");
            instances.add(new Instance(host, Program.java(host.launcher(), logs, arguments)));
        }
        for (Instance instance : instances) {
            instance.program().awaitOutput("Started BillingApplication");
            instance.program().assertNoFindings();
        }
        routed = hosts();
    }

    /** Cuts the oldest instance off from the others. It still reaches the database, and gets requests. */
    void split() throws IOException {
        network.cut(hosts().subList(0, 1), hosts().subList(1, instances.size()));
    }

    void heal() throws IOException {
        network.heal();
    }

    void killOldest() {
        instances.remove(0).program().close();
        routed = hosts();
    }

    void stopOldest() throws IOException, InterruptedException {
        Program oldest = instances.remove(0).program();
        oldest.process().destroy();
        oldest.awaitExit(SIGTERM_STATUS);
        routed = hosts();
    }

    void killAll() {
        instances.forEach(instance -> instance.program().process().destroyForcibly());
        instances.forEach(instance -> instance.program().close());
        instances.clear();
    }

    /** Asserts how many instances the database allows to act. */
    void assertActing(int count) {
        assertThat(query("SELECT regexp_split_to_table(trim(voters), ' ') FROM dispatch_cluster"))
                .as("member list")
                .hasSize(count);
    }

    List<String> query(String sql) {
        return database.query(sql);
    }

    PaymentProvider startPaying(List<String> customers) {
        return new PaymentProvider(client, customers, this::anyUrl);
    }

    /** Sends a request for a path below {@code /subscriptions}, and throws unless it succeeds. */
    JsonNode request(String method, String path) throws IOException {
        return JsonMapper.shared()
                .readTree(client.run("%s --fail-with-body -X %s '%s/%s'".formatted(CURL, method, anyUrl(), path)));
    }

    private String anyUrl() {
        List<Network.Host> hosts = routed;
        return "http://%s:8080/subscriptions"
                .formatted(hosts.get(ThreadLocalRandom.current().nextInt(hosts.size()))
                        .address());
    }

    private List<Network.Host> hosts() {
        return instances.stream().map(Instance::host).toList();
    }

    @Override
    public void close() {
        killAll();
        database.delete();
        network.close();
    }
}
