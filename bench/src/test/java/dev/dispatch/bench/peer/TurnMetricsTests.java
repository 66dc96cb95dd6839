package dev.dispatch.bench.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TurnMetricsTests {
    private final TurnMetrics metrics = new TurnMetrics();

    @Test
    void bucketsAreCumulativeWithInclusiveBounds() {
        metrics.record(-1);
        metrics.record(5);
        metrics.record(6);
        metrics.record(40_000);
        assertThat(metrics.prometheusText().lines())
                .contains(
                        "dispatch_turn_lateness_seconds_bucket{le=\"0.005\"} 2",
                        "dispatch_turn_lateness_seconds_bucket{le=\"0.01\"} 3",
                        "dispatch_turn_lateness_seconds_bucket{le=\"30.0\"} 3",
                        "dispatch_turn_lateness_seconds_bucket{le=\"+Inf\"} 4",
                        "dispatch_turns_total 4",
                        "dispatch_turn_lateness_seconds_max 40.0");
    }
}
