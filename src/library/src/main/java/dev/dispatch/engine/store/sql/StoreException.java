package dev.dispatch.engine.store.sql;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The store failed. The message says in one line why, and what to do about it. */
public class StoreException extends RuntimeException {
    private final boolean permanent;

    public StoreException(String message, boolean permanent) {
        this(message, permanent, null);
    }

    public StoreException(String message, boolean permanent, @Nullable SQLException cause) {
        super(message, cause);
        this.permanent = permanent;
    }

    /** Whether the same attempt will fail until somebody mends the store. A start is refused then. */
    public boolean isPermanent() {
        return permanent;
    }
}
