package dev.dispatch.engine.store;

import dev.dispatch.engine.settings.Terms;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.PreparedStatementCallback;

/** How SQLite and PostgreSQL differ. */
public enum Dialect {
    // Locks the file at once, so that a transaction never fails halfway because another instance writes
    SQLITE(
            "BEGIN IMMEDIATE",
            "SELECT name FROM sqlite_master WHERE type = 'table'",
            "",
            "TEXT DEFAULT (strftime('%Y-%m-%d %H:%M:%f', 'now'))") {
        @Override
        Optional<String> defect(JdbcTemplate jdbc, @Nullable String table) {
            return jdbc
                    .queryForList("PRAGMA quick_check(%s)".formatted(table == null ? "1" : table), String.class)
                    .stream()
                    .filter(result -> !result.equals("ok"))
                    .map(Dialect::line)
                    .findFirst();
        }

        /** Readers and a writer do not wait for each other in this mode. The file keeps it. */
        @Override
        void prepare(JdbcTemplate jdbc, String place) {
            try {
                jdbc.execute("PRAGMA journal_mode = WAL");
            } catch (DataAccessException e) {
                // SQLite does not wait for another instance that is making the same change
                if (!(e.getCause() instanceof SQLException cause && LOCKED.equals(remedy(cause)))) {
                    throw e;
                }
            }
        }

        @Override
        void save(JdbcTemplate jdbc, Upsert table, List<@Nullable Object[]> rows) {
            List<String> parameters = Collections.nCopies(table.names().size(), "?");
            jdbc.execute(table.sql("VALUES", parameters), (PreparedStatementCallback<int[]>) statement -> {
                for (@Nullable Object[] row : rows) {
                    for (int column = 0; column < row.length; column++) {
                        statement.setObject(column + 1, row[column]);
                    }
                    statement.addBatch();
                }
                return statement.executeBatch();
            });
        }

        @Override
        boolean rejectsRow(SQLException failure) {
            return Set.of(1, 18, 19, 20).contains(code(failure)); // ERROR, TOOBIG, CONSTRAINT, MISMATCH
        }

        /** The upper bits have details. The driver's constants would make it a dependency of applications with PostgreSQL. */
        private int code(SQLException failure) {
            return failure.getErrorCode() & 0xFF;
        }

        @Override
        @Nullable
        String remedy(SQLException failure) {
            return switch (code(failure)) {
                case 26 -> "%s is no SQLite database; move it away or set dispatch.store.file";
                case 11 -> DAMAGED;
                case 13 -> DISK_FULL;
                case 3, 8, 14, 23 -> NOT_WRITABLE;
                case 10 -> "%s cannot be read or written (%s); check its disk";
                case 5, 6 -> LOCKED;
                default -> null;
            };
        }
    },

    // At a stricter level, which a pool or database can have as its default, two saves of one row would fail
    POSTGRESQL(
            "BEGIN ISOLATION LEVEL READ COMMITTED",
            "SELECT tablename FROM pg_tables WHERE schemaname = current_schema()",
            "FOR UPDATE SKIP LOCKED",
            "TIMESTAMP DEFAULT now()") {
        /** The key is "Dispatch" in ASCII. */
        @Override
        void lockSchema(JdbcTemplate jdbc) {
            jdbc.execute("SELECT pg_advisory_xact_lock(" + 0x4469737061746368L + ")");
        }

        @Override
        void prepare(JdbcTemplate jdbc, String place) {
            String encoding = String.valueOf(jdbc.queryForObject("SHOW server_encoding", String.class));
            // A database with SQL_ASCII keeps all bytes as they are
            if (!Set.of("UTF8", "SQL_ASCII").contains(encoding)) {
                throw new StoreException(
                        "%s has the encoding %s, which lacks characters of names; create the database with ENCODING 'UTF8'"
                                .formatted(place, encoding),
                        true);
            }
        }

        /** By one statement with an array for each column, which is faster than a batch. */
        @Override
        void save(JdbcTemplate jdbc, Upsert table, List<@Nullable Object[]> rows) {
            List<@Nullable Object[]> columns = IntStream.range(0, table.names().size())
                    .mapToObj(column -> rows.stream().map(row -> row[column]).toArray())
                    .toList();
            // The database converts numbers and nulls to the type of the column
            List<String> types = columns.stream()
                    .map(values -> Stream.of(values).anyMatch(String.class::isInstance) ? "text" : "int8")
                    .toList();
            List<String> parameters = types.stream().map("?::%s[]"::formatted).toList();
            jdbc.update(table.sql("SELECT * FROM unnest", parameters), statement -> {
                for (int column = 0; column < types.size(); column++) {
                    statement.setArray(
                            column + 1,
                            statement.getConnection().createArrayOf(types.get(column), columns.get(column)));
                }
            });
        }

        /** By the classes of SQLState that are about something else, because a trigger can raise any other. */
        @Override
        boolean rejectsRow(SQLException failure) {
            String state = failure.getSQLState();
            return state != null && !state.matches("(08|0A|25|26|28|3D|40|53|55|57|58|XX).*");
        }

        @Override
        @Nullable
        String remedy(SQLException failure) {
            return switch (String.valueOf(failure.getSQLState())) {
                case "28000", "28P01" ->
                    "%s refuses the login (%s); check dispatch.store.username and dispatch.store.password";
                case "3D000" -> "%s does not exist; create the database";
                case "42501", "3F000" -> "%s refuses: %s; the user must be allowed to create tables there";
                case "22023" -> "%s refuses a parameter (%s); check dispatch.store.url";
                case "53100" -> DISK_FULL;
                default -> null;
            };
        }
    };

    // Each with the place of the store, and then the message of the database
    static final String DAMAGED = "%s is damaged (%s); restore a backup, or move it away to begin with an empty store";
    static final String NOT_WRITABLE =
            "%s cannot be written (%s); its folder must exist, and this user needs the right to write the file and its folder";
    private static final String LOCKED = "%s is locked by another program";
    private static final String DISK_FULL = "The disk of %s is full; free some space";

    /** Begins a transaction that writes. */
    final String beginWrite;

    /** Selects the names of all tables. */
    final String selectTables;

    /** Ends a query that locks its rows and leaves out those of other transactions, so that it cannot deadlock. */
    final String skipLocked;

    /** The type of a column with the time of the insertion. */
    final String timestamp;

    Dialect(String beginWrite, String selectTables, String skipLocked, String timestamp) {
        this.beginWrite = beginWrite;
        this.selectTables = selectTables;
        this.skipLocked = skipLocked;
        this.timestamp = timestamp;
    }

    /** Makes other instances wait with their upgrades until this transaction ends. */
    void lockSchema(JdbcTemplate jdbc) {}

    /** Checks a table, or the whole database if that is null, and returns the first defect. */
    Optional<String> defect(JdbcTemplate jdbc, @Nullable String table) {
        return Optional.empty();
    }

    /** Prepares a database without tables, or refuses it. Must not run in a transaction. */
    abstract void prepare(JdbcTemplate jdbc, String place);

    /** Saves rows with distinct keys. */
    abstract void save(JdbcTemplate jdbc, Upsert table, List<@Nullable Object[]> rows);

    /** Whether a save may have failed only because of one of its rows. */
    abstract boolean rejectsRow(SQLException failure);

    /** Explains a failure that somebody must mend; null for others. */
    abstract @Nullable String remedy(SQLException failure);

    /** Says in one line what failed, and how to mend it. */
    StoreException explain(String place, SQLException failure) {
        String remedy = remedy(failure);
        String text = remedy == null ? "%s failed: %s" : remedy;
        boolean permanent = remedy != null && !remedy.equals(LOCKED);
        return new StoreException(Terms.of(text).formatted(place, message(failure)), permanent, failure);
    }

    /** The message of the database in one line. */
    static String message(SQLException failure) {
        return line(String.valueOf(failure.getMessage()));
    }

    private static String line(String text) {
        return text.strip().replaceAll("\\s*\\R\\s*", "; ");
    }
}
