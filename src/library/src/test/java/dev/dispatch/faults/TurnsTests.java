package dev.dispatch.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import org.junit.jupiter.api.Test;

/** In each test, an instance freezes at 1,000 ms, and the other one takes the turns 7 and 8 of its worker. */
class TurnsTests {
    private static final String WORKER = LedgerApplication.LEDGERS.get(0);
    private static final long FREEZE = 1_000;
    private static final long THAW = 20_000;

    private final Instance frozen = mock();
    private final Instance other = mock();
    private final Turns turns = new Turns();

    TurnsTests() {
        attempt(frozen, 6, 400, 400);
        attempt(other, 7, 900, 6_000);
        attempt(other, 8, 6_400, 6_400);
    }

    @Test
    void attemptThatWasDueBeforeTheFreezeMayBeginAfterIt() {
        attempt(frozen, 7, 900, THAW);
        assertThat(takenBack()).isZero();
        assertThat(turns.overlapping(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void attemptThatBecameDueDuringTheFreezeTakesATurnBack() {
        attempt(frozen, 7, FREEZE + 1, THAW);
        assertThat(takenBack()).isOne();
    }

    @Test
    void secondAttemptTakesATurnBack() {
        attempt(frozen, 7, 900, THAW);
        attempt(frozen, 7, 900, THAW + 100);
        assertThat(takenBack()).isOne();
    }

    @Test
    void attemptFromAStateThatWasOldAtTheFreezeTakesATurnBack() {
        attempt(frozen, 5, 0, THAW);
        assertThat(takenBack()).isOne();
    }

    private void attempt(Instance instance, long number, long dueAt, long begin) {
        turns.begin(instance, WORKER, number, dueAt, begin);
        turns.end(instance, WORKER, begin + 50);
    }

    private int takenBack() {
        turns.isolate(frozen, FREEZE);
        return turns.takenBack(Long.MAX_VALUE);
    }
}
