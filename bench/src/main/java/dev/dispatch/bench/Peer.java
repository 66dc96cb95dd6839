package dev.dispatch.bench;

import java.util.Locale;

/** A system of {@code bench/run workers}: Dispatch with certain settings, or another product. */
enum Peer {
    DISPATCH("stores each call while the store answers; may repeat recent turns", ""),
    AWAIT_STORE(
            "stores each call while the store answers; may repeat one turn",
            "-Ddispatch.workers.devices.await-store=true"),
    STORED(Peer.DURABLE, AWAIT_STORE.jvmOptions + " -Ddispatch.store.acknowledge=stored"),
    DB_SCHEDULER(Peer.DURABLE, ""),
    DBOS(Peer.DURABLE + "; no failover", "");

    private static final String DURABLE = "stores each call; may repeat one turn";

    private final String guarantee;
    private final String jvmOptions;

    Peer(String guarantee, String jvmOptions) {
        this.guarantee = guarantee;
        this.jvmOptions = jvmOptions;
    }

    static Peer named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    boolean isDispatch() {
        return switch (this) {
            case DISPATCH, AWAIT_STORE, STORED -> true;
            case DB_SCHEDULER, DBOS -> false;
        };
    }

    /** What a worker keeps when all instances crash. */
    String guarantee(boolean hasStore) {
        return hasStore ? guarantee : "stores nothing; has backups in memory";
    }

    String jvmOptions() {
        return jvmOptions;
    }

    /** The name on the command line and in the results. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
