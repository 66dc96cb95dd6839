package dev.dispatch.center.store;

import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.StatementPipeline;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.grid.sql.Upsert;
import dev.dispatch.grid.store.StoreTable.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes heroes to their table. A late or repeated write is harmless, because an older state never replaces a newer one. */
final class HeroWriter {
    /** Bounds how long other centers wait to write, and the memory of one save to some 4 MB. */
    static final int SAVE_SIZE = 20_000;

    /** The rule of {@link #replaces} in SQL. */
    static final String REPLACES = """
            excluded.enlisted_at > old.enlisted_at OR excluded.enlisted_at = old.enlisted_at \
            AND coalesce(old.ended_by, 'UNKNOWN') = 'UNKNOWN' AND (excluded.ended_at IS NOT NULL OR excluded.turns >= old.turns)""";

    private final Database database;
    private final Upsert table;

    HeroWriter(Database database, Upsert table) {
        this.database = database;
        this.table = table;
    }

    /**
     * A later hero of the name replaces a row, and so does a state of the same hero that is not older. An end by fall or termination is final.
     * One of unknown cause is not: the hero can live in the other half of a split.
     */
    static boolean replaces(WorkerSnapshot old, WorkerSnapshot next) {
        return next.enlistedAt() == old.enlistedAt()
                ? old.cause() == null && (!next.isAlive() || old.turns() <= next.turns())
                : next.enlistedAt() > old.enlistedAt();
    }

    /**
     * Saves the latest state of each name, {@link #SAVE_SIZE} rows in a transaction. Late and repeated calls are harmless.
     *
     * @return the rows that the database rejects, such as because of a constraint or a trigger, with the reasons; all others are saved
     * @throws StoreException if the store fails as a whole, or rejects more than 1,000 rows and accepts none
     */
    Map<Row, String> save(Map<RosterId, List<WorkerSnapshot>> workers, Function<Row, @Nullable Object[]> values) {

        List<Row> rows = new ArrayList<>();
        // In the order of the primary key, which is the fastest, and keeps two instances from a deadlock
        new TreeMap<>(workers).forEach((roster, states) -> {
            Map<String, WorkerSnapshot> latest = new TreeMap<>();
            states.forEach(
                    worker -> latest.merge(worker.name(), worker, (old, next) -> replaces(old, next) ? next : old));
            latest.values().forEach(worker -> rows.add(new Row(roster, worker)));
        });
        Consumer<List<Row>> upsert = some -> {
            List<@Nullable Object[]> columns = some.stream().map(values).toList();
            database.write(jdbc -> {
                StatementPipeline pipeline = new StatementPipeline(database.dialect(), jdbc);
                database.dialect().upsert(pipeline, table, columns);
                pipeline.flush();

                return columns;
            });
        };
        Map<Row, String> rejected = new HashMap<>();
        boolean isAnySaved = false;
        for (int from = 0; from < rows.size(); from += SAVE_SIZE) {
            isAnySaved =
                    bisect(rows.subList(from, Math.min(from + SAVE_SIZE, rows.size())), upsert, isAnySaved, rejected);
        }
        return rejected;
    }

    /** Saves rows, and finds those that the database rejects. Returns whether any row is saved, by this call or an earlier one. */
    private boolean bisect(List<Row> rows, Consumer<List<Row>> upsert, boolean wasAnySaved, Map<Row, String> rejected) {
        try {
            upsert.accept(rows);
            return true;
        } catch (StoreException e) {
            String reason = database.rejectionReason(e);
            if (!wasAnySaved && rejected.size() >= Database.MAX_REJECTED) {
                throw e;
            }
            if (rows.size() > 1) {
                // Not the first and the second half, so that the first rows that are tried alone come from everywhere
                boolean isAnySaved = bisect(everySecond(rows, 0), upsert, wasAnySaved, rejected);
                return bisect(everySecond(rows, 1), upsert, isAnySaved, rejected);
            }
            if (rejected.isEmpty()) {
                upsert.accept(List.of()); // fails if the reason is no row, such as a missing table
            }
            rejected.put(rows.get(0), reason);
            return wasAnySaved;
        }
    }

    private static List<Row> everySecond(List<Row> rows, int first) {
        return IntStream.range(0, rows.size())
                .filter(index -> index % 2 == first)
                .mapToObj(rows::get)
                .toList();
    }
}
