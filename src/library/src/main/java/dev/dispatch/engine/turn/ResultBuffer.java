package dev.dispatch.engine.turn;

import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.TurnResult;
import dev.dispatch.engine.model.value.TurnResults;
import java.util.ArrayList;
import java.util.List;

/** The results of attempts that a roster has not confirmed yet, in their order. Not thread-safe. */
final class ResultBuffer {
    /** A result, with its {@link RunningTurn#messageRetryMillis}. */
    private record Item(TurnResult result, long retryMillis) {
        /**
         * If the wall clock steps back, the roster moves the retries that it knows. This one would keep its old time,
         * and block its mailbox for as long as the step.
         */
        TurnResult sentAt(long now) {
            long retryAt = now + retryMillis;
            boolean hasSteppedBack = retryMillis >= 0 && result.next().at() - retryAt > Exchange.MIN_CLOCK_STEP_MILLIS;
            return hasSteppedBack ? result.retriedAt(retryAt) : result;
        }
    }

    private List<Item> unsent = new ArrayList<>();
    private List<Item> sent = new ArrayList<>();

    void add(RunningTurn<?> turn) {
        unsent.add(new Item(turn.result(), turn.messageRetryMillis()));
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** Packs the unsent results for an exchange. {@link #confirm} or {@link #resend} must follow. */
    TurnResults send(long now) {
        List<Item> empty = sent;
        sent = unsent;
        unsent = empty;
        return TurnResults.of(sent.stream().map(item -> item.sentAt(now)).toList());
    }

    void confirm() {
        sent.clear();
    }

    /** Makes the sent results part of the next exchange. */
    void resend() {
        unsent.addAll(0, sent); // the results of a pipeline count only in their order
        sent.clear();
    }
}
