package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.WorkerColumn.UPSERT;

import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.roster.Slice;
import dev.dispatch.engine.model.roster.WorkerSnapshot;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.Dialect;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The read-only queries of {@code dispatch_workers}. Each can throw a {@link StoreException}. */
public final class WorkerQueries {
    private static final int SAMPLE_SIZE = 20;
    private static final int MAX_COUNTED = 10_000;

    private record End(long at, String name) {}

    private final Database database;

    public WorkerQueries(Database database) {
        this.database = database;
    }

    /** Orders the ended workers of one kind by their index. */
    static String latestEndFirst(Dialect dialect) {
        return dialect.orderByIndexDescending("kind", "ended_at DESC, name DESC");
    }

    /** The latest worker of a name, alive or not. */
    Optional<WorkerSnapshot> find(RosterId roster, String name) {
        String select = UPSERT.select() + "WHERE kind = ? AND roster = ? AND name = ?";
        return database
                .query(jdbc ->
                        jdbc.query(select, (row, index) -> WorkerColumn.read(row), roster.kind(), roster.key(), name))
                .stream()
                .findFirst();
    }

    /** The kinds that have living workers. It skips from kind to kind, because {@code DISTINCT} would read all rows. */
    List<String> kinds() {
        String select = "SELECT kind FROM dispatch_workers WHERE kind > ? AND ended_at IS NULL ORDER BY kind"
                + database.dialect().limit(1);
        List<String> kinds = new ArrayList<>();
        List<String> next = List.of(RosterPages.BEFORE_TEXTS);
        while (!next.isEmpty()) {
            String after = next.getFirst();
            next = database.queryByIndex(jdbc -> jdbc.query(select, (row, index) -> row.getString(1), after));
            kinds.addAll(next);
        }
        return kinds;
    }

    /** The states of some living workers of a kind. */
    public List<byte[]> sample(String kind) {
        return database.query(jdbc -> jdbc.query(
                "SELECT state, exact_state FROM dispatch_workers WHERE kind = ? AND ended_at IS NULL ORDER BY roster, name"
                        + database.dialect().limit(SAMPLE_SIZE),
                (row, index) -> WorkerColumn.state(row.getString(1), row.getString(2)),
                kind));
    }

    /** Reads the page for {@link StoreReader#listEnded}, which explains the parameters. */
    Slice listEnded(String kind, String search, long since, int page, int size) {
        List<Object> values = new ArrayList<>(List.of(kind, since));
        String names = "SELECT ended_at, name FROM dispatch_workers WHERE kind = ? AND ended_at >= ?"
                + (search.isEmpty() ? "" : " AND " + contains("name", search, values))
                + latestEndFirst(database.dialect())
                + database.dialect().limit(MAX_COUNTED);
        return database.query(jdbc -> {
            // The count and the page share one search, which may read the whole index
            List<End> ends =
                    jdbc.query(names, (row, index) -> new End(row.getLong(1), row.getString(2)), values.toArray());
            List<End> shown = ends.stream().skip((long) page * size).limit(size).toList();
            return new Slice(ends.size(), 0, shown.isEmpty() ? List.of() : read(jdbc, kind, shown));
        });
    }

    /** Returns a condition, and adds its parameters. Here, {@code LOWER} of PostgreSQL and SQLite knows only ASCII. */
    static String contains(String column, String search, List<Object> values) {
        String text = column;
        // In a Turkish locale, LOWER of H2 does not turn "I" into "i"
        int[] letters = search.codePoints()
                .flatMap(letter -> IntStream.of(letter, Character.toUpperCase(letter)))
                .filter(letter -> letter == 'I' || (letter > 0x7f && letter != fold(letter)))
                .distinct()
                .toArray();
        for (int letter : letters) {
            text = "REPLACE(" + text + ", ?, ?)";
            values.add(Character.toString(letter));
            values.add(Character.toString(fold(letter)));
        }
        String part = search.codePoints()
                .map(WorkerQueries::fold)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        values.add("%" + part.replaceAll("[%_!]", "!$0") + "%");
        return "LOWER(" + text + ") LIKE ? ESCAPE '!'";
    }

    private static int fold(int letter) {
        return Character.toLowerCase(Character.toUpperCase(letter));
    }

    private List<WorkerSnapshot> read(JdbcTemplate jdbc, String kind, List<End> latestFirst) {
        return JdbcClient.create(jdbc)
                .sql(UPSERT.select() + "WHERE kind = :kind AND ended_at BETWEEN :first AND :last AND name IN (:names)"
                        + latestEndFirst(database.dialect()))
                .param("kind", kind)
                .param("first", latestFirst.getLast().at())
                .param("last", latestFirst.get(0).at())
                .param("names", latestFirst.stream().map(End::name).toList())
                .query((row, index) -> WorkerColumn.read(row))
                .list();
    }
}
