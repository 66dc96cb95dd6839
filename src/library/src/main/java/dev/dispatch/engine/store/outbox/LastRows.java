package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.value.OutboxRow;

/**
 * The ids of the rows of a worker that affect its earlier rows; 0 if there is none.
 *
 * @param holding of the last row other than SEND
 * @param terminate of the last TERMINATE
 */
record LastRows(long holding, long terminate) {

    static final LastRows NONE = new LastRows(0, 0);

    static LastRows of(long id, String operation) {
        return new LastRows(
                operation.equals(OutboxRow.Operation.SEND.name()) ? 0 : id,
                operation.equals(OutboxRow.Operation.TERMINATE.name()) ? id : 0);
    }

    LastRows merge(LastRows other) {
        return new LastRows(Math.max(holding, other.holding), Math.max(terminate, other.terminate));
    }
}
