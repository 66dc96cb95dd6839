package dev.dispatch.engine.cluster.heap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.worker.ShardBytes;
import dev.dispatch.worker.InsufficientMemoryException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeapBudgetTests {
    private static final long MAX = 200 << 20;
    private static final long CAPACITY = HeapLimit.CALLS.of(MAX);
    private boolean answers = true;

    private long used;
    private long nanos;
    private int measurements;
    private final HeapBudget budget = new HeapBudget(this::measure, () -> nanos);

    private CompletableFuture<HeapUsage> measure() {
        measurements++;
        return answers
                ? CompletableFuture.completedFuture(new HeapUsage(
                        Map.of(new ShardId("orders", 0), new ShardBytes(used, 0, 0)), List.of(heap("A", 0, 1)), 2))
                : CompletableFuture.failedFuture(new TimeoutException());
    }

    /** A heap with the shards of a range of keys. */
    private static HeapUsage.Heap heap(String name, int from, int to) {
        return new HeapUsage.Heap(name, MAX, IntStream.range(from, to).boxed().collect(Collectors.toSet()), 0);
    }

    @Test
    void singleWorkersFillTheHeapWithFewMeasurements() {
        for (; used + 250 <= CAPACITY; used += 250) {
            budget.reserve(250, HeapLimit.CALLS);
        }
        for (int refusal = 0; refusal < 1_000; refusal++) {
            assertThatExceptionOfType(InsufficientMemoryException.class)
                    .isThrownBy(() -> budget.reserve(250, HeapLimit.CALLS));
        }
        assertThat(measurements).isLessThan(300);
    }

    @Test
    void refusalEndsWhenWorkersAreGone() {
        used = CAPACITY - 10_000_000;
        assertThatExceptionOfType(InsufficientMemoryException.class)
                .isThrownBy(() -> budget.reserve(20_000_000, HeapLimit.CALLS))
                .withMessageContaining("they need 20,000,000 bytes more, and 10,000,000 are free");
        budget.reserve(1_000, HeapLimit.CALLS);

        used = 0;
        nanos += TimeUnit.SECONDS.toNanos(2);
        budget.reserve(20_000_000, HeapLimit.CALLS);
    }

    @Test
    void workersOfOtherInstancesAreNoticedSoon() {
        budget.reserve(1, HeapLimit.CALLS);
        used = CAPACITY;
        assertThatExceptionOfType(InsufficientMemoryException.class)
                .isThrownBy(() -> budget.reserve(CAPACITY / 40, HeapLimit.CALLS));
    }

    @Test
    void measurementKeepsWhatALargeBatchHasNotSentYet() {
        long batch = CAPACITY * 2 / 3;
        budget.reserve(batch, HeapLimit.CALLS);
        budget.hold(batch);
        assertThatExceptionOfType(InsufficientMemoryException.class)
                .isThrownBy(() -> budget.reserve(batch, HeapLimit.CALLS));

        budget.hold(-batch);
        budget.reserve(batch, HeapLimit.CALLS);
    }

    @Test
    void turnsHaveBoundedHeadroomInAFullHeap() {
        used = CAPACITY;
        budget.reserve(CAPACITY / 20, HeapLimit.TURNS);
        assertThatExceptionOfType(InsufficientMemoryException.class)
                .isThrownBy(() -> budget.reserve(CAPACITY / 5, HeapLimit.TURNS));
    }

    @Test
    void heapThatDoesNotAnswerStaysFull() {
        used = CAPACITY - 100_000;
        budget.reserve(90_000, HeapLimit.CALLS);
        answers = false;

        assertThatExceptionOfType(InsufficientMemoryException.class)
                .isThrownBy(() -> budget.reserve(90_000, HeapLimit.CALLS));
    }

    @Test
    void fullestInstanceDecidesAndIsExplained() {
        Map<ShardId, ShardBytes> shards = IntStream.range(0, 20)
                .boxed()
                .collect(Collectors.toMap(key -> new ShardId("orders", key), key -> new ShardBytes(0, 0, 5 << 20)));

        HeapUsage usage = new HeapUsage(shards, List.of(heap("A", 20, 40), heap("B", 0, 20)), 1);

        assertThat(usage.free(HeapLimit.CALLS)).isEqualTo(CAPACITY - (100 << 20));
        assertThat(usage.explain()).startsWith("The fullest instance, B, holds 100 MB of dead letters of orders.");
    }
}
