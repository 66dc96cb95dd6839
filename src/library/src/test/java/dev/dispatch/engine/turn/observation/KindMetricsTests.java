package dev.dispatch.engine.turn.observation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.background.Meters;
import dev.dispatch.engine.shard.history.ShardCount;
import dev.dispatch.engine.shard.worker.TurnResult;
import dev.dispatch.engine.turn.observation.KindMetrics.SharedScan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KindMetricsTests {
    @ParameterizedTest
    @CsvSource({
        "false, COMPLETED, dispatch.workers.turns completed",
        "false, POSTPONED, ''",
        "true, COMPLETED, dispatch.messages.attempts completed",
        "true, POSTPONED, dispatch.messages.attempts postponed"
    })
    void messagesAndPostponedAttemptsAreNotTurns(boolean isMessage, TurnResult.Outcome outcome, String timer) {
        List<String> recorded = new ArrayList<>();
        Meters meters = new Meters() {
            @Override
            public LongConsumer timer(String name, String description, String... tags) {
                return nanos -> recorded.add(name + " " + tags[tags.length - 1]);
            }
        };
        TurnResult result = mock();
        when(result.outcome()).thenReturn(outcome);

        new KindMetrics(meters, "sites", false, true, () -> ShardCount.NONE).countAttempt(result, isMessage, 0, 0);

        assertThat(String.join(", ", recorded)).isEqualTo(timer);
    }

    @Test
    void pauseOfATestMakesNoTurnLate() {
        KindMetrics metrics = new KindMetrics(Meters.NONE, "sites", false, false, () -> ShardCount.NONE);
        metrics.report(0, 60_000, null, 100_000);

        metrics.resume(100_000);
        metrics.report(0, 60_500, null, 100_500);

        assertThat(metrics.lateness()).hasMillis(500);
    }

    @Test
    void gaugesOfAScrapeShareOneFreshScan() {
        AtomicLong nanos = new AtomicLong();
        SharedScan<Integer> scan = new SharedScan<>(new AtomicInteger()::incrementAndGet, nanos::get);

        assertThat(Stream.of("alive", "paused", "alive", "paused").map(scan::read))
                .containsExactly(1, 1, 2, 2);
        nanos.set(TimeUnit.SECONDS.toNanos(1));
        assertThat(scan.read("failing")).isEqualTo(3);
    }
}
