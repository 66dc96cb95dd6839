package dev.dispatch.engine.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UpdateLocksTests {
    private final UpdateLocks queues = new UpdateLocks();

    @Test
    void callThatWaitsForAnotherOfTheSameNameEnds() {
        String result = queues.withLock(
                "Ada",
                () -> CompletableFuture.supplyAsync(
                                () -> queues.withLock("Ada", () -> "done"),
                                Thread.ofPlatform().daemon()::start)
                        .join());

        assertThat(result).isEqualTo("done");
    }
}
