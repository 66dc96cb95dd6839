package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.mailbox.UsedKey;
import dev.dispatch.engine.model.roster.OutboxReceipt;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Upsert;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.PendingRow;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The rows of {@code dispatch_keys}. A row is found by a digest of the name and the key. So keys compare exactly in
 * each database, and a long key fits into an index of MySQL.
 *
 * <p>A week of idempotency keys would fill the heap, so a roster keeps a key only until this table has it.
 */
public final class KeyTable {

    static final Upsert UPSERT = new Upsert("dispatch_keys", "digest, kind, name, idempotency_key, expires_at", 2);

    /** The primary key. */
    record Id(String digest, String kind) {

        static Id of(String kind, String name, String key) {
            byte[] text = (name + '\0' + EscapedText.escape(key)).getBytes(StandardCharsets.UTF_8);
            try {
                byte[] digest = MessageDigest.getInstance("SHA-256").digest(text);
                return new Id(Base64.getUrlEncoder().withoutPadding().encodeToString(digest), kind);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private KeyTable() {}

    static @Nullable Object[] write(String kind, UsedKey key) {
        return new @Nullable Object[] {
            Id.of(kind, key.name(), key.key()).digest(),
            kind,
            key.name(),
            EscapedText.escape(key.key()),
            key.expiresAt()
        };
    }

    public static OutboxRelay.KeyReader readerForRelay(Database database) {
        return (rows, now) -> {
            Map<OutboxReceipt, Id> ids = new HashMap<>();
            for (PendingRow row : rows) {
                Message message = Objects.requireNonNull(row.message());
                ids.put(
                        row.receipt(),
                        Id.of(row.roster().kind(), message.name(), Objects.requireNonNull(message.key())));
            }
            Map<Id, Long> expiries = database.query(jdbc -> findExpiries(database, jdbc, List.copyOf(ids.values())));
            ids.values().removeIf(id -> expiries.getOrDefault(id, now) <= now);
            return ids.keySet();
        };
    }

    /** When these keys expire, if they are stored. There must be at least one. */
    static Map<Id, Long> findExpiries(Database database, JdbcTemplate jdbc, List<Id> keys) {
        Map<Id, Long> expiries = new HashMap<>();
        database.dialect()
                .selectByKeys(
                        jdbc,
                        "SELECT digest, kind, expires_at FROM dispatch_keys",
                        "digest",
                        keys.stream().map(Id::digest).toArray(String[]::new),
                        row -> expiries.put(new Id(row.getString(1), row.getString(2)), row.getLong(3)));
        return expiries;
    }

    /** Deletes expired idempotency keys, also those of kinds that no instance has any more. */
    record ExpiredKeyCleanup(Supplier<Database> connections) implements FencedTable.Cleanup {
        /** A key stays this long after its expiry, because the clock of its owner may be behind. */
        static final long GRACE_MILLIS = 600_000;

        @Override
        public boolean runBatch(Set<RosterId> loaded, int rows, long now) {
            Database database = connections.get();
            long time = now - GRACE_MILLIS;
            // Even a deletion without rows would lock the file of SQLite
            boolean hasExpired = database.query(jdbc -> {
                Long earliest = jdbc.queryForObject("SELECT min(expires_at) FROM dispatch_keys", Long.class);
                return earliest != null && earliest < time;
            });
            String delete = database.dialect().delete(UPSERT, "expires_at < ?", rows);
            return hasExpired && database.write(jdbc -> jdbc.update(delete, time)) == rows;
        }
    }
}
