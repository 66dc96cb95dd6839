package dev.dispatch.worker;

/**
 * Changes of workers that take effect when the caller's transaction commits, and never if it rolls back. Changes of one name take effect
 * in the order of the calls.
 *
 * <p>With {@code dispatch.store.type=application} and a transaction on that database, a change survives any crash, and takes effect some
 * milliseconds after the commit. Otherwise a callback makes it after the commit, and a crash in between loses it.
 *
 * <p>Without a transaction, a change is made at once; if earlier ones of its name still wait, it follows them.
 *
 * <p>A method throws an {@link IllegalArgumentException} if the name or state is invalid, and an {@link IllegalStateException} in a
 * read-only transaction. If the database fails, it throws Spring's {@code DataAccessException}, as any statement of the transaction does.
 */
public interface OnCommit<S> {

    /** Enlists a worker, unless the name is taken then. */
    void enlist(String name, S state);

    /** Enlists a worker, or replaces its state between two turns. */
    void put(String name, S state);

    /** Makes a turn due, unless there is no such worker or it is paused. */
    void run(String name);

    /** Removes a worker, if there is one of this name. */
    void terminate(String name);

    /** Sends a message. It waits while the mailbox is full, and becomes a dead letter if there is no worker and no initial state. */
    default void send(String name, WorkerMessage<S> message) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement send(); TestWorkers does");
    }
}
