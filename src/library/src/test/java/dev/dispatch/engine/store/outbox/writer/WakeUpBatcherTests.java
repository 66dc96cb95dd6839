package dev.dispatch.engine.store.outbox.writer;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.store.outbox.RelayNotifier;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WakeUpBatcherTests {
    private final Thread committer = Thread.currentThread();
    private final Queue<Set<WorkerId>> atOnce = new ConcurrentLinkedQueue<>();
    private final Queue<Set<WorkerId>> batched = new ConcurrentLinkedQueue<>();
    private long lagNanos;
    private long now;
    private int enlisted;
    private final WakeUpBatcher batcher = new WakeUpBatcher(
            workers -> (Thread.currentThread().equals(committer) ? atOnce : batched).add(workers),
            () -> lagNanos,
            () -> now);

    @ParameterizedTest(name = "{0} commits a second, {1} microseconds of lag: {2}")
    @CsvSource({
        "1, 5000000, false",
        "50, 5000000, false",
        "75, 5000000, false",
        "85, 5000000, true",
        "100, 19000, false",
        "100, 21000, true",
        "1000, 1900, false",
        "1000, 2100, true",
        "10000, 0, false"
    })
    void callsWaitOnlyIfCommitsComeMuchFasterThanThePartitionThreadRuns(int rate, long lagMicros, boolean waits) {
        lagNanos = MICROSECONDS.toNanos(lagMicros);
        enlist(200, rate);

        assertThat(isNextCallSentAtOnce(rate)).isNotEqualTo(waits);
    }

    @Test
    void batchesNameEachWorkerOnceAndAreNoFanOuts() {
        lagNanos = MILLISECONDS.toNanos(100);

        enlist(1_000, 1_000);

        await().untilAsserted(() -> assertThat(
                        List.of(atOnce, batched).stream().flatMap(Queue::stream).flatMap(Set::stream))
                .containsExactlyInAnyOrderElementsOf(workers(0, 1_000)));
        assertThat(batched).isNotEmpty().allMatch(call -> call.size() <= RelayNotifier.MAX_NAMED);
    }

    @Test
    void otherRowsAndFanOutsNeverWait() {
        overload();
        Set<WorkerId> receiver = workers(-1, 0);
        Set<WorkerId> fanOut = workers(1_000, 1_001 + RelayNotifier.MAX_NAMED);

        batcher.wake(receiver, false);
        batcher.wake(fanOut, true);

        assertThat(atOnce).contains(receiver, fanOut);
    }

    @Test
    void firstCommitAfterAPauseDoesNotWait() {
        overload();

        assertThat(isNextCallSentAtOnce(5)).isTrue();
    }

    @Test
    void callsStopWaitingWhenThePartitionThreadHasCaughtUp() {
        overload();

        lagNanos = MILLISECONDS.toNanos(1);

        assertThat(isNextCallSentAtOnce(1_000)).isTrue();
    }

    private void overload() {
        lagNanos = MILLISECONDS.toNanos(100);
        enlist(200, 1_000);
        assertThat(isNextCallSentAtOnce(1_000)).isFalse();
    }

    private boolean isNextCallSentAtOnce(int rate) {
        atOnce.clear();
        enlist(1, rate);
        return !atOnce.isEmpty();
    }

    private void enlist(int commits, int rate) {
        for (int commit = 0; commit < commits; commit++) {
            now += 1_000_000_000L / rate;
            batcher.wake(workers(enlisted, enlisted + 1), true);
            enlisted++;
        }
    }

    private static Set<WorkerId> workers(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(number -> new WorkerId(new ShardId("orders", 0), "Order " + number))
                .collect(Collectors.toSet());
    }
}
