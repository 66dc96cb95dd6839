package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.shard.mailbox.StoredKeys;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.store.sql.Database;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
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

    /** Only the lookup thread sets the outcome. */
    private static final class Lookup {
        final KeyTable.Id key;

        /** Null until the store has answered. */
        volatile @Nullable Map<KeyTable.Id, UsedKey> answer;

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
    public Optional<UsedKey> find(String kind, String name, String key, long now) {
        return await(new Lookup(KeyTable.Id.of(kind, name, key)), now);
    }

    @Override
    public LongFunction<Optional<UsedKey>> prefetch(String kind, String name, String key) {
        Lookup lookup = new Lookup(KeyTable.Id.of(kind, name, key));
        if (waiting.size() < MAX_WAITING) {
            waiting.add(lookup);
        }
        return now -> await(lookup.failure == null ? lookup : new Lookup(lookup.key), now);
    }

    private Optional<UsedKey> await(Lookup lookup, long now) {
        Map<KeyTable.Id, UsedKey> answer = Objects.requireNonNullElseGet(lookup.answer, () -> awaitAnswer(lookup));
        return Optional.ofNullable(answer.get(lookup.key)).filter(used -> used.expiresAt() > now);
    }

    private Map<KeyTable.Id, UsedKey> awaitAnswer(Lookup lookup) {
        if (outage.get() != null) {
            throw thread.away();
        }
        waiting.add(lookup);
        try {
            // A sender may hold the connection that this lookup waits for. Any other stall may end soon, and is worth
            // the wait: without an answer, a send returns before its worker exists
            return thread.call(() -> answerTo(lookup), () -> isBorrowing && outage.get() != null);
        } finally {
            waiting.remove(lookup);
        }
    }

    private Map<KeyTable.Id, UsedKey> answerTo(Lookup lookup) {
        if (lookup.answer == null && lookup.failure == null) {
            answer(Stream.concat(Stream.of(lookup), waiting.stream())
                    .distinct()
                    .limit(MAX_KEYS)
                    .toList());
        }
        if (lookup.failure != null) {
            throw lookup.failure;
        }
        return Objects.requireNonNull(lookup.answer);
    }

    private void answer(List<Lookup> batch) {
        batch.forEach(waiting::remove);
        try {
            List<KeyTable.Id> keys = batch.stream().map(lookup -> lookup.key).toList();
            Map<KeyTable.Id, UsedKey> found = database.retryOnce(() -> query(keys));
            batch.forEach(lookup -> lookup.answer = found);
        } catch (RuntimeException e) {
            batch.forEach(lookup -> lookup.failure = e);
        }
    }

    private Map<KeyTable.Id, UsedKey> query(List<KeyTable.Id> keys) {
        isBorrowing = database.borrowsConnections();
        return database.query(jdbc -> {
            isBorrowing = false;
            return KeyTable.find(database, jdbc, keys);
        });
    }

    public void close() {
        thread.close();
    }
}
