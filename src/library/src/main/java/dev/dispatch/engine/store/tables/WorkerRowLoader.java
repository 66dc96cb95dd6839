package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.RosterBytes;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.store.outbox.table.OutboxTable;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Fills rosters with their workers and messages, {@linkplain RosterPages page by page}. */
final class WorkerRowLoader {
    private static final String BYTES = "octet_length(state)";

    /**
     * Workers that ended before {@code :since} are selected too, but without their large columns. If the query filtered
     * them out, one statement might have to pass a million of them, and would time out.
     */
    private static final String COLUMNS = WorkerColumn.ALL.stream()
            .map(column -> WorkerColumn.LARGE.contains(column)
                    ? "CASE WHEN ended_at < :since OR %2$s > :bytes THEN NULL ELSE %1$s END AS %1$s"
                            .formatted(column.sqlName(), BYTES)
                    : column.sqlName())
            .collect(Collectors.joining(
                    ", ", "", ", CASE WHEN ended_at < :since THEN 0 ELSE " + BYTES + " END AS bytes"));

    private static final String HEAP_BYTES = "CASE WHEN ended_at IS NULL THEN %s + octet_length(name) + %s ELSE 0 END"
            .formatted(RosterBytes.ofWorker("", new byte[0]), BYTES);

    private static final String LIVING_STATE_BYTES = "CASE WHEN ended_at IS NULL THEN " + BYTES + " ELSE 0 END";

    private final Database database;

    WorkerRowLoader(Database database) {
        this.database = database;
    }

    /** Loads the living workers, and those that ended within the last hour; see {@link FencedTable#fill}. */
    void fill(Map<RosterId, WorkerRoster> empty, long now, Consumer<Map<RosterId, WorkerRoster>> receiver) {
        Map<RosterId, Set<String>> changed = new OutboxTable(database).changedNames(empty.keySet());
        Function<RosterId, WorkerRoster> rosters = id -> Objects.requireNonNull(empty.get(id));
        RosterPages.MESSAGES.<Envelope>read(
                database,
                empty.keySet(),
                MessageTable.LOADED_COLUMNS,
                (row, index) -> MessageTable.read(row),
                (id, message) -> rosters.apply(id).mail().restore(message),
                complete -> receiver.accept(Map.of()));
        RosterPages.WORKERS.<Optional<WorkerSnapshot>>read(
                database,
                empty.keySet(),
                COLUMNS.replace(":since", String.valueOf(now - FencedTable.ENDS_MILLIS)),
                (row, index) -> WorkerColumn.readIfComplete(row),
                (id, worker) -> worker.ifPresent(found -> restore(found, rosters.apply(id))),
                complete -> {
                    Map<RosterId, WorkerRoster> filled = new TreeMap<>();
                    complete.forEach(id -> filled.put(id, rosters.apply(id)));
                    filled.forEach(
                            (id, roster) -> changed.getOrDefault(id, Set.of()).forEach(roster.outbox()::holdAfterLoad));
                    receiver.accept(filled);
                });
    }

    /**
     * A store of V1 has no marks, and can hold states that PostgreSQL's {@code jsonb} refuses. One such row would fail
     * each query of a user that looks into states. So the save that ends this load writes the rows again.
     */
    private static void restore(WorkerSnapshot worker, WorkerRoster roster) {
        roster.restore(worker);
        if (roster.saveLog().storedMark().equals(Mark.NONE)) {
            String state = new String(worker.entry().state(), StandardCharsets.UTF_8);
            if (!QueryableJson.of(state).equals(state)) {
                roster.saveLog().requireFullSave();
            }
        }
    }

    long heapBytes(RosterId roster) {
        return RosterPages.WORKERS.sum(database, roster, HEAP_BYTES, LIVING_STATE_BYTES)
                + RosterPages.MESSAGES.sum(database, roster, MessageTable.HEAP_BYTES, MessageTable.BYTES);
    }
}
