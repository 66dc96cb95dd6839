package dev.dispatch.engine.turn;

import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.TurnResult;
import dev.dispatch.engine.shard.worker.TurnResults;
import java.util.ArrayList;
import java.util.List;

/** The results that a shard has not confirmed, in their order. Only the thread of the {@link TurnLoop} uses it. */
final class ResultBuffer {
    /** A result, with its {@link RunningTurn#messageRetryMillis}. */
    private record BufferedResult(TurnResult result, long retryMillis) {
        /**
         * If the wall clock steps back, the shard moves the retries that it knows. This one would keep its old time,
         * and block its mailbox for as long as the step.
         */
        TurnResult sentAt(long now) {
            long retryAt = now + retryMillis;
            boolean hasSteppedBack = retryMillis >= 0 && result.next().at() - retryAt > Poll.MIN_CLOCK_STEP_MILLIS;
            return hasSteppedBack ? result.retriedAt(retryAt) : result;
        }
    }

    private List<BufferedResult> unsent = new ArrayList<>();
    private List<BufferedResult> sent = new ArrayList<>();
    private long dueAt = Deadline.NEVER;

    void add(RunningTurn<?> turn) {
        unsent.add(new BufferedResult(turn.result(), turn.messageRetryMillis()));
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** When the next delivery is due. */
    long dueAt() {
        return dueAt;
    }

    void deliverBy(long time) {
        dueAt = Math.min(dueAt, time);
    }

    /** Packs the unsent results, and keeps them until they are {@linkplain #confirm confirmed}. */
    TurnResults send(long now) {
        List<BufferedResult> empty = sent;
        sent = unsent;
        unsent = empty;
        dueAt = Deadline.NEVER;
        return TurnResults.of(sent.stream().map(each -> each.sentAt(now)).toList());
    }

    void confirm() {
        sent.clear();
    }

    /**
     * Lets the next delivery repeat the sent results. They go first, because those of a pipeline count only in order.
     */
    void requeue() {
        unsent.addAll(0, sent);
        sent.clear();
    }
}
