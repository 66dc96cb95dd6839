package dev.dispatch.center.store;

import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.sql.RejectedRowSearch;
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
import org.jspecify.annotations.Nullable;

/**
 * Writes heroes to their table. A late or repeated write is harmless, because an older state never replaces a newer
 * one.
 */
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
     * A later hero of the name replaces a row, and so does a state of the same hero that is not older. An end by fall
     * or termination is final. One of unknown cause is not: the hero can live in the other half of a split.
     */
    static boolean replaces(WorkerSnapshot old, WorkerSnapshot next) {
        return next.enlistedAt() == old.enlistedAt()
                ? old.cause() == null && (!next.isAlive() || old.turns() <= next.turns())
                : next.enlistedAt() > old.enlistedAt();
    }

    /**
     * Saves the latest state of each name, {@link #SAVE_SIZE} rows in a transaction. Late and repeated calls are
     * harmless.
     *
     * @return the rows that the database rejects, such as because of a constraint or a trigger, with the reasons; all
     *     others are saved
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
        RejectedRowSearch<Row> search = new RejectedRowSearch<>(database.dialect(), upsert);
        Map<Row, String> rejected = new HashMap<>();
        for (int from = 0; from < rows.size(); from += SAVE_SIZE) {
            rejected.putAll(search.findRejected(rows.subList(from, Math.min(from + SAVE_SIZE, rows.size()))));
        }
        return rejected;
    }
}
