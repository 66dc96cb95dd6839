package dev.dispatch.center.superhero;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.testing.PatientWaits;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeroCounterTests {
    private final Workers<Superhero> heroes = mock();
    private volatile Instant now = Instant.EPOCH;
    private final HeroCounter counter = new HeroCounter(heroes, () -> now, task -> failure -> {});

    @ParameterizedTest
    @CsvSource({"0, 1, true, false", "7, 1, false, true", "7, 6, true, true"})
    void slowCountNeverClaimsAnOldNumberOrZero(long before, int seconds, boolean isLate, boolean isKnown) {
        CompletableFuture<Map<String, Long>> slow = new CompletableFuture<>();
        when(heroes.countByInstance()).thenReturn(Map.of("Gotham", before)).thenAnswer(_ -> slow.join());
        assertThat(counter.count(PatientWaits.LIMIT).join().isKnown()).isTrue();

        now = now.plusSeconds(seconds);
        HeroCount count = counter.latest();

        slow.complete(Map.of("Gotham", 50L));
        assertThat(count).isEqualTo(new HeroCount(Map.of("Gotham", before), isLate));
        assertThat(count.isKnown()).isEqualTo(isKnown);
    }
}
