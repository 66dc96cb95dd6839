package dev.dispatch.engine.store;

import static dev.dispatch.engine.store.WorkerColumn.UPSERT;

import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.save.StoreTable;
import dev.dispatch.engine.sql.Database;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Deletes the rows of finished and terminated workers when their retention is over. Not thread-safe. */
final class EndedWorkerCleanup {
    /** How many ended workers of a kind are kept. Those that ended within {@link StoreTable#ENDS_MILLIS} are kept in any case. */
    static final int MAX_KEPT = 1_000_000;

    /** A larger deletion would keep other instances from writing to SQLite for too long. */
    private static final int MAX_DELETED = 50_000;

    private static final long CLEANUP_MILLIS = 600_000;

    private final Database database;
    private Map<String, Duration> keptFor = Map.of();
    private int maxKept = MAX_KEPT;
    private long cleanedAt;

    /** While a cleanup lasts, it deletes the rows of each kind that ended before this time. */
    private final Map<String, Long> cutOffs = new TreeMap<>();

    EndedWorkerCleanup(Database database) {
        this.database = database;
    }

    /** Sets how long the ended workers of each kind are kept, and how many of them at most. */
    void setRetention(Map<String, Duration> times, int rows) {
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
        int deleted = database.cleanUp(jdbc -> {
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
                + WorkerQueries.latestEndFirst(database.dialect())
                + database.dialect().limit(1, maxKept - 1);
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
                        .sql(database.dialect().delete(UPSERT, condition, MAX_DELETED - deleted))
                        .param("kind", kind.getKey())
                        .param("time", kind.getValue())
                        .param("keys", keys.get(kind.getKey()))
                        .update();
            }
        }
        return deleted;
    }
}
