package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.tables.FencedTable.Outcome;
import dev.dispatch.engine.store.tables.FencedTable.StaleEpoch;
import dev.dispatch.engine.store.tables.FencedTable.StaleVersion;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Makes PostgreSQL fail a stale save by itself. So the commit can travel with the statements, and a save takes one
 * round trip.
 */
final class Fence {
    static final String STALE_VERSION = "Dispatch refuses a save with a stale version";
    static final String STALE_EPOCH = "Dispatch refuses a save with a stale epoch";

    private static final String UNDEFINED_OBJECT = "42704";

    private Fence() {}

    /**
     * Returns a SELECT that fails unless the number is as expected. Plain SQL cannot raise an error, so it reads an
     * unknown setting named after the reason.
     */
    static String select(String number, String expected, String reason) {
        return "SELECT CASE WHEN %1$s = %2$s THEN %1$s ELSE current_setting('%3$s')::int8 END"
                .formatted(number, expected, reason);
    }

    /** Empty if the failure has another cause. */
    static Optional<Outcome> outcomeOf(StoreException failure) {
        String message =
                failure.getCause() instanceof SQLException cause && UNDEFINED_OBJECT.equals(cause.getSQLState())
                        ? String.valueOf(cause.getMessage())
                        : "";
        if (message.contains(STALE_EPOCH)) {
            return Optional.of(new StaleEpoch());
        }
        return message.contains(STALE_VERSION) ? Optional.of(new StaleVersion()) : Optional.empty();
    }
}
