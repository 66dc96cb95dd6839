package dev.dispatch.engine.cluster.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QueryGateTests {
    private final QueryGate gate = new QueryGate();

    @Test
    void slowQueryHoldsUpOnlyTheSlowQueriesOfItsKind() {
        assertThat(gate.admit("orders", true, Duration.ofSeconds(1), () -> {
                    assertThat(gate.admit("orders", false, Duration.ofSeconds(1), () -> "quick"))
                            .isEqualTo("quick");
                    assertThat(gate.admit("mails", true, Duration.ofSeconds(1), () -> "other"))
                            .isEqualTo("other");
                    assertThatThrownBy(() -> gate.admit("orders", true, Duration.ofSeconds(1), () -> "surplus"))
                            .isInstanceOf(WorkersUnavailableException.class)
                            .hasMessageContaining("has waited 1 s for other queries of orders");
                    return "first";
                }))
                .isEqualTo("first");

        assertThat(gate.admit("orders", true, Duration.ofSeconds(1), () -> "next"))
                .isEqualTo("next");
    }

    @Test
    void batchWaitsForThatOfAnotherKindUnlessThatOneHasStalled() {
        long[] waited = new long[1];

        Map<Integer, Integer> answers = gate.askInBatches(Set.of(1), _ -> {
            long start = System.nanoTime();
            Map<Integer, Integer> other = gate.askInBatches(Set.of(2), _ -> Map.of(2, 20));
            waited[0] = System.nanoTime() - start;
            return other;
        });

        assertThat(answers).isEqualTo(Map.of(2, 20));
        assertThat(Duration.ofNanos(waited[0])).isGreaterThanOrEqualTo(Duration.ofMillis(500));
    }
}
