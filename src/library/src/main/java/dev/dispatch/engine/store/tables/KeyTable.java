package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.PendingRow;
import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.Upsert;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.function.ThrowingSupplier;

/**
 * The rows of {@code dispatch_keys}. A row is found by a digest of the name and the key. So keys compare exactly in
 * each database, and a long key fits into an index of MySQL.
 *
 * <p>A week of idempotency keys would fill the heap, so a shard keeps a key only until this table has it.
 */
public final class KeyTable {

    static final Upsert UPSERT = Upsert.of("dispatch_keys", "digest, kind, name, idempotency_key, expires_at", 2);

    /**
     * In the column {@code idempotency_key}, this separates the key from the type of its message. No escaped text
     * contains it. The type has no column, because H2 breaks a table if two instances add a column at the same time.
     */
    private static final String BEFORE_TYPE = "\\type:";

    /** The primary key. */
    record Id(String digest, String kind) {

        static Id of(PendingRow row) {
            Message message = Objects.requireNonNull(row.message());
            return of(row.shard().kind(), message.name(), Objects.requireNonNull(message.key()));
        }

        static Id of(String kind, String name, String key) {
            byte[] text = (name + '\0' + EscapedText.escape(key)).getBytes(StandardCharsets.UTF_8);
            MessageDigest sha = ThrowingSupplier.of(() -> MessageDigest.getInstance("SHA-256"))
                    .get();
            return new Id(Base64.getUrlEncoder().withoutPadding().encodeToString(sha.digest(text)), kind);
        }
    }

    private KeyTable() {}

    static @Nullable Object[] write(String kind, UsedKey key) {
        return new @Nullable Object[] {
            Id.of(kind, key.name(), key.key()).digest(),
            kind,
            key.name(),
            EscapedText.escape(key.key()) + (key.type() == null ? "" : BEFORE_TYPE + EscapedText.escape(key.type())),
            key.expiresAt()
        };
    }

    public static OutboxRelay.KeyReader readerForRelay(Database database) {
        return (rows, now) -> {
            List<Id> ids = rows.stream().map(Id::of).toList();
            Map<Id, UsedKey> used = database.query(jdbc -> find(database, jdbc, ids));
            return rows.stream()
                    .filter(row -> {
                        UsedKey key = used.get(Id.of(row));
                        return key != null
                                && key.expiresAt() > now
                                && key.isRepeatedBy(Objects.requireNonNull(row.message()));
                    })
                    .map(PendingRow::receipt)
                    .collect(Collectors.toSet());
        };
    }

    /** Those of these keys that are stored, even if they have expired. Ask for at least one. */
    static Map<Id, UsedKey> find(Database database, JdbcTemplate jdbc, List<Id> keys) {
        Map<Id, UsedKey> found = new HashMap<>();
        database.dialect()
                .selectByKeys(
                        jdbc,
                        UPSERT.select().strip(),
                        "digest",
                        keys.stream().map(Id::digest).toArray(String[]::new),
                        row -> found.put(new Id(row.getString("digest"), row.getString("kind")), read(row)));
        return found;
    }

    private static UsedKey read(ResultSet row) throws SQLException {
        String[] parts = row.getString("idempotency_key").split(Pattern.quote(BEFORE_TYPE), 2);
        String key = Objects.requireNonNull(EscapedText.unescape(parts[0]));
        String type = parts.length == 1 ? null : EscapedText.unescape(parts[1]);
        return new UsedKey(row.getString("name"), key, type, row.getLong("expires_at"));
    }

    /**
     * Deletes expired idempotency keys, also those of kinds that no instance has any more. Digests are random, so the
     * cost of a key rises with the size of the table, until each key takes a page write of its own.
     */
    record ExpiredKeyCleanup(Supplier<Database> connections) implements FencedTable.Cleanup {
        /** A key stays this long after its expiry, because the clock of its owner may be behind. */
        static final long GRACE_MILLIS = 600_000;

        @Override
        public boolean runBatch(Set<ShardId> loaded, int rows, long now) {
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
