package dev.dispatch.engine.store;

import dev.dispatch.engine.mailbox.Envelope;
import dev.dispatch.engine.mailbox.Message;
import dev.dispatch.engine.mailbox.RemovedMessage;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Dialect;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.engine.sql.Upsert;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The rows of {@code dispatch_messages}, which has waiting messages and dead letters. */
final class MessageTable {

    static final Upsert UPSERT = new Upsert(
            "dispatch_messages",
            "id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure",
            1);

    private static final long BEFORE_ARRIVALS = -1;

    private record Row(RosterId roster, Envelope envelope) {}

    private MessageTable() {}

    static @Nullable Object[] write(RosterId roster, Envelope envelope) {
        Message message = envelope.message();
        return new @Nullable Object[] {
            message.id().toString(),
            roster.kind(),
            roster.key(),
            envelope.position(),
            message.name(),
            envelope.status().name(),
            EscapedText.escape(message.type()),
            new String(message.body(), StandardCharsets.UTF_8),
            EscapedText.escape(message.key()),
            message.sentAt(),
            EscapedText.escape(message.trace()),
            envelope.dueAt(),
            envelope.attempts(),
            envelope.failingSince() == 0 ? null : envelope.failingSince(),
            envelope.failure().isEmpty() ? null : EscapedText.escape(envelope.failure())
        };
    }

    private static Row read(ResultSet row) throws SQLException {
        Message message = new Message(
                readId(row),
                row.getString("name"),
                Objects.requireNonNull(EscapedText.unescape(row.getString("message_type"))),
                row.getString("body").getBytes(StandardCharsets.UTF_8),
                EscapedText.unescape(row.getString("idempotency_key")),
                row.getLong("sent_at"),
                EscapedText.unescape(row.getString("trace")),
                null);
        Envelope envelope = new Envelope(
                message,
                row.getLong("arrival"),
                Envelope.Status.WAITING,
                row.getLong("due_at"),
                row.getInt("failures"),
                row.getLong("failing_since"),
                Objects.requireNonNullElse(EscapedText.unescape(row.getString("failure")), ""));
        return new Row(
                new RosterId(row.getString("kind"), row.getInt("roster")),
                withStatus(envelope, row.getString("status")));
    }

    private static Envelope withStatus(Envelope envelope, String status) {
        try {
            return envelope.with(Envelope.Status.valueOf(status));
        } catch (IllegalArgumentException e) {
            return envelope.dead("The store has the unknown status " + status, envelope.dueAt());
        }
    }

    private static UUID readId(ResultSet row) throws SQLException {
        String id = row.getString("id");
        try {
            return UUID.fromString(id);
        } catch (IllegalArgumentException e) {
            throw new StoreException(
                    "dispatch_messages has the id %s, which is no UUID; correct or delete that row".formatted(id),
                    true);
        }
    }

    /** The removals that would delete all stored messages of a roster. */
    static List<RemovedMessage> removalsOfAll(Database database, RosterId roster) {
        return database.query(jdbc -> jdbc.query(
                "SELECT name, id FROM dispatch_messages WHERE kind = ? AND roster = ?",
                (row, index) -> new RemovedMessage(row.getString("name"), readId(row)),
                roster.kind(),
                roster.key()));
    }

    /** Reads the messages of these rosters in the order of their arrival, by keyset pagination. */
    static Map<RosterId, List<Envelope>> load(
            Database database, Set<RosterId> rosters, BatchSize batchSize, Runnable afterFullPage) {
        Map<RosterId, List<Envelope>> messages = new HashMap<>();
        NavigableSet<RosterId> rest = new TreeSet<>(rosters);
        long after = BEFORE_ARRIVALS;
        while (!rest.isEmpty()) {
            int size = batchSize.rows();
            List<Row> page = readPage(database, rest.first(), after, size);
            for (Row row : page) {
                batchSize.observe(row.envelope());
                if (rest.contains(row.roster())) {
                    messages.computeIfAbsent(row.roster(), id -> new ArrayList<>())
                            .add(row.envelope());
                }
            }
            if (page.size() == size) {
                Row last = page.get(size - 1);
                rest.headSet(last.roster()).clear();
                after = rest.contains(last.roster()) ? last.envelope().position() : BEFORE_ARRIVALS;
                afterFullPage.run();
            } else if (database.dialect().pagesWithinFirstColumn()) {
                rest.headSet(new RosterId(rest.first().kind(), Integer.MAX_VALUE))
                        .clear();
                after = BEFORE_ARRIVALS;
            } else {
                rest.clear();
            }
        }
        return messages;
    }

    private static List<Row> readPage(Database database, RosterId first, long after, int size) {
        Dialect dialect = database.dialect();
        String select = UPSERT.select() + "WHERE " + dialect.afterKey("kind", "roster", "arrival")
                + " ORDER BY kind, roster, arrival" + dialect.limit(size);
        return database.queryByIndex(jdbc -> JdbcClient.create(dialect.committedOnly(jdbc))
                .sql(select)
                .params(Map.of("kind", first.kind(), "roster", first.key(), "arrival", after))
                .query((row, index) -> read(row))
                .list());
    }
}
