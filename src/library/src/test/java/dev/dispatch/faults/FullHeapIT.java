package dev.dispatch.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.faults.Setup.Database;
import dev.dispatch.testing.NeedsNetworks;
import dev.dispatch.testing.Network.Host;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Each instance guards its own heap. An instance that runs out of memory ends, which fails the waits and calls of a
 * test.
 */
@Nightly
@NeedsNetworks
class FullHeapIT {
    /** Together they are larger than a heap. */
    private static final int PARCELS = 2_800;

    private static final int BATCH = 20;
    private static final int MAX_CRASHES = 5;
    private static final String DEAD_LETTERS = "dispatch_messages WHERE status = 'DEAD'";

    /** With this setting, waiting messages do not fill the heap. */
    private static final String SMALL_MAILBOX = "--dispatch.workers.accounts.max-messages=100";

    private static final String[] WITH_API = {
        SMALL_MAILBOX, "--spring.main.web-application-type=servlet", "--dispatch.web.local=true"
    };

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path logs;

    @Test
    void fullClusterStartsAgainOneInstanceAfterTheOther() throws IOException {
        try (AccountCluster cluster = new AccountCluster(Database.POSTGRESQL, 200, logs)) {
            // With such small heaps, the workers of three instances would just fit into one
            cluster.open(4);
            List<String> folders = new ArrayList<>();
            assertThatThrownBy(() -> enlistUntilRefused(cluster.first(), folders))
                    .hasMessageContaining("InsufficientMemoryException");
            List<Host> hosts = Run.hosts(cluster.instances());
            cluster.stop(cluster.instances());

            Instance first = cluster.startAndAwait(hosts.get(0));

            for (String call : List.of("count-folder ", "resume-folder ")) {
                assertThatThrownBy(() -> folders.forEach(folder -> first.ask(call + folder)))
                        .hasMessageMatching(".*(WorkersUnavailable|InsufficientMemory)Exception: .*heap.*");
            }

            for (Host host : hosts.subList(1, hosts.size())) {
                cluster.startAndAwait(host);
            }

            for (String folder : folders) {
                cluster.await(
                        folder + " was loaded",
                        () -> first.answers("count-folder " + folder, "" + AccountCalls.FOLDER));
            }
            cluster.awaitMembers();
        }
    }

    /** The log of the harness gets the longest delay of a turn in each step. */
    @Test
    void fullHeapsWithManyKindsSurviveAJoinAndADrain() throws IOException {
        try (AccountCluster cluster = new AccountCluster(Database.POSTGRESQL, InstanceCommand.shelves(256), logs)) {
            cluster.start(3, AccountCluster.PATIENT);
            cluster.awaitMembers();
            Instance first = cluster.first();
            first.ask("enlist-clocks");
            assertThatThrownBy(() -> first.ask("fill")).hasMessageContaining("InsufficientMemoryException");
            String workers = first.ask("count");
            noteLatestTurns(cluster, "filling the heaps with " + workers + " workers");

            Instance joined = cluster.startAndAwait(cluster.network().add(), AccountCluster.PATIENT);
            cluster.awaitMembers();
            noteLatestTurns(cluster, "the join");
            first.ask("drain");
            cluster.await("the drain had ended", () -> joined.members().size() == 3);
            cluster.awaitSafe();
            noteLatestTurns(cluster, "the drain");

            assertThat(joined.ask("count")).isEqualTo(workers);
            assertThat(cluster.instances()).noneMatch(Instance::hasEnded);
        }
    }

    private static void noteLatestTurns(Cluster cluster, String step) throws IOException {
        List<String> millis = cluster.instances().stream()
                .map(instance -> instance.ask("latest-turn"))
                .toList();
        cluster.note("Latest turns in ms during %s: %s".formatted(step, millis));
    }

    @Test
    void deadLettersWaitInTheStoreUntilTheyAreListedOrRetried() throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            cluster.open(2, WITH_API);
            cluster.first().ask("enlist " + Accounts.DEPOT);

            sendParcels(cluster.first(), "send-parcels");

            cluster.await("all parcels were dead letters", () -> cluster.count(DEAD_LETTERS) == PARCELS);
            assertThat(cluster.first().ask("enlist-folder other")).isEqualTo("" + AccountCalls.FOLDER);
            listAndRetryOne(cluster, 0);

            cluster.stop(cluster.instances());
            cluster.open(1, WITH_API);

            listAndRetryOne(cluster, 1);
        }
    }

    @Test
    void refusalNamesTheDeadLettersThatFillTheHeapWithoutAStore() throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            Host host = cluster.network().add();
            for (Host each :
                    List.of(host, cluster.network().add(), cluster.network().add())) {
                cluster.startAndAwait(
                        each,
                        SMALL_MAILBOX,
                        "--dispatch.store.type=none",
                        "--dispatch.cluster.members=" + host.address(),
                        "--dispatch.cluster.tls=false",
                        "--dispatch.bind-address=" + each.address(),
                        "--dispatch.password=only-for-this-test");
            }
            cluster.awaitMembers();
            cluster.first().ask("enlist " + Accounts.DEPOT);

            assertThatThrownBy(() -> sendParcels(cluster.first(), "send-parcels"))
                    .hasMessageContainingAll("InsufficientMemoryException", "dead letters");
            assertThatThrownBy(() -> enlistUntilRefused(cluster.first(), new ArrayList<>()))
                    .hasMessageContainingAll("InsufficientMemoryException", "dead letters");
            assertThat(cluster.instances()).noneMatch(Instance::hasEnded);
        }
    }

    @Test
    void committedMessagesOfATerminatedWorkerDoNotFillTheHeap() throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            cluster.open(1, SMALL_MAILBOX);
            Instance instance = cluster.first();
            instance.ask("enlist " + Accounts.DEPOT);
            instance.ask("pause " + Accounts.DEPOT);
            sendParcels(instance, "commit-parcels");

            instance.ask("terminate " + Accounts.DEPOT);

            cluster.awaitDelivery();
            cluster.kill(List.of(instance));
            cluster.startAndAwait(instance.host(), SMALL_MAILBOX);
            assertTakesDeposits(cluster);
            assertThat(cluster.count(DEAD_LETTERS)).isEqualTo(PARCELS);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void messageThatFillsTheHeapBecomesADeadLetter(int instances) throws IOException {
        assertCrashesEnd(instances, "fill-heap-in-receive", DEAD_LETTERS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void turnThatFillsTheHeapPausesItsWorker(int instances) throws IOException {
        assertCrashesEnd(instances, "fill-heap-in-turn", "dispatch_workers WHERE paused <> 0");
    }

    /** Restarts each instance that crashes, as a supervisor does, until the culprit is among these rows. */
    private void assertCrashesEnd(int instances, String call, String rows) throws IOException {
        try (AccountCluster cluster = new AccountCluster(logs)) {
            cluster.open(instances);
            var _ = cluster.first().send(call + " culprit");

            int crashes = 0;
            while (cluster.count(rows) == 0 || !ended(cluster).isEmpty()) {
                Awaitility.await("a crash, or a row in " + rows)
                        .atMost(Cluster.PATIENCE)
                        .until(() -> !ended(cluster).isEmpty() || cluster.count(rows) > 0);
                for (Instance crashed : ended(cluster)) {
                    // A start is refused if the only peer crashes meanwhile. That does not count as a crash
                    if (!crashed.hasLogged("start it again")) {
                        assertThat(crashed.hasLogged("OutOfMemoryError"))
                                .as("%s in %s ran out of memory", crashed, logs)
                                .isTrue();
                        crashes++;
                    }
                    assertThat(crashes).as("crashes; the logs are in %s", logs).isLessThanOrEqualTo(MAX_CRASHES);
                    cluster.kill(List.of(crashed));
                    cluster.start(crashed.host());
                }
            }

            assertTakesDeposits(cluster);
            assertThat(cluster.postgresql().query("SELECT name FROM " + rows)).containsExactly("culprit");
        }
    }

    private static List<Instance> ended(Cluster cluster) {
        return cluster.instances().stream().filter(Instance::hasEnded).toList();
    }

    private static void assertTakesDeposits(AccountCluster cluster) {
        cluster.awaitMembers();
        cluster.deposits().start(Way.SEND);
        cluster.awaitMoreDeposits(20);
        cluster.assertEachDepositAppliedOnce();
    }

    private static void enlistUntilRefused(Instance instance, List<String> folders) {
        while (true) {
            String folder = "folder-" + folders.size();
            instance.ask("enlist-folder " + folder);
            folders.add(folder);
        }
    }

    private static void sendParcels(Instance instance, String call) {
        for (int sent = 0; sent < PARCELS; sent += 2 * BATCH) {
            var first = instance.send(call + " " + BATCH);
            var second = instance.send(call + " " + BATCH);
            CompletableFuture.allOf(first, second).join();
        }
    }

    private static void listAndRetryOne(AccountCluster cluster, int retriedBefore) throws IOException {
        String content = AccountCalls.PARCEL.content();
        JsonNode list = requestDeadLetters(cluster, "?size=10&page=3", "");
        assertThat(list.at("/page/totalElements").asInt()).isEqualTo(PARCELS - retriedBefore);
        assertThat(list.at("/content/0/bodyText").asString()).contains(content);

        cluster.instances().forEach(instance -> instance.ask("accept-parcels"));
        String selection = JsonMapper.shared()
                .writeValueAsString(Map.of(
                        "name", Accounts.DEPOT, "id", list.at("/content/0/id").asString()));
        requestDeadLetters(cluster, "/retry", "--json '" + selection + "'");

        String lengths =
                Collections.nCopies(retriedBefore + 1, content.length()).toString();
        cluster.await(
                "the depot had the whole parcel", () -> cluster.first().answers("entries " + Accounts.DEPOT, lengths));
    }

    private static JsonNode requestDeadLetters(AccountCluster cluster, String suffix, String options)
            throws IOException {
        String url = "http://127.0.0.1:8080/dispatch/api/kinds/accounts/dead-letters" + suffix;
        return JsonMapper.shared()
                .readTree(cluster.first()
                        .host()
                        .run("curl -sS --fail-with-body --noproxy 127.0.0.1 --max-time %d %s '%s'"
                                .formatted(Cluster.PATIENCE.toSeconds(), options, url)));
    }
}
