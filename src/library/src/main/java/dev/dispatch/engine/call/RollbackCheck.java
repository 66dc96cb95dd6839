package dev.dispatch.engine.call;

import dev.dispatch.engine.store.outbox.writer.CurrentTransaction;
import dev.dispatch.engine.turn.CurrentTurn;

/** Refuses a change that would stay although the transaction or the turn around it fails. */
record RollbackCheck(String kind) {

    /** {@code deferred} is the method of {@code OnCommit} that the caller should use instead. */
    void requireNoTransaction(String method, String deferred) {
        if (CurrentTransaction.mayRollBack()) {
            throw new IllegalStateException(
                    "%s of %s is not allowed in the transaction %s, because the change would stay after a rollback; use %s.%s. If the change must stay, make it before or after the transaction"
                            .formatted(
                                    method,
                                    kind,
                                    CurrentTransaction.name(),
                                    CurrentTurn.isPresent() ? "afterTurn(turn)" : "onCommit()",
                                    deferred));
        }
    }

    void requireNoTransaction(String method) {
        requireNoTransaction(method, method);
    }

    void checkErase() {
        if (CurrentTransaction.mayRollBack()) {
            throw new IllegalStateException(
                    "erase of %s is not allowed in the transaction %s, because a rollback cannot undo it; erase before or after the transaction"
                            .formatted(kind, CurrentTransaction.name()));
        }
    }

    /** A key makes the message safe in a turn, because the receiver drops the copy that a retry sends. */
    void checkSend(boolean hasKey) {
        requireNoTransaction("send");
        if (!hasKey && CurrentTurn.isPresent()) {
            throw new IllegalStateException(
                    "send of %s is not allowed in a turn, because a retry of the turn would repeat the message; use afterTurn(turn).send, or give the message an idempotency key"
                            .formatted(kind));
        }
    }
}
