package dev.dispatch.grid.sql;

import java.time.Duration;

/**
 * How long the store and a database server wait for each other.
 *
 * @param duration applies to connections that have no timeout of their own; zero leaves all connections as they are
 * @param isStrict whether the duration also replaces a longer timeout that a connection has
 */
record NetworkTimeout(Duration duration, boolean isStrict) {
    static final NetworkTimeout NONE = new NetworkTimeout(Duration.ZERO, false);

    boolean replaces(int connectionMillis) {
        return !duration.isZero() && (connectionMillis == 0 || (isStrict && connectionMillis > duration.toMillis()));
    }
}
