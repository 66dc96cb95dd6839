package dev.dispatch.engine.store;

import static dev.dispatch.engine.store.WorkerRow.UPSERT;

import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.save.StoreTable;
import dev.dispatch.engine.sql.Database;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Lists the rows of finished and terminated workers, and deletes old ones. Each can throw a {@link StoreException}. Not thread-safe. */
final class EndedRows {
    /** Of a kind, unless more have ended within {@link StoreTable#ENDS_MILLIS}. */
    static final int MAX_KEPT = 1_000_000;

    private static final int MAX_COUNTED = 10_000;

    /** A larger deletion would keep other instances from writing to SQLite for too long. */
    private static final int MAX_DELETED = 50_000;

    private static final long CLEANUP_MILLIS = 600_000;

    private record End(long at, String name) {}

    private final Database table;
    private Map<String, Duration> keptFor = Map.of();
    private int maxKept = MAX_KEPT;
    private long cleanedAt;

    /** While a cleanup lasts, it deletes the rows of each kind that ended before this time. */
    private final Map<String, Long> cutOffs = new TreeMap<>();

    EndedRows(Database table) {
        this.table = table;
    }

    /** See {@link WorkerStore#listEnded}. */
    Roster.Slice list(String kind, String search, long since, int page, int size) {
        List<Object> values = new ArrayList<>(List.of(kind, since));
        String names = "SELECT ended_at, name FROM dispatch_workers WHERE kind = ? AND ended_at >= ?"
                + (search.isEmpty() ? "" : " AND " + nameContains(search, values))
                + table.dialect().latestEndFirst()
                + table.dialect().limit(MAX_COUNTED);
        return table.query(jdbc -> {
            // The count and the page share one search, which may read the whole index
            List<End> ends =
                    jdbc.query(names, (row, index) -> new End(row.getLong(1), row.getString(2)), values.toArray());
            List<End> shown = ends.stream().skip((long) page * size).limit(size).toList();
            return new Roster.Slice(ends.size(), 0, shown.isEmpty() ? List.of() : read(jdbc, kind, shown));
        });
    }

    /** Returns a condition, and adds its parameters. Here, {@code LOWER} of PostgreSQL and SQLite knows only ASCII. */
    private static String nameContains(String search, List<Object> values) {
        String name = "name";
        int[] letters = search.codePoints()
                .flatMap(letter -> IntStream.of(letter, Character.toUpperCase(letter)))
                .filter(letter -> letter > 0x7f && letter != fold(letter))
                .distinct()
                .toArray();
        for (int letter : letters) {
            name = "REPLACE(" + name + ", ?, ?)";
            values.add(Character.toString(letter));
            values.add(Character.toString(fold(letter)));
        }
        String part = search.codePoints()
                .map(EndedRows::fold)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        values.add("%" + part.replaceAll("[%_!]", "!$0") + "%");
        return "LOWER(" + name + ") LIKE ? ESCAPE '!'";
    }

    private static int fold(int letter) {
        return Character.toLowerCase(Character.toUpperCase(letter));
    }

    private List<WorkerSnapshot> read(JdbcTemplate jdbc, String kind, List<End> latestFirst) {
        return JdbcClient.create(jdbc)
                .sql(UPSERT.select() + "WHERE kind = :kind AND ended_at BETWEEN :first AND :last AND name IN (:names)"
                        + table.dialect().latestEndFirst())
                .param("kind", kind)
                .param("first", latestFirst.get(latestFirst.size() - 1).at())
                .param("last", latestFirst.get(0).at())
                .param("names", latestFirst.stream().map(End::name).toList())
                .query((row, index) -> WorkerRow.read(row))
                .list();
    }

    /** Has {@link #deleteOld} keep at most so many rows of each kind, for the time of that kind. */
    void keep(Map<String, Duration> times, int rows) {
        keptFor = times;
        maxKept = rows;
    }

    /** Begins a cleanup of these rosters every ten minutes, or goes on with it. Each call deletes {@link #MAX_DELETED} rows at most. */
    void deleteOld(Set<RosterId> rosters, long now) {
        Map<String, List<Integer>> keys = rosters.stream()
                .collect(Collectors.groupingBy(RosterId::kind, Collectors.mapping(RosterId::key, Collectors.toList())));
        boolean isDue = !keys.isEmpty() && Math.abs(now - cleanedAt) > CLEANUP_MILLIS;
        cutOffs.keySet().retainAll(keys.keySet());
        if (!isDue && cutOffs.isEmpty()) {
            return;
        }
        int deleted = table.cleanUp(jdbc -> {
            if (isDue) {
                keys.keySet().forEach(kind -> cutOffs.put(kind, cutOff(jdbc, kind, now)));
            }
            return delete(jdbc, keys);
        });
        cleanedAt = isDue ? now : cleanedAt;
        if (deleted < MAX_DELETED) {
            cutOffs.clear();
        }
    }

    private long cutOff(JdbcTemplate jdbc, String kind, long now) {
        long since = now - keptFor.getOrDefault(kind, Duration.ZERO).toMillis();
        String earliestKept = "SELECT ended_at FROM dispatch_workers WHERE kind = ? AND ended_at >= ?"
                + table.dialect().latestEndFirst()
                + table.dialect().limit(1, maxKept - 1);
        long cutOff = jdbc.queryForList(earliestKept, Long.class, kind, since).stream()
                .findFirst()
                .orElse(since);
        return Math.min(cutOff, now - StoreTable.ENDS_MILLIS);
    }

    private int delete(JdbcTemplate jdbc, Map<String, List<Integer>> keys) {
        String condition = "kind = :kind AND ended_at < :time AND roster IN (:keys)";
        int deleted = 0;
        for (Map.Entry<String, Long> kind : cutOffs.entrySet()) {
            if (deleted < MAX_DELETED) {
                deleted += JdbcClient.create(jdbc)
                        .sql(table.dialect().delete(UPSERT, condition, MAX_DELETED - deleted))
                        .param("kind", kind.getKey())
                        .param("time", kind.getValue())
                        .param("keys", keys.get(kind.getKey()))
                        .update();
            }
        }
        return deleted;
    }
}
