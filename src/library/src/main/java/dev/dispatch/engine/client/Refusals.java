package dev.dispatch.engine.client;

import dev.dispatch.engine.store.outbox.writer.CallerContext;
import dev.dispatch.engine.store.outbox.writer.CurrentTransaction;
import dev.dispatch.engine.turn.CurrentTurn;

/** Words the refusals of {@link CallerRules}. Each names its cause, and a remedy that works where the caller is. */
record Refusals(String kind) {

    private static final String OUTSIDE = "call it before or after the transaction";

    private static final String STORED_EVENT = "store an event in the transaction, and call the plain operation from an"
            + " @Async listener. See \"A database for each tenant\" in the manual";

    /** For a cell of the table. */
    IllegalStateException in(CallerContext context, Operation operation) {
        String place = context == CallerContext.MAYBE_REACTIVE
                ? "without a transaction"
                : "in the transaction " + CurrentTransaction.name();
        boolean isInTurn = CurrentTurn.isPresent();
        if (operation == Operation.ON_COMMIT) {
            return refuse(
                    operation,
                    place,
                    causeForOnCommit(context),
                    isInTurn ? "use afterTurn(turn)" : remedyForOnCommit(context));
        }
        if (operation == Operation.ERASE || operation == Operation.ERASE_ALL) {
            return refuse(operation, place, "a rollback cannot undo it", OUTSIDE);
        }
        String cause =
                operation.isCall() ? "the worker could wait for its locks" : "the change would stay after a rollback";
        if (context != CallerContext.WRITING && !isInTurn) {
            return refuse(operation, place, cause, OUTSIDE);
        }
        String deferred = operation.deferredBy(isInTurn ? Operation.AFTER_TURN : Operation.ON_COMMIT);
        return refuse(operation, place, cause, "use %s. If the change must stay, %s".formatted(deferred, OUTSIDE));
    }

    private static String causeForOnCommit(CallerContext context) {
        return switch (context) {
            case MAYBE_REACTIVE -> "the application has reactive transactions, which Dispatch cannot see";
            case READ_ONLY -> "that transaction is read-only";
            default -> "that transaction cannot write to the outbox of the store, so a crash could lose the change";
        };
    }

    private static String remedyForOnCommit(CallerContext context) {
        return switch (context) {
            case MAYBE_REACTIVE -> "call the plain operation after the commit";
            case READ_ONLY -> "remove readOnly, or call the plain operation after the transaction";
            default -> "use a JDBC or JPA transaction on the DataSource of the store, or " + STORED_EVENT;
        };
    }

    IllegalStateException inTurn(Operation operation) {
        return operation.isCall()
                ? refuse(operation, "in a turn", "two workers could wait for each other", "use afterTurn(turn).send")
                : refuse(
                        operation,
                        "in a turn",
                        "a retry of the turn would repeat the message",
                        "use afterTurn(turn).send. Outside of a transaction, an idempotency key is enough");
    }

    IllegalStateException ofWriteLock(Operation operation) {
        return refuse(
                operation,
                "here",
                "a transaction of this thread holds the write lock of SQLite, which the store needs",
                OUTSIDE);
    }

    IllegalStateException ofOnlyConnection(Operation operation, CallerContext context) {
        return refuse(
                operation,
                "here",
                "this thread holds the only connection of the pool, which the store needs",
                context.isAfterCommit()
                        ? "make the listener @Async"
                        : "call it outside of transactions, and with JPA set spring.jpa.open-in-view=false");
    }

    private IllegalStateException refuse(Operation operation, String place, String cause, String remedy) {
        return new IllegalStateException(
                "%s of %s is not allowed %s, because %s; %s".formatted(operation.method, kind, place, cause, remedy));
    }
}
