package dev.dispatch.center.superhero;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.testing.PatientWaits;
import dev.dispatch.worker.Workers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeroCounterTests {
    private final Workers<Superhero> heroes = mock();
    private final HeroCounter counter = new HeroCounter(heroes, task -> failure -> {});

    @ParameterizedTest
    @CsvSource({"0, false", "7, true"})
    void slowCountIsMarkedAsLateAndNeverClaimsThatThereAreNoHeroes(long before, boolean isKnown) {
        CompletableFuture<Map<String, Long>> slow = new CompletableFuture<>();
        when(heroes.countByInstance()).thenReturn(Map.of("Gotham", before)).thenAnswer(_ -> slow.join());
        assertThat(counter.count(PatientWaits.LIMIT).join().isKnown()).isTrue();

        HeroCount count = counter.latest();

        slow.complete(Map.of("Gotham", 50L));
        assertThat(count).isEqualTo(new HeroCount(Map.of("Gotham", before), true));
        assertThat(count.isKnown()).isEqualTo(isKnown);
    }
}
