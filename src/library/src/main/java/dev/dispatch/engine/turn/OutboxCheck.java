package dev.dispatch.engine.turn;

import dev.dispatch.engine.shard.worker.Cutoff;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds out whether a {@link Cutoff} must wait, because the outbox has rows from before its deadline. Thread-safe. */
final class OutboxCheck {
    private static final long MIN_DELAY_MILLIS = 10;
    private static final long MAX_DELAY_MILLIS = 1_000;

    private final TurnStore store;
    private final long deadline;
    private final boolean awaitsStore;
    private final CompletableFuture<Long> oldestRowAt;

    private OutboxCheck(WorkerKind<?> kind, WorkerSnapshot worker, TurnStore store) {
        this.store = store;
        this.deadline = worker.nextTurnAt();
        this.awaitsStore = kind.settings().awaitStore();
        this.oldestRowAt = store.isAnswering()
                ? store.oldestRowAt(worker.name())
                : CompletableFuture.failedFuture(new IllegalStateException("The store is away"));
    }

    /** Begins the check for a worker that was just handed out. Returns null if its attempt needs none. */
    static @Nullable OutboxCheck begin(WorkerKind<?> kind, WorkerSnapshot worker, TurnStore store) {
        // A worker that repeats its turn with turn.next has no deadline to miss, so it is spared a lookup for each turn
        boolean mayHaveDeadline = kind.receives() || Cutoff.isAtItsTime(worker);
        return store.exists() && mayHaveDeadline && !worker.entry().isReceiving() && Cutoff.isNextTurnOf(worker)
                ? new OutboxCheck(kind, worker, store)
                : null;
    }

    /** Whether the store has answered, or is not worth waiting for. */
    boolean isOver() {
        if (!oldestRowAt.isDone() && !store.isAnswering()) {
            oldestRowAt.cancel(false);
        }
        return oldestRowAt.isDone();
    }

    /** The check must be over. Without an answer, only a kind that has opted out of {@code await-store} goes on. */
    boolean mustWait() {
        return oldestRowAt.isCompletedExceptionally() ? awaitsStore : oldestRowAt.join() <= deadline;
    }

    /** Backs off, because most rows are about to be deleted. A message that arrives ends the delay. */
    long retryAt(long now) {
        return now + Math.clamp(now - deadline, MIN_DELAY_MILLIS, MAX_DELAY_MILLIS);
    }
}
