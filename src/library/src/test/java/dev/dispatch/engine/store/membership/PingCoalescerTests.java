package dev.dispatch.engine.store.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class PingCoalescerTests {
    private final List<CompletableFuture<Boolean>> sent = new ArrayList<>();
    private final PingCoalescer rounds = new PingCoalescer(() -> {
        CompletableFuture<Boolean> round = new CompletableFuture<>();
        sent.add(round);
        return round;
    });

    @Test
    void callersDuringARoundShareTheNextOne() {
        CompletionStage<Boolean> first = rounds.ping();
        List<CompletionStage<Boolean>> later = List.of(rounds.ping(), rounds.ping());
        sent.get(0).complete(true);
        assertThat(first).isCompletedWithValue(true);
        assertThat(later).allSatisfy(each -> assertThat(each).isNotDone());

        sent.get(1).complete(true);
        assertThat(later).allSatisfy(each -> assertThat(each).isCompletedWithValue(true));
        assertThat(sent).hasSize(2);
    }

    @Test
    void failedRoundFailsThoseThatWaitButNoLaterCaller() {
        List<CompletionStage<Boolean>> callers = List.of(rounds.ping(), rounds.ping());
        sent.get(0).complete(false);
        assertThat(callers).allSatisfy(each -> assertThat(each).isCompletedWithValue(false));

        CompletionStage<Boolean> later = rounds.ping();
        sent.get(1).complete(true);
        assertThat(later).isCompletedWithValue(true);
    }
}
