package dev.dispatch.engine.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.worker.InsufficientMemoryException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HeapBudgetTests {
    private static final long CAPACITY = 100_000_000;

    private long used;
    private long nanos;
    private int measurements;
    private final HeapBudget budget = new HeapBudget(
            () -> CAPACITY,
            () -> {
                measurements++;
                return used;
            },
            () -> nanos);

    @Test
    void singleWorkersFillTheHeapWithFewMeasurements() {
        for (; used < CAPACITY; used += 250) {
            budget.reserve(250);
        }
        for (int refusal = 0; refusal < 1_000; refusal++) {
            assertThatExceptionOfType(InsufficientMemoryException.class).isThrownBy(() -> budget.reserve(250));
        }
        assertThat(measurements).isLessThan(300);
    }

    @Test
    void refusalEndsWhenWorkersAreGone() {
        used = 90_000_000;
        assertThatExceptionOfType(InsufficientMemoryException.class)
                .isThrownBy(() -> budget.reserve(20_000_000))
                .withMessageContaining("they need 20,000,000 bytes more, and 10,000,000 are free");
        budget.reserve(1_000);

        used = 0;
        nanos += TimeUnit.SECONDS.toNanos(2);
        budget.reserve(20_000_000);
    }

    @Test
    void workersOfOtherInstancesAreNoticedSoon() {
        budget.reserve(1);
        used = CAPACITY;
        assertThatExceptionOfType(InsufficientMemoryException.class).isThrownBy(() -> budget.reserve(CAPACITY / 40));
    }

    @Test
    void turnsHaveBoundedHeadroomInAFullHeap() {
        used = CAPACITY;
        budget.withHeadroom().reserve(CAPACITY / 20);
        assertThatExceptionOfType(InsufficientMemoryException.class)
                .isThrownBy(() -> budget.withHeadroom().reserve(CAPACITY / 5));
    }
}
