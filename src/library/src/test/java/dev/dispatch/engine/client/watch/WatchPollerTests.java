package dev.dispatch.engine.client.watch;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.PermitSource;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.shards.ReplicatingClient;
import dev.dispatch.engine.shard.query.Search;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.WorkerWatch;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** The poller with real threads. The first letter of a name chooses its shard, and a state is known by its size. */
@ExtendWith(OutputCaptureExtension.class)
class WatchPollerTests {
    private static final int ABSENT = -1;
    private static final int LARGE = 64 << 10;

    private record Read(List<String> names, long nanos) {}

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final String kind = UUID.randomUUID().toString();
    private final ReplicatingClient client = mock();
    private final Gate gate = new Gate(1, () -> 1, () -> Instance.State.ACTIVE, () -> PermitSource.ALWAYS, false);
    private final Watches watches = new Watches(kind, client, () -> this.poller.start());
    private final WatchPoller poller = new WatchPoller(kind, watches, client);
    private final Map<String, Integer> sizes = new ConcurrentHashMap<>();
    private final Map<Integer, CompletableFuture<Boolean>> owners = new ConcurrentHashMap<>();
    private final List<Read> reads = new CopyOnWriteArrayList<>();
    private final List<Integer> seen = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();

    @BeforeEach
    void connect() {
        when(client.gate()).thenReturn(gate);
        when(client.key(any())).then(call -> (int) call.<String>getArgument(0).charAt(0));
        when(client.queryOnce(anyInt(), any())).then(call -> read(call.getArgument(0), call.getArgument(1)));
    }

    @AfterEach
    void stop() {
        watches.closeAll();
        unblocked.complete(true);
    }

    private CompletableFuture<Search.Result> read(int key, ShardQuery.FindWorkers query) {
        List<String> names = query.names();
        reads.add(new Read(names, System.nanoTime()));
        return owners.getOrDefault(key, CompletableFuture.completedFuture(true))
                .thenApply(any -> names.stream()
                        .filter(sizes::containsKey)
                        .map(this::snapshot)
                        .toList())
                .thenApply(Search.Result::of);
    }

    private WorkerSnapshot snapshot(String name) {
        byte[] state = new byte[Objects.requireNonNull(sizes.get(name))];
        WorkerEntry entry = WorkerEntry.ofNewWorker(state, Deadline.planned(Deadline.NEVER, 1), 0);
        return new WorkerSnapshot(name, entry, 0, 0, Deadline.NEVER, 0, null);
    }

    private void record(@Nullable WorkerSnapshot worker) {
        seen.add(worker == null ? ABSENT : worker.entry().state().length);
    }

    private List<Read> readsOf(String name) {
        return reads.stream().filter(read -> read.names().contains(name)).toList();
    }

    /** Waits until a whole read of a name has followed this call. */
    private void awaitRead(String name) {
        int before = readsOf(name).size();
        await().until(() -> readsOf(name).size() > before + 1);
    }

    private Stream<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().endsWith(kind));
    }

    @Test
    void silentOwnerDelaysOnlyItsOwnWorkersAndGetsNoFurtherReads() {
        CompletableFuture<Boolean> silent = new CompletableFuture<>();
        owners.put((int) 'A', silent);
        sizes.putAll(Map.of("Ada", 1, "Bob", 2));
        watches.add("Ada", this::record);
        watches.add("Bob", this::record);

        awaitRead("Bob");
        await().until(() -> seen.equals(List.of(2)));
        assertThat(readsOf("Ada")).hasSize(1);

        owners.clear();
        silent.completeExceptionally(new WorkersUnavailableException("The owner has left", null));
        await().until(() -> seen.equals(List.of(2, 1)));
    }

    @Test
    void instanceThatWasFrozenTakesNoWorkerForAbsentUntilItHasRejoined() {
        CompletableFuture<Boolean> thawed = new CompletableFuture<>();
        owners.put((int) 'A', thawed);
        watches.add("Ada", this::record);
        await().until(() -> !reads.isEmpty());

        AtomicInteger checks = new AtomicInteger();
        gate.setFreezeCheck(() -> checks.incrementAndGet() > 0);
        thawed.complete(true);
        await().until(() -> checks.get() > 3);
        sizes.put("Ada", 1);
        gate.setFreezeCheck(() -> false);

        await().untilAsserted(() -> assertThat(seen).containsExactly(1));
    }

    @Test
    void slowListenerSkipsValuesGetsTheLastOneAndDelaysNoOther() {
        Set<Boolean> seenByOther = ConcurrentHashMap.newKeySet();
        sizes.put("Ada", 1);
        watches.add("Ada", worker -> {
            record(worker);
            unblocked.join();
        });
        watches.add("Ada", worker -> seenByOther.add(worker != null));
        await().until(() -> !seen.isEmpty());

        sizes.remove("Ada");
        await().until(() -> seenByOther.contains(false));
        sizes.put("Ada", 3);
        awaitRead("Ada");
        assertThat(seen).containsExactly(1);
        unblocked.complete(true);

        await().untilAsserted(() -> assertThat(seen).containsExactly(1, 3));
        assertThat(reads).allMatch(read -> read.names().equals(List.of("Ada")));
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 20})
    void stalledListenersBlockNoOtherAndCauseOneWarning(int count, CapturedOutput log) {
        AtomicInteger stalled = new AtomicInteger();
        for (int viewer = 0; viewer < count; viewer++) {
            watches.add("Ada", worker -> {
                stalled.incrementAndGet();
                unblocked.join();
            });
        }
        await().until(() -> stalled.get() >= 16);

        sizes.put("Bob", 1);
        watches.add("Bob", this::record);

        await().until(() -> seen.equals(List.of(1)) && stalled.get() == count);
        await().untilAsserted(() -> assertThat(log)
                .containsOnlyOnce("listeners of " + kind + " are stalled")
                .contains(getClass().getName() + ".lambda$stalledListeners"));
    }

    @Test
    void largeStatesAreReadInSmallPagesThatWaitForBlockedListeners() {
        AtomicInteger blocked = new AtomicInteger();
        IntStream.range(0, 100).forEach(number -> sizes.put("A" + number, LARGE));
        sizes.keySet()
                .forEach(name -> watches.add(name, worker -> {
                    blocked.incrementAndGet();
                    unblocked.join();
                    record(worker);
                }));
        await().until(() -> blocked.get() >= 16);
        // Rounds go on for a shard that has nothing to deliver
        owners.put((int) 'B', CompletableFuture.failedFuture(new WorkersUnavailableException("Not loaded", null)));
        watches.add("Bob", this::record);
        awaitRead("Bob");

        // Each second makes room for 16 more listeners, and the reads stay only a page ahead of them
        await().untilAsserted(() -> assertThat(
                        reads.stream().flatMap(read -> read.names().stream()).distinct())
                .hasSizeLessThan(Math.min(blocked.get() + 4, sizes.size())));
        unblocked.complete(true);
        await().until(() -> seen.equals(Collections.nCopies(100, LARGE)));
        assertThat(reads).allMatch(read -> read.names().size() <= 2);
    }

    /** On virtual threads, the listeners that wait for the lock would keep its holder from going on. */
    @Test
    void listenersThatWaitInNativeCodeDoNotBlockEachOther(@TempDir Path folder) {
        var sqlite = new DriverManagerDataSource(
                "jdbc:sqlite:" + folder.resolve("views.db") + "?transaction_mode=IMMEDIATE&busy_timeout=20000");
        var transaction = new TransactionTemplate(new DataSourceTransactionManager(sqlite));
        for (int viewer = 0; viewer < 16; viewer++) {
            watches.add("Ada", worker -> {
                // With over 16 cores, virtual threads would not deadlock here
                assertThat(Thread.currentThread().isVirtual()).isFalse();
                transaction.executeWithoutResult(_ -> LockSupport.parkNanos(20_000_000));
                record(worker);
            });
        }

        await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 16);
    }

    @Test
    void expensiveRoundsAreRarer() {
        sizes.put("Ada", 15_000_000);
        watches.add("Ada", this::record);

        await().until(() -> reads.size() > 3);

        // A cheap round follows after 100 ms
        assertThat(NANOSECONDS.toMillis(reads.get(3).nanos() - reads.get(1).nanos()))
                .isGreaterThan(500);
    }

    @Test
    void threadsExistOnlyWhileAWatchIsOpenAndInheritNothing() {
        ThreadLocal<String> tenant = new InheritableThreadLocal<>();
        CompletableFuture<String> inherited = new CompletableFuture<>();
        assertThat(threads()).isEmpty();

        tenant.set("Acme");
        WorkerWatch watch = watches.add("Ada", worker -> inherited.complete(String.valueOf(tenant.get())));
        tenant.remove();
        await().until(inherited::isDone);
        assertThat(inherited.join()).isEqualTo("null");
        assertThat(threads()).isNotEmpty();

        watch.close();
        await().until(() -> threads().findAny().isEmpty());
        watches.add("Ada", this::record);
        await().until(() -> seen.equals(List.of(ABSENT)));
    }
}
