package dev.dispatch.engine.shard;

import dev.dispatch.engine.shard.history.FailureGroup;
import dev.dispatch.engine.shard.history.History;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerEntry.Failure;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tells operators whether a worker is failing, and why. A worker is failing if the last attempt of its turn has failed,
 * or that of the first message in its mailbox. If both have, the turn gives the cause.
 *
 * <p>The entry of a worker has only the failure of its turn, because messages have a backoff of their own.
 */
public final class PresentFailure {
    private PresentFailure() {}

    /** How many attempts in a row have failed; 0 if the worker is not failing. Allocates nothing. */
    static int attempts(EntryColumns workers, int slot) {
        WorkerEntry entry = workers.entryIfUnpacked(slot);
        if (entry != null && entry.isFailing()) {
            return entry.failedAttempts();
        }
        Envelope first = workers.firstMessage(slot);
        return first == null ? 0 : first.attempts();
    }

    /** Null if the worker is not failing. */
    static @Nullable Failure of(EntryColumns workers, int slot) {
        if (attempts(workers, slot) == 0) {
            return null;
        }
        WorkerEntry entry = workers.entry(slot);
        return entry.isFailing() ? entry.failure() : ofMessage(entry, workers.firstMessage(slot));
    }

    /** Whether the worker is failing, and is in the {@link FailureGroup} with this cause. The cause 0 is any. */
    static boolean hasCause(EntryColumns workers, int slot, long cause) {
        if (cause == 0) {
            return attempts(workers, slot) > 0;
        }
        Failure failure = of(workers, slot);
        return failure != null && FailureGroup.includes(cause, failure.cause());
    }

    /** A living worker as a lookup or a query answers it. */
    static WorkerSnapshot describe(EntryColumns workers, int slot) {
        WorkerSnapshot worker = workers.asStored(slot);
        Failure failure = ofMessage(worker.entry(), workers.firstMessage(slot));
        return failure == null ? worker : worker.withMessageFailure(failure.message());
    }

    /** What a {@code Status} shows for the answer of {@link #describe}; null if the worker is not failing. */
    public static @Nullable String text(WorkerSnapshot worker) {
        WorkerEntry entry = worker.entry();
        return entry.isFailing() ? Objects.requireNonNull(entry.failure()).message() : worker.messageFailure();
    }

    /** The failure of the first message of a worker; null if there is none. */
    public static @Nullable Failure ofMessage(WorkerEntry entry, @Nullable Envelope first) {
        if (first == null || first.attempts() == 0) {
            return null;
        }
        String prefix = first.message().type() + ": ";
        long lastAt = History.lines(entry.history())
                .filter(line -> line.outcome() == History.Outcome.FAILED && line.dueAt() == History.NO_DUE_TIME)
                .mapToLong(line -> line.at() + line.tookMillis())
                .findFirst()
                .orElse(0);
        // A mailbox keeps no stack trace, so the types of the message and of the exception stand for the place
        int place = (prefix + first.failure().split(":", 2)[0]).hashCode();
        return new Failure(
                first.attempts(),
                History.NO_DUE_TIME,
                first.failingSince(),
                Math.max(lastAt, first.failingSince()),
                prefix + first.failure(),
                FailureGroup.cause(place, first.failure(), first.name()));
    }
}
