package dev.dispatch.engine.store;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/** PostgreSQL, also behind a pooler that gives each transaction another session. */
final class PostgresqlDialect extends Dialect {
    PostgresqlDialect() {
        super("postgresql");
    }

    /** At a stricter level, which a pool or database can have as its default, two saves of one row would fail. */
    @Override
    void beginWrite(JdbcTemplate jdbc, Duration silence) {
        String limit =
                silence.isZero() ? "" : "; SET LOCAL idle_in_transaction_session_timeout = " + silence.toMillis();
        jdbc.execute("BEGIN ISOLATION LEVEL READ COMMITTED" + limit);
    }

    @Override
    String now() {
        return "(extract(epoch FROM clock_timestamp()) * 1000)::bigint";
    }

    @Override
    void limitSilence(JdbcTemplate jdbc) {
        jdbc.execute("SET LOCAL idle_in_transaction_session_timeout = '3s'");
    }

    @Override
    String lockShared(String column, String from) {
        return "SELECT " + column + " FROM " + from + " FOR SHARE";
    }

    @Override
    List<String> tables(JdbcTemplate jdbc, @Nullable String schema) {
        return jdbc.queryForList("SELECT tablename FROM pg_tables WHERE schemaname = ?", String.class, schema);
    }

    @Override
    List<String> searchPath(JdbcTemplate jdbc) {
        return jdbc.queryForList("SELECT unnest(current_schemas(false))", String.class);
    }

    @Override
    List<String> schemasWith(JdbcTemplate jdbc, List<String> tables) {
        return jdbc.queryForList(
                "SELECT schemaname FROM pg_tables WHERE tablename IN (%s) GROUP BY 1 HAVING count(*) = %s ORDER BY 1"
                        .formatted(Upsert.join(tables, "'%s'", ", "), tables.size()),
                String.class);
    }

    /**
     * With any other condition, or with statistics that call the kind rare, PostgreSQL may sort all remaining rows for each page. The subquery
     * hides the kind from these statistics.
     */
    @Override
    String afterKey() {
        return "(kind, roster, name) > ((SELECT :kind), :roster, :name)";
    }

    /** Leaves out the rows of other transactions, so that it cannot deadlock. */
    @Override
    String delete(Upsert table, String condition, int rows) {
        return "DELETE FROM %1$s WHERE (%2$s) IN (SELECT %2$s FROM %1$s WHERE %3$s LIMIT %4$s FOR UPDATE SKIP LOCKED)"
                .formatted(table.table(), table.key(), condition, rows);
    }

    /** By one statement with an array for each column, which is faster than a batch. */
    @Override
    void save(JdbcTemplate jdbc, Upsert table, List<@Nullable Object[]> rows) {
        List<String> types = types(table, rows, "text", "int8");
        List<String> parameters = types.stream().map("?::%s[]"::formatted).toList();
        List<@Nullable Object[]> columns = IntStream.range(0, types.size())
                .mapToObj(column -> rows.stream().map(row -> row[column]).toArray())
                .toList();
        jdbc.update(table.onConflict("SELECT * FROM unnest", parameters), statement -> {
            for (int column = 0; column < types.size(); column++) {
                statement.setArray(
                        column + 1, statement.getConnection().createArrayOf(types.get(column), columns.get(column)));
            }
        });
    }

    @Override
    Optional<String> historyTimestamp() {
        return Optional.of("TIMESTAMP DEFAULT now()");
    }

    /** The key is "Dispatch" in ASCII. */
    @Override
    void lockSchema(JdbcTemplate jdbc) {
        jdbc.execute("SELECT pg_advisory_xact_lock(" + 0x4469737061746368L + ")");
    }

    /** A database with SQL_ASCII keeps all bytes as they are. */
    @Override
    Optional<String> inexactness(JdbcTemplate jdbc) {
        return Optional.ofNullable(jdbc.queryForObject("SHOW server_encoding", String.class))
                .filter(encoding -> !Set.of("UTF8", "SQL_ASCII").contains(encoding))
                .map(
                        "has the encoding %s, which lacks characters of names; create the database with ENCODING 'UTF8'"
                                ::formatted);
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
            case "42501", "3F000" -> DENIED;
            case "22023" -> "%s refuses a parameter (%s); check dispatch.store.url";
            case "53100" -> DISK_FULL;
            default ->
                LoginRefusal.in(failure).isPresent()
                        ? "%s refuses the login (%s); check dispatch.store.url, dispatch.store.username and dispatch.store.password"
                        : null;
        };
    }
}
