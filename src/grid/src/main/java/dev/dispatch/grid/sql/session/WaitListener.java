package dev.dispatch.grid.sql.session;

/**
 * Learns when a thread waits for the database: for a connection, a statement or a commit. The waiting thread calls it.
 */
public interface WaitListener {
    WaitListener NONE = new WaitListener() {};

    default void beginWait() {}

    default void endWait() {}
}
