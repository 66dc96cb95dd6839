package dev.dispatch.engine.store.membership;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Pings members in rounds, one round at a time. All callers that come during a round share the next one. Thread-safe, and never blocks. */
final class PingCoalescer {
    private final Supplier<CompletionStage<Boolean>> round;

    /** For the callers that came after the running round was sent. */
    private @Nullable CompletableFuture<Boolean> next;

    private boolean isRunning;

    /** {@code round} sends the pings. Its stage must not fail. */
    PingCoalescer(Supplier<CompletionStage<Boolean>> round) {
        this.round = round;
    }

    /** Completes with true only if a round that was sent after this call does. */
    CompletionStage<Boolean> ping() {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        synchronized (this) {
            if (isRunning) {
                next = Objects.requireNonNullElse(next, result);
                return next.minimalCompletionStage();
            }
            isRunning = true;
        }
        send(result);
        return result;
    }

    private void send(CompletableFuture<Boolean> result) {
        round.get().thenAccept(isConfirmed -> {
            CompletableFuture<Boolean> waiting;
            synchronized (this) {
                waiting = next;
                next = null;
                isRunning = waiting != null && isConfirmed;
            }
            result.complete(isConfirmed);
            if (waiting != null && isConfirmed) {
                send(waiting);
            } else if (waiting != null) {
                waiting.complete(false); // so that no caller waits for two timeouts
            }
        });
    }
}
