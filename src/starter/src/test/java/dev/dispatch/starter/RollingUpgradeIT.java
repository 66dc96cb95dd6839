package dev.dispatch.starter;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.ledger.LedgerApplication;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.StringUtils;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

/** Deploys a new version of an application and rolls it back, while clients update its workers at every instance. */
@Nightly
class RollingUpgradeIT {
    private static final String TODAY = "today";
    private static final int INSTANCES = 2;
    private static final int ACCOUNTS = 40;
    private static final int SIGTERM_STATUS = 143;

    private record Instance(Program program, RestClient client, AtomicInteger answers) {}

    private final Path folder;
    private final String database = PostgresqlServer.shared().createDatabase();
    private final int ports = FreePorts.first();
    private final List<Instance> instances = new ArrayList<>();
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(INSTANCES + 1);
    private final AtomicInteger entries = new AtomicInteger();
    private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();

    /** The version that has acknowledged each entry. */
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    RollingUpgradeIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() {
        clients.shutdownNow();
        instances.forEach(instance -> instance.program().close());
    }

    /** The versions of Dispatch in the first version of the application. The second one has today's. */
    static Stream<String> earlier() throws IOException {
        String commits = PropertiesLoaderUtils.loadProperties(new FileSystemResource(".ci/upgrades.properties"))
                .getProperty("starters");
        return Stream.concat(Stream.of(TODAY), Stream.of(StringUtils.tokenizeToStringArray(commits, ",")));
    }

    @ParameterizedTest
    @MethodSource("earlier")
    void upgradeAndRollbackLoseNoAcknowledgedChange(String commit) throws Exception {
        Path earlier = commit.equals(TODAY) ? Host.JAR : Builds.starter(commit, folder);
        for (int i = 0; i < INSTANCES; i++) {
            start(earlier, "first");
        }
        for (Instance instance : instances) {
            serve(instance);
        }

        replaceEach(Host.JAR, "second");
        replaceEach(earlier, "first");
        terminate(instances.subList(instances.size() - INSTANCES, instances.size()));
        clients.shutdown();
        assertThat(clients.awaitTermination(1, MINUTES)).isTrue();

        assertThat(failures).isEmpty();
        assertThat(stored("entries")).doesNotHaveDuplicates().containsAll(acknowledged.keySet());
        acknowledged.values().removeIf("first"::equals);
        assertThat(stored("audited")).containsAll(acknowledged.keySet());
        assertThat(query("SELECT name FROM dispatch_workers WHERE (state::json ->> 'turns')::int <> turn"))
                .as("accounts that have lost the result of a turn")
                .isEmpty();
    }

    /** With a surge, as in the manifests of the example. */
    private void replaceEach(Path starter, String version) throws IOException, InterruptedException {
        for (int i = 0; i < INSTANCES; i++) {
            Instance oldest = instances.get(instances.size() - INSTANCES);
            serve(start(starter, version));
            terminate(List.of(oldest));
        }
    }

    private Instance start(Path starter, String version) throws IOException {
        int port = ports + 20 + instances.size();
        Program program = Program.java(
                folder,
                List.of(
                        "-cp",
                        Builds.classPath(Host.CLASSES, starter),
                        LedgerApplication.class.getName(),
                        "--spring.profiles.active=" + version,
                        "--server.address=127.0.0.1",
                        "--server.port=" + port,
                        "--spring.datasource.url=" + database,
                        "--spring.datasource.username=" + PostgresqlServer.USER,
                        "--spring.datasource.password=" + PostgresqlServer.PASSWORD,
                        "--dispatch.store.type=application",
                        "--dispatch.cluster.discovery=database",
                        "--dispatch.cluster.tls=true",
                        "--dispatch.bind-address=127.0.0.1",
                        "--dispatch.cluster.port=" + ports,
                        // So that a busy machine loses no instance
                        "--dispatch.cluster.failure-detection=20s"));
        Instance instance = new Instance(program, RestClient.create("http://127.0.0.1:" + port), new AtomicInteger());
        instances.add(instance);
        return instance;
    }

    /** Gives an instance a client for as long as it lives, and waits until that client has changed each account. */
    private void serve(Instance instance) throws IOException {
        instance.program().awaitOutput(LedgerApplication.READY);
        var unused = clients.scheduleWithFixedDelay(() -> book(instance), 0, 25, MILLISECONDS);
        await().atMost(2, MINUTES).until(() -> instance.answers().get() >= ACCOUNTS || !failures.isEmpty());
    }

    private void book(Instance instance) {
        String entry = "" + entries.incrementAndGet();
        try {
            String version = instance.client()
                    .post()
                    .uri("/{account}/{entry}", instance.answers().get() % ACCOUNTS, entry)
                    .retrieve()
                    .body(String.class);
            acknowledged.put(entry, Objects.requireNonNull(version));
            instance.answers().incrementAndGet();
        } catch (RuntimeException e) {
            if (!(e instanceof ResourceAccessException)) { // else its server has stopped
                failures.add(e);
            }
            throw e; // ends this client
        }
    }

    private static void terminate(List<Instance> stopping) throws IOException, InterruptedException {
        stopping.forEach(instance -> instance.program().process().destroy());
        for (Instance instance : stopping) {
            assertThat(instance.program().awaitExit(SIGTERM_STATUS)).doesNotContain("ERROR", "\tat ");
        }
    }

    /** The elements of a list in all states. */
    private List<String> stored(String field) {
        return query(
                "SELECT jsonb_path_query(state::jsonb, '$.%s[*]') #>> '{}' FROM dispatch_workers".formatted(field));
    }

    private List<String> query(String sql) {
        return new JdbcTemplate(new DriverManagerDataSource(database, PostgresqlServer.USER, PostgresqlServer.PASSWORD))
                .queryForList(sql, String.class);
    }
}
