package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.model.mailbox.StoredKeys;
import dev.dispatch.engine.sql.Database;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up idempotency keys for turns. The lookups that arrive during one query share the next query, so all turns need
 * one connection.
 */
public final class KeyLookups implements StoredKeys {

    /** For one query, so that a retry fits into the wait of a turn. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_KEYS = 500;

    /** Limits the prefetches that nobody awaits, such as during an outage. They wait until the next queries. */
    private static final int MAX_WAITING = 10_000;

    private static final long ABSENT = Long.MIN_VALUE;

    /** Only the lookup thread sets the outcome. */
    private static final class Lookup {
        final KeyTable.Id key;

        volatile @Nullable Long expiresAt;
        volatile @Nullable RuntimeException failure;

        Lookup(KeyTable.Id key) {
            this.key = key;
        }
    }

    private final Database database;
    private final Supplier<@Nullable String> outage;
    private final LookupThread thread;
    private final Set<Lookup> waiting = ConcurrentHashMap.newKeySet();

    /** Whether the lookup thread waits for a connection from the pool of the application. */
    private volatile boolean isBorrowing;

    public KeyLookups(Database database, Supplier<@Nullable String> outage) {
        this.database = database;
        this.outage = outage;
        this.thread = new LookupThread("worker-store-keys-", database.place);
    }

    @Override
    public boolean contains(String kind, String name, String key, long now) {
        return awaitExpiry(new Lookup(KeyTable.Id.of(kind, name, key))) > now;
    }

    @Override
    public LongPredicate prefetch(String kind, String name, String key) {
        Lookup lookup = new Lookup(KeyTable.Id.of(kind, name, key));
        if (waiting.size() < MAX_WAITING) {
            waiting.add(lookup);
        }
        return now -> {
            Long expiresAt = lookup.expiresAt;
            if (expiresAt != null) {
                return expiresAt > now;
            }
            return awaitExpiry(lookup.failure == null ? lookup : new Lookup(lookup.key)) > now;
        };
    }

    private long awaitExpiry(Lookup lookup) {
        if (outage.get() != null) {
            throw thread.away();
        }
        waiting.add(lookup);
        try {
            // A sender may hold the connection that this lookup waits for. Any other stall may end soon, and is worth
            // the wait: without an answer, a send returns before its worker exists
            return thread.call(() -> expiryOf(lookup), () -> isBorrowing && outage.get() != null);
        } finally {
            waiting.remove(lookup);
        }
    }

    private long expiryOf(Lookup lookup) {
        if (lookup.expiresAt == null && lookup.failure == null) {
            answer(Stream.concat(Stream.of(lookup), waiting.stream())
                    .distinct()
                    .limit(MAX_KEYS)
                    .toList());
        }
        if (lookup.failure != null) {
            throw lookup.failure;
        }
        return Objects.requireNonNull(lookup.expiresAt);
    }

    private void answer(List<Lookup> batch) {
        batch.forEach(waiting::remove);
        try {
            List<KeyTable.Id> keys = batch.stream().map(lookup -> lookup.key).toList();
            Map<KeyTable.Id, Long> expiries = database.retryOnce(() -> query(keys));
            batch.forEach(lookup -> lookup.expiresAt = expiries.getOrDefault(lookup.key, ABSENT));
        } catch (RuntimeException e) {
            batch.forEach(lookup -> lookup.failure = e);
        }
    }

    private Map<KeyTable.Id, Long> query(List<KeyTable.Id> keys) {
        isBorrowing = database.borrowsConnections();
        return database.query(jdbc -> {
            isBorrowing = false;
            return KeyTable.findExpiries(database, jdbc, keys);
        });
    }

    public void close() {
        thread.close();
    }
}
