package dev.dispatch.engine.store.sql.session;

import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Learns when a thread waits for the database: for a connection, a statement or a commit. The waiting thread calls it.
 */
public interface WaitListener {
    WaitListener NONE = new WaitListener() {};

    default void beginWait() {}

    default void endWait() {}

    /** Gets the connection that the thread uses, and then null before the thread closes that connection. */
    default void use(@Nullable Connection connection) {}
}
