package dev.dispatch.bench;

import java.util.Locale;

/** A system of {@code bench/run workers}: Dispatch with its defaults, or another product. */
enum Peer {
    DISPATCH(Peer.DURABLE),
    DB_SCHEDULER(Peer.DURABLE),
    DBOS(Peer.DURABLE + "; no failover");

    private static final String DURABLE = "stores each call; may repeat one turn";

    private final String guarantee;

    Peer(String guarantee) {
        this.guarantee = guarantee;
    }

    static Peer named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    boolean isDispatch() {
        return this == DISPATCH;
    }

    /** What a worker keeps when all instances crash. */
    String guarantee(boolean hasStore) {
        return hasStore ? guarantee : "stores nothing; has backups in memory";
    }

    /** The name on the command line and in the results. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
