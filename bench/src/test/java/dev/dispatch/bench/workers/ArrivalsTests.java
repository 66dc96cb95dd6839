package dev.dispatch.bench.workers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.bench.cluster.Wait;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ArrivalsTests {
    private final Arrivals arrivals = new Arrivals();

    @Test
    void callsAreDueAtTheRateAndNeverBeginEarly() {
        arrivals.restart(100_000);
        Instant first = arrivals.awaitNext();
        Instant last = first;
        for (int call = 0; call < 10_000; call++) {
            last = arrivals.awaitNext();
            assertThat(last).isBeforeOrEqualTo(Instant.now());
        }

        assertThat(Duration.between(first, last).toMillis()).isBetween(90L, 110L);
    }

    @Test
    void callsStayDueWhileCallersAreBusy() {
        arrivals.restart(100_000);
        Wait.sleep(Duration.ofMillis(20));
        Instant free = Instant.now();

        assertThat(arrivals.awaitNext()).isBefore(free);
    }

    @Test
    void restartDropsOverdueCalls() {
        arrivals.restart(100_000);
        arrivals.awaitNext();
        Wait.sleep(Duration.ofMillis(20));
        Instant restart = Instant.now();
        arrivals.restart(100_000);

        assertThat(arrivals.awaitNext()).isAfterOrEqualTo(restart);
    }
}
