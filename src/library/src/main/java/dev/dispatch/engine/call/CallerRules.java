package dev.dispatch.engine.call;

import dev.dispatch.engine.store.outbox.writer.CallerContext;
import dev.dispatch.engine.store.outbox.writer.CurrentTransaction;
import dev.dispatch.engine.store.outbox.writer.OutboxWriter;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.engine.turn.pool.CallerLimit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides what an operation may do where its caller is: in a transaction, after one, or in a turn. Each method of
 * {@code Workers} and {@code OnCommit} runs inside {@link #apply}. The page <em>Transactions</em> of the manual shows
 * the same table as {@link #verdict}. Thread-safe.
 */
final class CallerRules {

    /** A cell of the table. A refusal is an exception instead. */
    private enum Verdict {
        /** The operation runs now. If it needs a connection that its caller holds, it must be admitted first. */
        RUN,
        /** The change follows the commit of the transaction or of the turn. */
        DEFER
    }

    /**
     * What an operation that is not refused must know of its caller.
     *
     * @param outbox null unless the change is deferred, and the transaction can write to the outbox
     * @param admission counts the caller among those that hold a connection while they wait
     */
    record Caller(
            CallerContext context, boolean defers, @Nullable OutboxWriter outbox, CallerLimit.Wait admission) {}

    /** For the operations whose row has one verdict, and that wait for no connection. */
    private static final Caller ANYWHERE = new Caller(CallerContext.NO_TRANSACTION, false, null, CallerLimit.Wait.NONE);

    private static final ScopedValue<Caller> CALLER = ScopedValue.newInstance();

    private final KindConnection<?> rosters;
    private final String kind;

    CallerRules(KindConnection<?> rosters) {
        this.rosters = rosters;
        this.kind = rosters.kind().name();
    }

    /**
     * Whether the running operation must not be refused by an outage of the store, because its caller has committed.
     */
    static boolean isAfterCommit() {
        return CALLER.orElse(ANYWHERE).context().isAfterCommit();
    }

    /**
     * Runs an operation, unless the table refuses it. A refusal changes nothing.
     *
     * @throws IllegalStateException if the operation is not allowed where its caller is
     * @throws dev.dispatch.worker.WorkersUnavailableException if waiting callers hold all connections of a pool
     */
    <T extends @Nullable Object> T apply(Operation operation, Function<Caller, T> body) {
        if (operation == Operation.READ || operation == Operation.AFTER_TURN) {
            return body.apply(ANYWHERE); // a look at the caller can take longer than these operations
        }
        KindConnection.Setup setup = rosters.setup();
        CallerContext context = CurrentTransaction.context();
        boolean mayUseOutbox = context == CallerContext.WRITING
                || (operation == Operation.ON_COMMIT
                        && (context == CallerContext.TEST || context == CallerContext.ENDED));
        OutboxWriter outbox =
                mayUseOutbox && setup.outbox() != null && setup.outbox().isInTransaction() ? setup.outbox() : null;
        if (context == CallerContext.WRITING && outbox == null && setup.hasLastingStore()) {
            context = CallerContext.WRITING_ELSEWHERE;
        } else if (context == CallerContext.NO_TRANSACTION && setup.hasReactiveTransactions()) {
            context = CallerContext.MAYBE_REACTIVE;
        }
        if (verdict(operation, context) == Verdict.DEFER) {
            return body.apply(new Caller(context, true, outbox, CallerLimit.Wait.NONE));
        }
        try (CallerLimit.Wait admission = admit(operation, context, setup)) {
            Caller caller = new Caller(context, false, null, admission);
            return ScopedValue.where(CALLER, caller).call(() -> body.apply(caller));
        }
    }

    /** Like {@link #apply}, for an operation without a result. */
    void run(Operation operation, Consumer<Caller> body) {
        var _ = apply(operation, caller -> {
            body.accept(caller);
            return caller;
        });
    }

    /** The table. */
    private Verdict verdict(Operation operation, CallerContext context) {
        if (CurrentTurn.isPresent()) {
            checkInTurn(operation);
        }
        return switch (operation) {
            case READ, FIND_ENDED -> Verdict.RUN;
            case ENLIST, PUT, UPDATE, SEND, SEND_WITH_KEY, RUN, PAUSE, RESUME, TERMINATE, TERMINATE_ALL, ERASE ->
                switch (context) {
                    case NO_TRANSACTION, MAYBE_REACTIVE, READ_ONLY, TEST, ENDED, LISTENER -> Verdict.RUN;
                    case WRITING, WRITING_ELSEWHERE ->
                        throw inTransaction(
                                operation, "the change would stay after a rollback", remedy(operation, context));
                };
            case CALL, CALL_WITH_KEY ->
                switch (context) {
                    case NO_TRANSACTION, MAYBE_REACTIVE, READ_ONLY, ENDED, LISTENER -> Verdict.RUN;
                    case WRITING, WRITING_ELSEWHERE, TEST ->
                        throw inTransaction(
                                operation, "the worker could wait for its locks", remedy(operation, context));
                };
            case ON_COMMIT ->
                switch (context) {
                    case NO_TRANSACTION, LISTENER -> Verdict.RUN;
                    case WRITING, TEST, ENDED -> Verdict.DEFER;
                    case MAYBE_REACTIVE ->
                        throw refusal(
                                operation,
                                "without a transaction",
                                "it cannot follow a reactive one",
                                orAfterTurn("call the plain operation after the commit"));
                    case READ_ONLY ->
                        throw inTransaction(
                                operation,
                                "that transaction is read-only",
                                orAfterTurn("let it write, or call the plain operation after it"));
                    case WRITING_ELSEWHERE ->
                        throw inTransaction(
                                operation,
                                "that transaction cannot write to the outbox of the store, so a crash could lose the change",
                                orAfterTurn(
                                        shareDatabase()
                                                + ". Or store an event in the transaction, and let its listener call the plain operation"));
                };
            case AFTER_TURN -> Verdict.DEFER;
        };
    }

    /** A key makes a message safe in a turn, because the receiver drops the copy that a retry sends. */
    private void checkInTurn(Operation operation) {
        if (operation.isCall()) {
            throw refusal(operation, "in a turn", "two workers could wait for each other", "use afterTurn(turn).send");
        }
        if (operation == Operation.SEND) {
            throw refusal(
                    operation,
                    "in a turn",
                    "a retry of the turn would repeat the message",
                    "use afterTurn(turn).send, or give the message an idempotency key and send it outside of a transaction");
        }
    }

    /**
     * Refuses an operation whose own thread keeps the store from answering, and else waits until the pool has a
     * connection for the store.
     */
    private CallerLimit.Wait admit(Operation operation, CallerContext context, KindConnection.Setup setup) {
        boolean awaitsSave = operation == Operation.ERASE
                || (operation != Operation.FIND_ENDED && setup.awaitsSaves() && !context.isAfterCommit());
        boolean needsStore = awaitsSave || operation == Operation.FIND_ENDED;
        OutboxWriter outbox = setup.outbox();
        if (awaitsSave && outbox != null && outbox.isLockedByThisThread()) {
            throw refusal(
                    operation,
                    "here",
                    "a transaction of this thread holds the write lock of SQLite, which the store needs",
                    "call it before or after that transaction");
        }
        if (needsStore && outbox != null && setup.callers().holdsOnlyConnectionOfStore() && outbox.isRoutedToStore()) {
            throw refusal(
                    operation,
                    "here",
                    "this thread holds the only connection of the pool, which the store needs",
                    "call it outside of transactions, and with JPA set spring.jpa.open-in-view=false");
        }
        // A turn never waits for a busy worker
        boolean awaitsWorker = operation.isCall()
                || ((operation == Operation.UPDATE || operation == Operation.PUT) && !CurrentTurn.isPresent());
        return setup.callers()
                .admit(awaitsWorker, needsStore || operation == Operation.CALL_WITH_KEY, operation.isCall());
    }

    /** What to do instead of a plain operation in a writing transaction. */
    private String remedy(Operation operation, CallerContext context) {
        String outside = "call it before or after the transaction";
        if (operation == Operation.ERASE || context == CallerContext.TEST) {
            return outside;
        }
        if (CurrentTurn.isPresent()) {
            return "use " + operation.deferredBy(Operation.AFTER_TURN);
        }
        String deferred = "use " + operation.deferredBy(Operation.ON_COMMIT);
        return context == CallerContext.WRITING
                ? deferred + ". If the change must stay, " + outside
                : "%s. Or %s, and %s".formatted(outside, shareDatabase(), deferred);
    }

    private String shareDatabase() {
        return rosters.setup().outbox() == null
                ? "keep the workers in the database of the transaction: set dispatch.store.type=application, without dispatch.store.url"
                : "keep the workers in the database of the transaction: name its DataSource in dispatch.store.data-source, and use no JTA";
    }

    private static String orAfterTurn(String remedy) {
        return CurrentTurn.isPresent() ? "use afterTurn(turn)" : remedy;
    }

    private IllegalStateException inTransaction(Operation operation, String reason, String remedy) {
        return refusal(operation, "in the transaction " + CurrentTransaction.name(), reason, remedy);
    }

    private IllegalStateException refusal(Operation operation, String place, String reason, String remedy) {
        return new IllegalStateException(
                "%s of %s is not allowed %s, because %s; %s".formatted(operation.method, kind, place, reason, remedy));
    }
}
