package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Dialect;
import dev.dispatch.engine.sql.StatementPipeline;
import dev.dispatch.engine.sql.dialect.Dialects;
import dev.dispatch.engine.sql.dialect.MysqlDialect;
import dev.dispatch.engine.sql.dialect.PostgresqlDialect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The statements for {@code dispatch_marks}, which has the {@link Mark} up to which each roster is saved. */
final class MarkTable {
    private static final String COLUMNS = " dispatch_marks (kind, roster, changes, hash) ";
    private static final String UPDATE =
            "UPDATE dispatch_marks SET changes = ?, hash = ? WHERE kind = ? AND roster = ? AND changes = ? AND hash = ?";
    private static final String INSERT = "INSERT INTO" + COLUMNS
            + "SELECT ?, ?, ?, ? WHERE NOT EXISTS (SELECT 1 FROM dispatch_marks WHERE kind = ? AND roster = ?)";

    /** Unlike an update with a join, an upsert locks the rows in the order of the arrays. */
    private static final String MOVE_ARRAYS =
            """
            WITH moves (kind, roster, changes, hash, next_changes, next_hash) AS \
            (SELECT * FROM unnest(?::text[], ?::int8[], ?::int8[], ?::int8[], ?::int8[], ?::int8[])), \
            moved AS (INSERT INTO dispatch_marks AS old (kind, roster, changes, hash) SELECT kind, roster, next_changes, next_hash FROM moves \
            WHERE changes = coalesce((SELECT m.changes FROM dispatch_marks m WHERE m.kind = moves.kind AND m.roster = moves.roster), 0) \
            ON CONFLICT (kind, roster) DO UPDATE SET changes = excluded.changes, hash = excluded.hash \
            WHERE (old.kind, old.roster, old.changes, old.hash) IN (SELECT kind, roster, changes, hash FROM moves) RETURNING 1) \
            %s FROM moved""".formatted(Fence.select("count(*)", "(SELECT count(*) FROM moves)", Fence.STALE_MARK));

    /** For a single mark that exists, a plain update is cheaper than the arrays. */
    private static final String MOVE_ONE = "WITH moved AS (%s RETURNING 1) %s FROM moved"
            .formatted(UPDATE, Fence.select("count(*)", "1", Fence.STALE_MARK));

    /**
     * The compare-and-set of one mark. The two marks differ, or MySQL with {@code useAffectedRows} would not count the
     * row.
     */
    record Move(String kind, int roster, Mark from, Mark to) {
        private @Nullable Object[] values() {
            return new @Nullable Object[] {kind, roster, from.number(), from.hash(), to.number(), to.hash()};
        }

        private List<Object> updateParameters() {
            return List.of(to.number(), to.hash(), kind, roster, from.number(), from.hash());
        }
    }

    private MarkTable() {}

    /** The committed marks of all rosters of these kinds. */
    static Map<RosterId, Mark> read(Database database, Set<String> kinds) {
        if (kinds.isEmpty()) {
            return Map.of();
        }
        return database.query(jdbc -> {
            Map<RosterId, Mark> marks = new HashMap<>();
            JdbcClient.create(database.dialect().committedOnly(jdbc))
                    .sql("SELECT kind, roster, changes, hash FROM dispatch_marks WHERE kind IN (:kinds)")
                    .param("kinds", kinds)
                    .query(row -> {
                        marks.put(
                                new RosterId(row.getString(1), row.getInt(2)),
                                new Mark(row.getLong(3), row.getLong(4)));
                    });
            return marks;
        });
    }

    /**
     * Moves the marks that are as expected, and locks them until the transaction ends. On PostgreSQL, any other mark
     * fails at the {@link Fence}.
     *
     * @param moves in the order of the primary key, which keeps two instances from a deadlock
     * @param moved is told how many marks each statement has moved
     */
    static void move(Dialect dialect, StatementPipeline pipeline, List<Move> moves, LongConsumer moved) {
        if (dialect.equals(Dialects.POSTGRESQL)
                && moves.size() == 1
                && !moves.get(0).from().equals(Mark.NONE)) {
            PostgresqlDialect.addWithoutScan(pipeline, MOVE_ONE, moves.get(0).updateParameters(), moved);
        } else if (dialect.equals(Dialects.POSTGRESQL)) {
            List<String> types = List.of("text", "int8", "int8", "int8", "int8", "int8");
            pipeline.add(
                    MOVE_ARRAYS,
                    PostgresqlDialect.arrays(
                            types, moves.stream().map(Move::values).toList()),
                    moved);
        } else if (dialect instanceof MysqlDialect) {
            moves.stream()
                    .collect(Collectors.groupingBy(Move::kind, LinkedHashMap::new, Collectors.toList()))
                    .forEach((kind, ofKind) -> moveKind(pipeline, kind, ofKind, moved));
        } else {
            moves.forEach(move -> moveOne(pipeline, move, moved));
        }
    }

    /** For an embedded database, which has no round trips. */
    private static void moveOne(StatementPipeline pipeline, Move move, LongConsumer moved) {
        Mark from = move.from();
        Mark to = move.to();
        if (from.equals(Mark.NONE)) {
            pipeline.add(
                    INSERT,
                    List.of(move.kind(), move.roster(), to.number(), to.hash(), move.kind(), move.roster()),
                    moved);
        } else {
            pipeline.add(UPDATE, move.updateParameters(), moved);
        }
    }

    /** For MySQL, whose drivers may send a batch row by row. */
    private static void moveKind(StatementPipeline pipeline, String kind, List<Move> moves, LongConsumer moved) {
        List<Move> inserted =
                moves.stream().filter(move -> move.from().equals(Mark.NONE)).toList();
        List<Move> updated =
                moves.stream().filter(move -> !move.from().equals(Mark.NONE)).toList();
        if (!inserted.isEmpty()) {
            pipeline.add(
                    "INSERT IGNORE INTO" + COLUMNS + "VALUES " + repeat("(?, ?, ?, ?)", ", ", inserted),
                    inserted.stream()
                            .flatMap(move -> Stream.of(
                                    kind,
                                    move.roster(),
                                    move.to().number(),
                                    move.to().hash()))
                            .toList(),
                    moved);
        }
        if (!updated.isEmpty()) {
            updateKind(pipeline, kind, updated, moved);
        }
    }

    private static void updateKind(StatementPipeline pipeline, String kind, List<Move> moves, LongConsumer moved) {
        String byRoster = "CASE roster " + repeat("WHEN ? THEN ?", " ", moves) + " END";
        String expected = repeat("roster = ? AND changes = ? AND hash = ?", " OR ", moves);
        List<Object> values = new ArrayList<>();
        moves.forEach(
                move -> Collections.addAll(values, move.roster(), move.to().number()));
        moves.forEach(
                move -> Collections.addAll(values, move.roster(), move.to().hash()));
        values.add(kind);
        moves.forEach(move -> Collections.addAll(
                values, move.roster(), move.from().number(), move.from().hash()));
        pipeline.add(
                "UPDATE dispatch_marks SET changes = %1$s, hash = %1$s WHERE kind = ? AND (%2$s)"
                        .formatted(byRoster, expected),
                values,
                moved);
    }

    private static String repeat(String sql, String separator, List<Move> moves) {
        return String.join(separator, Collections.nCopies(moves.size(), sql));
    }
}
