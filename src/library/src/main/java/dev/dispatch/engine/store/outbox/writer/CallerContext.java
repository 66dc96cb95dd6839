package dev.dispatch.engine.store.outbox.writer;

/** Where the caller of an operation is, as to the transactions of Spring. */
public enum CallerContext {
    /** No transaction is active. One may be suspended, and the thread may hold a connection. */
    NO_TRANSACTION,

    /** The thread has no transaction, but the application has reactive ones, which no thread knows of. */
    MAYBE_REACTIVE,

    READ_ONLY,

    /** A transaction that may still roll back. It can write to the outbox, or there is no lasting store. */
    WRITING,

    /** A writing transaction that cannot write to the outbox of a lasting store. */
    WRITING_ELSEWHERE,

    /** The writing transaction that Spring wraps around a test. */
    TEST,

    /**
     * The transaction has ended, but Spring still reports it as active: in {@code afterCommit()}, in a post-commit
     * listener of Hibernate, and in a method that joins the ended transaction. A new transaction in a listener looks
     * the same if its manager is no bean.
     */
    ENDED,

    /** A listener of a transaction that has committed or rolled back. */
    LISTENER;

    /** Whether the caller can no longer roll back, so that a refusal would lose its change. */
    public boolean isAfterCommit() {
        return this == ENDED || this == LISTENER;
    }
}
