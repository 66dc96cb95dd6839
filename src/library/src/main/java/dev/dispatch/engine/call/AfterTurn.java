package dev.dispatch.engine.call;

import dev.dispatch.engine.model.value.OutboxRow;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Workers;
import java.util.Objects;

/** The implementation of {@link Workers#afterTurn}. It adds each change to the result of the turn. */
final class AfterTurn<S> extends DeferredChanges<S> {

    private final Turn turn;

    AfterTurn(KindWorkers<S> workers, Turn turn) {
        super(workers);
        this.turn = Objects.requireNonNull(turn, "The turn is null");
    }

    @Override
    void submit(OutboxRow row, Runnable plainCall) {
        reserveWorker(row);
        CurrentTurn.addFollowUp(turn, row);
    }
}
