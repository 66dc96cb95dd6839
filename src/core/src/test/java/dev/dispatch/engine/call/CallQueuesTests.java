package dev.dispatch.engine.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallQueuesTests {
    private final CallQueues queues = new CallQueues();

    @Test
    void callThatWaitsForAnotherOfTheSameNameEnds() {
        String result = queues.inOrder(
                "Ada",
                () -> CompletableFuture.supplyAsync(() -> queues.inOrder("Ada", () -> "done"))
                        .join());

        assertThat(result).isEqualTo("done");
    }
}
